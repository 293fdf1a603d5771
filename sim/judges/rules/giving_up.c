/* Judge giving-up: the rule at the end says what it demands.
 *
 * In detail: every claim PARTITION_FAILED, of an opening, an installation or a service that runs,
 * also where a leader only steps down for it. Not a director that its exporters took down
 * (where=EXPORTER): that is judged by what is not exported.
 * Sound: a call on a disk that did not fail leaves what its caller asked for, so what cannot be
 * read or written needs a cause: a call on this broker's disk that a fault made fail, or that found
 * no room, since its process started; stored bytes that a fault changed or a failed sync lost,
 * until somebody wipes them; two processes that have shared the directory. A power loss is no
 * cause: it takes only what was not synced.
 * Evidence: claim PARTITION_FAILED (a=status, b=where) against facts DISK_ERROR, DISK_DAMAGED,
 * DISK_SPACE, DISK_WIPED, BROKER_START.
 * Memory: a file's name and one byte per replica, two bytes per broker (in struct judge_broker). */
#include "sim/judges/rule.h"
#include "sim/judges/paths.h"

#include <stdio.h>
#include <string.h>

#define LONGEST_NAME 96u

struct giving_up {
    bool harmed; /* bytes of its files changed or were lost, and have not been wiped since */
    char opened[LONGEST_NAME]; /* the file of this replica, or of all of the broker, that was opened
                                  last */
};

static void set_harmed(struct sim_judges *b, wg_node_id node, wg_partition_id p, bool harmed) {
    for (wg_partition_id q = 1; q <= b->setup->partition_count; q++) {
        if (p == 0 || p == q) {
            struct giving_up *state =
                judge_state(b, RULE_GIVING_UP, judge_replica_number(b, node, q));
            state->harmed = harmed;
        }
    }
}

/* Two processes of one broker write the same files. */
static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node < b->setup->brokers && b->brokers[fact->node].up) {
        set_harmed(b, fact->node, 0, true);
    }
}

static void on_wiped_disk(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node < b->setup->brokers) {
        set_harmed(b, fact->node, fact->partition, false);
    }
}

static void on_damage(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node < b->setup->brokers) {
        wg_partition_id p = fact->ptr != NULL ? judge_path_read(fact->ptr, fact->len).partition
                                              : judge_mirror_partition(b, fact->node, fact->a);
        set_harmed(b, fact->node, p <= b->setup->partition_count ? p : 0, true);
    }
}

static void on_open(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id only = judge_path_of(b, fact).partition; /* 0 = all */
    wg_partition_id last = only == 0 ? b->partition_count : only;
    for (wg_partition_id p = only == 0 ? 1 : only; p <= last && judge_knows(b, fact->node, p);
         p++) {
        struct giving_up *state =
            judge_state(b, RULE_GIVING_UP, judge_replica_number(b, fact->node, p));
        size_t len = fact->len < sizeof state->opened ? fact->len : sizeof state->opened - 1;
        memcpy(state->opened, fact->ptr, len);
        state->opened[len] = '\0';
    }
}

/* What did not get on, for people. */
static const char *culprit(const struct giving_up *state, const struct wg_claim *claim) {
    static const char *const names[WG_ACTOR_COUNT] = {
        [WG_ACTOR_RAFT] = "its log",
        [WG_ACTOR_PROCESSOR] = "its stream processor",
        [WG_ACTOR_EXPORTER] = "its exporter director",
        [WG_ACTOR_SNAPSHOT] = "its snapshot director",
        [WG_ACTOR_PARTITION] = "the installation of its services"};
    if (claim->c == 1 && state->opened[0] != '\0') {
        return state->opened;
    }
    return claim->b < WG_ACTOR_COUNT ? names[claim->b] : "an unknown component";
}

static const char *reason(uint64_t status) {
    static const char *const texts[] = {
#define STATUS_TEXT(name, text) [WG_##name] = text,
        WG_STATUS_MAP(STATUS_TEXT)
#undef STATUS_TEXT
    };
    return status < sizeof texts / sizeof texts[0] ? texts[status] : "unknown";
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    judge_weigh(b, RULE_GIVING_UP);
    const struct judge_broker *broker = &b->brokers[node];
    const struct giving_up *state =
        judge_state(b, RULE_GIVING_UP, judge_replica_number(b, node, claim->partition));
    bool no_room = claim->a == (uint64_t)WG_NO_SPACE && broker->was_short;
    if (state->harmed || broker->call_failed || no_room || claim->b == WG_ACTOR_EXPORTER) {
        return;
    }
    judge_violate(
        b, RULE_GIVING_UP, sim_reason("gave-up-without-cause"), SIM_BLAME_ENGINE, claim->partition,
        -1,
        "broker %u marked its replica as failed because of %s (%s), although no disk operation has "
        "failed since it started and no stored data was corrupted",
        node, culprit(state, claim), reason(claim->a));
}

const struct judge_rule judge_giving_up_rule = {
    .id = "giving-up",
    .demand =
        "A replica fails only if its disk has failed. It can recover from any state that a kill, a "
        "stop or a power loss leaves on a healthy disk.",
    .scope =
        "Every replica that reports a failure, unless exporters caused it. Failed disk operations, "
        "corrupted files, two processes in one directory and, for the status NO_SPACE, a full disk "
        "are valid reasons.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct giving_up),
    .on = {.fact_before[SIM_FACT_BROKER_START] = on_start,
           .fact[SIM_FACT_DISK_OPEN] = on_open,
           .fact[SIM_FACT_DISK_DAMAGED] = on_damage,
           .fact[SIM_FACT_DISK_WIPED] = on_wiped_disk,
           .claim[WG_CLAIM_PARTITION_FAILED] = on_claim},
};
