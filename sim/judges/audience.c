/* Who hears what. Events of models go to all judges who listen, in the order of order.h; of each
 * fact and claim first the judges who want to see what was true until now, then the models, then
 * all other judges. */
#include "sim/judges/restored.h"
#include "sim/judges/rule.h"

#include <assert.h>

#define MOST_MODELS 5

/* The order matters where a model asks another one. Rows end with NULL. */
static const judge_fact_fn model_facts[SIM_FACT_COUNT][MOST_MODELS + 1] = {
    [SIM_FACT_PHASE] = {judge_replica_phase, judge_calm_fact},
    [SIM_FACT_BROKER_START] = {judge_replica_start, judge_calm_fact, judge_unclaimed_started,
                               judge_enabled_fact},
    [SIM_FACT_BROKER_END] = {judge_replica_end, judge_calm_fact, judge_enabled_fact,
                             judge_instance_end, judge_kept_end},
    [SIM_FACT_BROKER_PAUSED] = {judge_calm_fact},
    [SIM_FACT_BROKER_RESUMED] = {judge_calm_fact},
    [SIM_FACT_CLOCK] = {judge_calm_fact},
    [SIM_FACT_MESSAGE_LOST] = {judge_calm_fact, judge_links_fact},
    [SIM_FACT_MESSAGE_DELIVERED] = {judge_links_fact, judge_enabled_mail},
    [SIM_FACT_FAULT_BEGIN] = {judge_calm_fact},
    [SIM_FACT_FAULT_END] = {judge_calm_fact},
    [SIM_FACT_ADMIN] = {judge_calm_fact, judge_exporting_admin, judge_enabled_mail,
                        judge_enabled_asked},
    [SIM_FACT_ADMIN_DONE] = {judge_calm_fact, judge_exporting_admin, judge_enabled_fact,
                             judge_ledger_resumed},
    [SIM_FACT_DISK_SPACE] = {judge_calm_fact, judge_replica_disk},
    [SIM_FACT_DISK_ERROR] = {judge_calm_fact, judge_mirror_failed, judge_replica_disk},
    [SIM_FACT_DISK_REFUSED] = {judge_room_fact},
    [SIM_FACT_DISK_WIPED] = {judge_replica_emptied, judge_calm_fact, judge_exporting_wiped,
                             judge_enabled_fact},
    [SIM_FACT_DISK_OPEN] = {judge_mirror_open},
    [SIM_FACT_DISK_WRITE] = {judge_mirror_write},
    [SIM_FACT_DISK_RESIZE] = {judge_mirror_resize},
    [SIM_FACT_DISK_SYNCED] = {judge_mirror_synced},
    [SIM_FACT_DISK_RENAMED] = {judge_mirror_renamed, judge_unclaimed_renamed,
                               judge_enabled_renamed},
    [SIM_FACT_DISK_REMOVED] = {judge_mirror_removed, judge_unclaimed_removed},
    [SIM_FACT_DISK_POWER_LOST] = {judge_mirror_power_lost},
    [SIM_FACT_DISK_DAMAGED] = {judge_mirror_damaged, judge_enabled_fact},
    [SIM_FACT_PLUGIN_CALL] = {judge_ledger_call, judge_enabled_call, judge_instance_call},
    [SIM_FACT_PLUGIN_RETURN] = {judge_ledger_return, judge_instance_return, judge_calm_return},
    [SIM_FACT_PLUGIN_ACK] = {judge_ledger_ack},
    [SIM_FACT_PLUGIN_FILTER] = {judge_ledger_filter},
    [SIM_FACT_PLUGIN_SKIP] = {judge_ledger_skip},
    [SIM_FACT_OBJECT] = {judge_stored_fact},
    [SIM_FACT_SINK_PUT] = {judge_ledger_put},
    [SIM_FACT_SINK_DURABLE] = {judge_ledger_durable},
    [SIM_FACT_SINK_HOLDS] = {judge_holdings_note},
    [SIM_FACT_SINK_RESTORED] = {judge_ledger_sink_restored},
    [SIM_FACT_RESTORED] = {judge_restored}};

static const judge_claim_fn model_claims[WG_CLAIM_COUNT][MOST_MODELS + 1] = {
    [WG_CLAIM_ROLE] = {judge_replica_claim, judge_calm_claim, judge_enabled_role},
    [WG_CLAIM_COMMIT] = {judge_room_claim, judge_canon_commit},
    [WG_CLAIM_PROCESSED] = {judge_replica_processed, judge_pace_processed},
    [WG_CLAIM_SNAPSHOT] = {judge_replica_claim, judge_room_claim},
    [WG_CLAIM_SNAPSHOT_RECEIVED] = {judge_replica_claim, judge_calm_claim, judge_room_claim},
    [WG_CLAIM_PARTITION_FAILED] = {judge_replica_claim, judge_calm_claim},
    [WG_CLAIM_TRANSITION] = {judge_replica_claim, judge_calm_claim, judge_instance_transition,
                             judge_room_claim},
    [WG_CLAIM_BACKUP_HOLD] = {judge_kept_claim},
    [WG_CLAIM_DIRECTOR] = {judge_replica_claim, judge_calm_claim, judge_enabled_director},
    [WG_CLAIM_EXPORTER_SETTING] = {judge_enabled_claim, judge_calm_claim},
    [WG_CLAIM_EXPORTER_START] = {judge_ledger_start},
    [WG_CLAIM_EXPORTER_POSITION] = {judge_ledger_stored, judge_finished_stored}};

/* Puts a handler, if there is one, at the end of its row. */
#define LISTEN(row, handler)                                                                       \
    do {                                                                                           \
        uint32_t at = 0;                                                                           \
        while ((handler) != NULL && (row)[at] != NULL) {                                           \
            at++;                                                                                  \
        }                                                                                          \
        assert(at < JUDGE_MOST_LISTENERS);                                                         \
        (row)[at] = (handler) != NULL ? (handler) : (row)[at];                                     \
    } while (0)

static void hear_facts(struct judge_audience *audience, const judge_fact_fn *facts, size_t stride) {
    for (uint32_t kind = 0; kind < SIM_FACT_COUNT; kind++) {
        for (size_t i = 0; i < stride; i++) {
            LISTEN(audience->fact[kind], facts[kind * stride + i]);
        }
    }
}

static void hear_claims(struct judge_audience *audience, const judge_claim_fn *claims,
                        size_t stride) {
    for (uint32_t kind = 0; kind < WG_CLAIM_COUNT; kind++) {
        for (size_t i = 0; i < stride; i++) {
            LISTEN(audience->claim[kind], claims[kind * stride + i]);
        }
    }
}

static inline void tell_row(struct sim_judges *b, const struct sim_fact *fact) {
    const judge_fact_fn *row = b->audience.fact[fact->kind];
    /* With a call of its own for each place, the processor foresees where it goes. */
#pragma GCC unroll 32
    for (uint32_t i = 0; i < JUDGE_MOST_LISTENERS; i++) {
        if (row[i] == NULL) {
            return;
        }
        row[i](b, fact);
    }
}

static void tell_of_plugin(struct sim_judges *b, const struct sim_fact *fact) {
    if (judge_knows(b, fact->node, fact->partition) && fact->b < b->exporter_count) {
        tell_row(b, fact);
    }
}

static judge_fact_fn door_of(const struct judge_audience *audience, uint32_t kind) {
    const judge_fact_fn *row = audience->fact[kind];
    if (kind == SIM_FACT_PLUGIN_CALL || kind == SIM_FACT_PLUGIN_RETURN ||
        kind == SIM_FACT_PLUGIN_ACK) {
        return tell_of_plugin;
    }
    return row[0] != NULL && row[1] == NULL ? row[0] : tell_row;
}

void judge_audience_make(struct judge_audience *audience) {
    for (uint32_t i = 0; i < RULE_COUNT; i++) {
        hear_facts(audience, judge_rules[i]->on.fact_before, 1);
        hear_claims(audience, judge_rules[i]->on.claim_before, 1);
    }
    hear_facts(audience, model_facts[0], MOST_MODELS + 1);
    hear_claims(audience, model_claims[0], MOST_MODELS + 1);
    for (uint32_t i = 0; i < RULE_COUNT; i++) {
        hear_facts(audience, judge_rules[i]->on.fact, 1);
        hear_claims(audience, judge_rules[i]->on.claim, 1);
    }
    for (uint32_t kind = 0; kind < SIM_FACT_COUNT; kind++) {
        audience->door[kind] = door_of(audience, kind);
    }
}

/* The rules are constants, so that a linker which optimises leaves nothing of this but a direct
 * call of each handler. */
#define TELL_ONE(number, file, name, arguments)                                                    \
    if (judge_##file##_rule.on.name != NULL) {                                                     \
        judge_##file##_rule.on.name arguments;                                                     \
    }
#define TELL(name, parameters, arguments)                                                          \
    void judge_tell_##name parameters { JUDGE_RULES(TELL_ONE, name, arguments) }
JUDGE_EVENTS(TELL)
