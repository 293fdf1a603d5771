/* Names the fates of records, and converts their counts to and from JSON. */
#include "reports/figures/accounting.h"

#include "reports/fields.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

#include <stdlib.h>

struct name {
    const char *key, *label;
};

static const struct name fates[SIM_FATES] = {
    [SIM_FATE_IN_SINK] = {"in_sink", "in the sink"},
    [SIM_FATE_UNVERIFIED] = {"unverified", "exported, but not verified"},
    [SIM_FATE_FILTERED] = {"filtered", "filtered"},
    [SIM_FATE_SKIPPED] = {"skipped", "skipped"},
    [SIM_FATE_PENDING] = {"not_yet_exported", "not yet exported"},
    [SIM_FATE_PURGED] = {"purged", "purged"},
    [SIM_FATE_MISSED] = {"missed", "missed while disabled"},
    [SIM_FATE_EXPIRED] = {"expired", "expired"},
    [SIM_FATE_DISCARDED] = {"discarded", "discarded from the log"},
    [SIM_FATE_LOST] = {"lost", "lost"}};

static const struct name causes[SIM_DISCARD_CAUSES] = {
    [SIM_BY_RESTORE] = {"restore", "a restore"},
    [SIM_BY_FORCING] = {"forced_change", "a forced change"},
    [SIM_BY_VOLUME_LOSS] = {"volume_loss", "the deletion of all volumes"}};

const char *wg_fate_label(enum sim_fate fate) { return fates[fate].label; }

const char *wg_discard_cause_label(enum sim_discard_cause cause) { return causes[cause].label; }

struct wg_accounting *wg_accounting_new(uint32_t count) {
    struct wg_accounting *all = sim_must_zeros(sizeof *all);
    all->accounts = sim_must_zeros(count * sizeof *all->accounts);
    all->count = count;
    return all;
}

const struct wg_account *wg_account_of(const struct wg_run_result *run, const char *exporter) {
    for (uint32_t i = 0; run->accounting != NULL && i < run->accounting->count; i++) {
        if (strcmp(run->accounting->accounts[i].exporter, exporter) == 0) {
            return &run->accounting->accounts[i];
        }
    }
    return NULL;
}

/* --- JSON ------------------------------------------------------------------------------------- */

static bool is_complete(const void *owner) {
    const struct sim_discards *discards = owner;
    return !discards->is_partial;
}

static json_t *causes_of(const void *owner) {
    const struct sim_discards *discards = owner;
    json_t *by = sim_must(json_array());
    for (uint32_t cause = 0; cause < SIM_DISCARD_CAUSES; cause++) {
        if ((discards->causes >> cause & 1) != 0) {
            json_array_append_new(by, json_string(causes[cause].key));
        }
    }
    return by;
}

static void read_causes(const json_t *object, void *owner) {
    struct sim_discards *discards = owner;
    const json_t *by = json_object_get(object, "by");
    for (size_t i = 0; i < json_array_size(by); i++) {
        const char *key = json_string_value(json_array_get(by, i));
        for (uint32_t cause = 0; key != NULL && cause < SIM_DISCARD_CAUSES; cause++) {
            discards->causes |= strcmp(key, causes[cause].key) == 0 ? 1u << cause : 0;
        }
    }
}

static void read_completeness(const json_t *object, void *owner) {
    struct sim_discards *discards = owner;
    discards->is_partial = !json_is_integer(json_object_get(object, "instances"));
}

#define OWNER struct sim_discards
static const struct wg_shape discards_shape = SHAPE(
    {FIELD(records)},
    {FIELD(instances), WHEN(is_complete), OR_NULL},
    {NAMED("time_ns", span_ns), WHEN(is_complete), OR_NULL, NATURAL},
    {CUSTOM, .read = read_completeness},
    {DERIVED("by", causes_of), .read = read_causes});
#undef OWNER

static const char *fate_key(uint32_t fate) { return fates[fate].key; }

#define OWNER struct wg_account
static const struct wg_shape account_shape = SHAPE(
    {FIELD(exporter), OR_EMPTY},
    {TALLY("records", of), NAMES_BY(fate_key, SIM_FATES)},
    {NAMED("discarded_in_sink", orphans.value), KNOWN_BY(orphans.known), OR_NULL});
#undef OWNER

#define OWNER struct wg_accounting
const struct wg_shape wg_accounting_shape = SHAPE(
    {STRUCT("discarded", discards, discards_shape)},
    {LIST("exporters", accounts, count, account_shape), OR_EMPTY});
#undef OWNER
