/* Checker management-status: compares GET /partitions and GET /exporters with what the checkers
 * know from the events of the run, which other checkers verify.
 *
 * Memory: 16 bytes per replica. */
#include "sim/base/memory.h"
#include "sim/judges/response.h"
#include "sim/judges/rule.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#define SETTLES_WITHIN (30 * WG_SECOND)

struct replica {
    uint32_t paused;  /* bits of enum wg_pause_reason */
    uint8_t version;  /* of its broker: enum wg_zeebe_version */
    bool processes;   /* its stream processor has finished replaying */
    bool next_processes; /* so has the one of a transition whose step has not ended yet */
    bool loaded;      /* its director has decided which exporters have a position */
    uint64_t has_row; /* a bit per exporter */
};

static struct replica *replica_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_state(b, RULE_MANAGEMENT_STATUS, judge_replica_number(b, node, p));
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct replica *replica = replica_of(b, node, claim->partition);
    uint64_t bit = claim->a < b->exporter_count ? UINT64_C(1) << claim->a : 0;
    switch (claim->kind) {
    case WG_CLAIM_PROCESSING:
        replica->paused = (uint32_t)claim->a;
        break;
    case WG_CLAIM_REPLAY_DONE:
        replica->next_processes =
            replica->processes || judge_life(b, node, claim->partition)->services != WG_ROLE_LEADER;
        replica->processes = true;
        break;
    case WG_CLAIM_TRANSITION:
        *replica = (struct replica){
            .paused = replica->paused,
            .version = replica->version,
            .processes = replica->next_processes && claim->a == WG_ROLE_LEADER};
        break;
    case WG_CLAIM_EXPORTER_START:
        replica->loaded = true;
        replica->has_row |= bit;
        break;
    default:
        replica->has_row &= ~bit;
        break;
    }
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        *replica_of(b, fact->node, p) = (struct replica){.version = (uint8_t)fact->c};
    }
}

static bool has_quirk(const struct sim_judges *b, enum wg_quirk quirk) {
    return (b->setup->quirks & wg_quirk_bit(quirk)) != 0;
}

/* --- partitions ------------------------------------------------------------------------------- */

struct status {
    struct sim_judges *b;
    wg_node_id node;
    wg_partition_id partition;
    const json_t *fields;
};

/* Takes over `expected`. */
static void expect(const struct status *s, const char *field, json_t *expected) {
    const json_t *value = json_object_get(s->fields, field);
    if (!json_equal(value, expected)) {
        char *is = value == NULL ? NULL : json_dumps(value, JSON_ENCODE_ANY);
        char *should = sim_must(json_dumps(expected, JSON_ENCODE_ANY));
        judge_violate(s->b, RULE_MANAGEMENT_STATUS, sim_reason("wrong-partition-status"),
                      SIM_BLAME_ENGINE, s->partition, -1,
                      "broker %u reports `%s` as %.100s, but it is %s", s->node, field,
                      is == NULL ? "nothing" : is, should);
        free(is);
        free(should);
    }
    json_decref(expected);
}

static void check_snapshot(const struct status *s, const struct judge_replica *replica) {
    const struct judge_snapshot *snapshot = &replica->snapshot;
    if (replica->unclaimed.valid || judge_is_damaged_snapshot(replica, NULL)) {
        return; /* what became of that one is for the snapshot checkers */
    }
    expect(s, "snapshotId",
           !snapshot->valid
               ? json_null()
               : json_sprintf("%llu-%llu-%lld-%lld", (unsigned long long)snapshot->index,
                              (unsigned long long)snapshot->term, (long long)snapshot->processed,
                              (long long)snapshot->exported));
    expect(s, "processedPositionInSnapshot",
           snapshot->valid ? json_integer(snapshot->processed) : json_null());
}

static void check_processing(const struct status *s, const struct judge_replica *replica) {
    const struct replica *own = replica_of(s->b, s->node, s->partition);
    bool disk_counts = own->processes || has_quirk(s->b, WG_QUIRK_FULL_DISK_STOPS_REPLAY);
    bool paused = (own->paused & WG_PAUSED_BY_ADMIN) != 0 || (own->paused != 0 && disk_counts);
    const char *phase = json_string_value(json_object_get(s->fields, "streamProcessorPhase"));
    if (phase != NULL && strcmp(phase, "FAILED") == 0) {
        return; /* the replica is about to give up, which needs a cause of its own */
    }
    expect(s, "streamProcessorPhase",
           json_string(paused ? "PAUSED" : own->processes ? "PROCESSING" : "REPLAY"));
    if (replica->processed != WG_POSITION_NONE) {
        expect(s, "processedPosition", json_integer(replica->processed));
    }
}

static void check_exporting(const struct status *s) {
    static const char *const phases[] = {"EXPORTING", "PAUSED", "SOFT_PAUSED"};
    const struct replica *own = replica_of(s->b, s->node, s->partition);
    uint32_t phase = judge_exporting_phase(s->b, s->node, s->partition);
    wg_position lowest = WG_POSITION_MAX;
    if (phase != JUDGE_ANY_PHASE && !has_quirk(s->b, WG_QUIRK_PAUSE_FILE_NOT_CUT) &&
        !has_quirk(s->b, WG_QUIRK_PAUSE_UNSAVED_IS_OK)) {
        expect(s, "exporterPhase", json_string(phases[phase]));
    }
    for (uint32_t e = 0; e < s->b->exporter_count; e++) {
        wg_position stored = judge_ledger(s->b, s->partition, e)->slots[s->node].stored;
        lowest = (own->has_row >> e & 1) != 0 && stored < lowest ? stored : lowest;
    }
    /* These quirks bring back the position of a disabled exporter. */
    if (own->loaded && !has_quirk(s->b, WG_QUIRK_ZOMBIE_ROW) &&
        !has_quirk(s->b, WG_QUIRK_BROADCAST_REVIVES)) {
        expect(s, "exportedPosition", json_integer(lowest == WG_POSITION_MAX ? -1 : lowest));
    }
}

static void check_partition(struct sim_judges *b, const struct sim_response *response,
                            wg_partition_id p) {
    static const char *const roles[] = {"INACTIVE", "PASSIVE",   "PROMOTABLE",
                                        "FOLLOWER", "CANDIDATE", "LEADER"};
    const struct judge_replica *replica = judge_replica(b, response->broker, p);
    char key[16];
    snprintf(key, sizeof key, "%u", p);
    struct status s = {b, response->broker, p, json_object_get(response->json, key)};
    if (s.fields == NULL && replica->director == 0) {
        return;
    }
    judge_weigh(b, RULE_MANAGEMENT_STATUS);
    expect(&s, "role", json_string(roles[replica->role]));
    if (s.fields != NULL) {
        check_snapshot(&s, replica);
        check_processing(&s, replica);
        check_exporting(&s);
    }
}

/* --- exporters -------------------------------------------------------------------------------- */

static const char *status_of(const struct sim_judges *b, const json_t *list, uint32_t exporter) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *row = json_array_get(list, i);
        const char *id = json_string_value(json_object_get(row, "exporterId"));
        const char *status = json_string_value(json_object_get(row, "status"));
        if (id != NULL && status != NULL && strcmp(id, judge_exporter_id(b, exporter)) == 0) {
            return status;
        }
    }
    return "missing";
}

/* A change may never complete after a broker has lost its settings. */
static uint64_t marks_of_settings(const struct sim_judges *b) {
    for (wg_node_id node = 0; node < b->broker_count; node++) {
        if (judge_has_lost_data(b, node)) {
            return SIM_BY(DAMAGED);
        }
    }
    return 0;
}

/* A broker that has lost its settings goes by its configuration until it hears from another. */
static bool knows_setting(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                          uint32_t exporter) {
    return judge_replica(b, node, p)->role != WG_ROLE_INACTIVE &&
           !judge_enabled_on(b, node, p, exporter)->absent &&
           (node == 0 || (!judge_has_lost_data(b, node) && !judge_has_lost_data(b, 0) &&
                          !has_quirk(b, WG_QUIRK_RETURNED_STAYS_DISABLED)));
}

static void check_replicas(struct sim_judges *b, uint32_t exporter, const char *status) {
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            wg_node_id node = members->members[i];
            const char *actual = judge_enabled_runs(b, node, p, exporter) ? "ENABLED" : "DISABLED";
            if (knows_setting(b, node, p, exporter) && strcmp(status, actual) != 0) {
                judge_violate(b, RULE_MANAGEMENT_STATUS, sim_reason("wrong-exporter-status"),
                              SIM_BLAME_ENGINE, p, (int32_t)exporter,
                              "the API reports exporter %s as %.40s, but on broker %u it is %s",
                              judge_exporter_id(b, exporter), status, node, actual);
                return;
            }
        }
    }
}

static void check_removed(struct sim_judges *b, uint32_t exporter, const char *status) {
    const struct judge_setting *setting = judge_enabled_on(b, 0, 1, exporter);
    bool is_held = judge_enabled_holds(b, 0, 1, exporter);
    bool is_deleted = setting->dropped && b->setup->versions != NULL &&
                      b->setup->versions[replica_of(b, 0, 1)->version].removed_exporter_holds_log;
    const char *expected = is_held ? "CONFIG_NOT_FOUND" : is_deleted ? "missing" : "DISABLED";
    if (strcmp(status, expected) != 0) {
        judge_violate(b, RULE_MANAGEMENT_STATUS, sim_reason("wrong-removed-exporter-status"),
                      SIM_BLAME_ENGINE, 0, (int32_t)exporter,
                      "the API reports exporter %s, which is not configured, as %.40s instead of "
                      "%s",
                      judge_exporter_id(b, exporter), status, expected);
    }
}

static void check_exporter(struct sim_judges *b, uint32_t exporter, const char *status) {
    const struct judge_stream *stream = &b->enabled.streams[judge_stream_number(b, 1, exporter)];
    bool changes = strcmp(status, "ENABLING") == 0 || strcmp(status, "DISABLING") == 0;
    bool ignored = strcmp(status, "ENABLED") == 0 && stream->unwanted && !stream->in_doubt;
    if (!changes && judge_enabled_on(b, 0, 1, exporter)->absent &&
        judge_replica(b, 0, 1)->role != WG_ROLE_INACTIVE) {
        check_removed(b, exporter, status);
    }
    if (!knows_setting(b, 0, 1, exporter)) {
        return;
    }
    judge_weigh(b, RULE_MANAGEMENT_STATUS);
    bool is_reported =
        (changes || ignored) &&
        judge_violate(b, RULE_MANAGEMENT_STATUS,
                      JUDGE_WHERE(sim_reason("change-not-carried-out"), judge_at_cluster(),
                                  b->now - SETTLES_WITHIN, .marks = marks_of_settings(b)),
                      SIM_BLAME_ENGINE, 0, (int32_t)exporter,
                      "exporter %s is still %s, %lld s after the last change or disruption",
                      judge_exporter_id(b, exporter), status,
                      (long long)(SETTLES_WITHIN / WG_SECOND));
    if (!is_reported && !changes) {
        check_replicas(b, exporter, status);
    }
}

static void on_response(struct sim_judges *b, const struct sim_response *response) {
    if (response->subject == SIM_OF_PARTITIONS) {
        for (wg_partition_id p = 1; p <= b->partition_count; p++) {
            if (response->at_rest[p - 1] && !judge_replica(b, response->broker, p)->given_up) {
                check_partition(b, response, p);
            }
        }
    } else if (response->subject == SIM_OF_EXPORTERS) {
        for (uint32_t e = 0; e < b->exporter_count; e++) {
            check_exporter(b, e, status_of(b, response->json, e));
        }
    }
}

const struct judge_rule judge_management_status_rule = {
    .id = "management-status",
    .demand = "`GET /partitions` shows each running replica with its true role, positions, "
              "snapshot and phases. `GET /exporters` shows an exporter as enabled or disabled only "
              "if it is so on every running replica, a removed one as `CONFIG_NOT_FOUND` while it "
              "holds the log, and a deleted one not at all. An accepted change is complete within "
              "30 s of the last disruption.",
    .scope = "The simulator reads both without affecting the run: every second at first, less "
             "often in long runs. A replica that is in the middle of a step is compared the next "
             "time.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct replica),
    .on = {.fact[SIM_FACT_BROKER_START] = on_start,
           .claim[WG_CLAIM_PROCESSING] = on_claim,
           .claim[WG_CLAIM_REPLAY_DONE] = on_claim,
           .claim[WG_CLAIM_TRANSITION] = on_claim,
           .claim[WG_CLAIM_EXPORTER_START] = on_claim,
           .claim[WG_CLAIM_EXPORTER_REMOVED] = on_claim,
           .response = on_response}};
