/* Checker giving-up: every claim PARTITION_FAILED needs a cause, also if a leader only steps down
 * for it. That makes the operator's repairs safe: a restart or a wipe follows only such a claim.
 *
 * Why a correct engine passes: it gives up in the actor step in which a disk call failed, or a few
 * steps later. A power loss or a failed sync takes only what was not synced, which recovery must
 * cope with. Corrupted bytes can be found at any later time, for as long as their file exists.
 * Evidence: claim PARTITION_FAILED (a=status, b=where) against causes.h and failed exporter
 * calls.
 * Memory: a file's name per replica. */
#include "sim/judges/rule.h"

#include <stdio.h>
#include <string.h>

#define LONGEST_NAME 96u
#define CULPRIT_BYTES 200u

struct giving_up {
    bool exporter_failed;      /* in this process */
    uint8_t start_marks;       /* of a call for a file that all replicas need to start */
    char opened[LONGEST_NAME]; /* the last file of this replica, or of the whole broker */
};

static struct giving_up *state_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return (struct giving_up *)b->states[RULE_GIVING_UP] + judge_replica_number(b, node, p);
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        *state_of(b, fact->node, p) = (struct giving_up){.exporter_failed = false};
    }
}

/* The first replica to start reads the broker's files for all of them. */
static void on_failed_call(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id caller = b->causes.marked_partition;
    if (caller != 0 && strstr(state_of(b, fact->node, caller)->opened, "partitions/") == NULL) {
        for (wg_partition_id p = 1; p <= b->partition_count; p++) {
            state_of(b, fact->node, p)->start_marks |= b->causes.marks;
        }
    }
}

static void on_exporter(struct sim_judges *b, const struct sim_fact *fact) {
    if ((fact->kind == SIM_FACT_PLUGIN_BREACH || (fact->c & 0xff) != WG_PLUGIN_OK) &&
        judge_knows(b, fact->node, fact->partition)) {
        state_of(b, fact->node, fact->partition)->exporter_failed = true;
    }
}

static void on_open(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id only = judge_path_of(b, fact).partition; /* 0 = all */
    wg_partition_id last = only == 0 ? b->partition_count : only;
    for (wg_partition_id p = only == 0 ? 1 : only; p <= last && judge_knows(b, fact->node, p);
         p++) {
        struct giving_up *state = state_of(b, fact->node, p);
        size_t len = fact->len < sizeof state->opened ? fact->len : sizeof state->opened - 1;
        memcpy(state->opened, fact->ptr, len);
        state->opened[len] = '\0';
    }
}

/* Recovery opens all segments before it reads any, so the last one opened says nothing. Name the
 * place at which the log on the disk does not fit raft.meta or the snapshot. */
static void describe_log(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         char *text) {
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    const struct judge_snapshot *snapshot = &judge_replica(b, node, p)->snapshot;
    wg_index covered = snapshot->valid ? snapshot->index : 0, last = judge_mirror_last(mirror);
    bool too_short = mirror->noted != UINT64_MAX && mirror->noted > last;
    wg_index index = too_short ? last : mirror->first;
    snprintf(text, CULPRIT_BYTES, "its log");
    for (uint32_t i = 0; i < mirror->segments.count && (too_short || index > covered + 1); i++) {
        const struct judge_mirror_segment *segment = judge_deque_at(&mirror->segments, i);
        if (segment->first != 0 && segment->first <= index && index <= segment->last) {
            snprintf(text, CULPRIT_BYTES,
                     "partitions/%u/raft-%u.log, where the log %s at entry %llu but %s %llu", p,
                     segment->number, too_short ? "ends" : "begins", (unsigned long long)index,
                     too_short ? "raft.meta promises entry" : "the snapshot ends at entry",
                     (unsigned long long)(too_short ? mirror->noted : covered));
        }
    }
}

static const char *culprit(const struct sim_judges *b, wg_node_id node,
                           const struct wg_claim *claim, char *text) {
    static const char *const names[WG_ACTOR_COUNT] = {
        [WG_ACTOR_RAFT] = "its log",
        [WG_ACTOR_PROCESSOR] = "its stream processor",
        [WG_ACTOR_EXPORTER] = "its exporter director",
        [WG_ACTOR_SNAPSHOT] = "its snapshot director",
        [WG_ACTOR_PARTITION] = "the installation of its services"};
    const char *opened = state_of(b, node, claim->partition)->opened;
    if (claim->c != 1 || opened[0] == '\0') {
        return claim->b < WG_ACTOR_COUNT ? names[claim->b] : "an unknown component";
    }
    if (judge_path_read(opened, (uint32_t)strlen(opened)).kind != JUDGE_PATH_SEGMENT) {
        return opened;
    }
    describe_log(b, node, claim->partition, text);
    return text;
}

static const char *reason(uint64_t status) {
    static const char *const texts[] = {
#define STATUS_TEXT(name, text) [WG_##name] = text,
        WG_STATUS_MAP(STATUS_TEXT)
#undef STATUS_TEXT
    };
    return status < sizeof texts / sizeof texts[0] ? texts[status] : "unknown";
}

/* Each of these can leave a replica with an exporter position that its log no longer reaches. */
static bool has_stale_positions(const struct sim_judges *b) {
    return judge_has_quirk(b, WG_QUIRK_RESUME_MAKES_ZERO) ||
           judge_has_quirk(b, WG_QUIRK_ENABLED_AT_MINUS_ONE) ||
           judge_has_quirk(b, WG_QUIRK_BROADCAST_REVIVES) ||
           judge_has_quirk(b, WG_QUIRK_ZOMBIE_ROW);
}

/* NULL = there is none. */
static const char *find_quirk(const struct sim_judges *b, wg_node_id node,
                              const struct wg_claim *claim) {
    if (claim->b == WG_ACTOR_EXPORTER && claim->a == (uint64_t)WG_FATAL &&
        judge_has_quirk(b, WG_QUIRK_DIRECTOR_STAYS_DOWN) &&
        state_of(b, node, claim->partition)->exporter_failed) {
        return "a failing exporter made its replica fail";
    }
    if (claim->b == WG_ACTOR_EXPORTER && claim->a == (uint64_t)WG_GAP && has_stale_positions(b)) {
        return "a quirk moved an exporter's position to before the log, so its replica failed";
    }
    return NULL;
}

/* The causes that fit the status of the failure. */
static uint64_t fitting_causes(const struct sim_judges *b, const struct wg_claim *claim) {
    if (claim->a == (uint64_t)WG_NO_SPACE) {
        return JUDGE_BAD_DISK;
    }
    bool retries =
        claim->b == WG_ACTOR_RAFT && !judge_has_quirk(b, WG_QUIRK_STORAGE_ERROR_ENDS_REPLICA);
    return SIM_BY(CORRUPTED) | (claim->a == (uint64_t)WG_IO && !retries ? SIM_BY(DISK_ERROR) : 0);
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (b->shares_directory) {
        return;
    }
    judge_weigh(b, RULE_GIVING_UP);
    const char *cause = find_quirk(b, node, claim);
    if (cause != NULL) {
        judge_excuse(b, RULE_GIVING_UP, cause);
        return;
    }
    char text[CULPRIT_BYTES];
    bool is_starting = judge_replica(b, node, claim->partition)->role == WG_ROLE_INACTIVE;
    wg_time since = claim->a == (uint64_t)WG_NO_SPACE ? b->now - JUDGE_AFTERMATH : b->now;
    judge_violate(
        b, RULE_GIVING_UP,
        JUDGE_WHERE(sim_reason("gave-up-without-cause"), judge_at_replica(node, claim->partition),
                    since,
                    .marks = b->causes.marks |
                             (is_starting ? state_of(b, node, claim->partition)->start_marks : 0),
                    .except = ~fitting_causes(b, claim)),
        SIM_BLAME_ENGINE, claim->partition, -1,
        "broker %u marked its replica as failed because of %s (%s), although no failed disk call "
        "led to that and no stored data was corrupted",
        node, culprit(b, node, claim, text), reason(claim->a));
}

const struct judge_rule judge_giving_up_rule = {
    .id = "giving-up",
    .demand =
        "A replica fails only if its disk has failed. It can recover from any state that a kill, a "
        "stop, a power loss or an earlier disk error leaves behind.",
    .scope =
        "Every replica that reports a failure. Valid causes are a corrupted file of that replica, "
        "a full disk (for the status NO_SPACE) and a failed disk call that led to the failure "
        "(for the status IO). A running Raft role must survive the latter, except with the quirk "
        "`storage-error-ends-replica`. "
        "The exporter director may also fail after a failed exporter call with the quirk "
        "`director-stays-down`, or because a quirk has left an exporter's position before the log. "
        "Not checked once two processes have shared a data directory.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct giving_up),
    .on = {.fact[SIM_FACT_BROKER_START] = on_start,
           .fact[SIM_FACT_DISK_OPEN] = on_open,
           .fact[SIM_FACT_DISK_ERROR] = on_failed_call,
           .fact[SIM_FACT_DISK_REFUSED] = on_failed_call,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_exporter,
           .fact[SIM_FACT_PLUGIN_BREACH] = on_exporter,
           .claim[WG_CLAIM_PARTITION_FAILED] = on_claim},
};
