/* Names the fates of records, and converts their counts to and from JSON. */
#include "reports/figures/accounting.h"

#include "reports/fields.h"
#include "reports/result_json.h"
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
    struct wg_accounting *all = sim_must_zeros(sizeof *all + count * sizeof *all->accounts);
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

static json_t *count_if(bool is_known, uint64_t count) {
    return is_known ? json_integer((json_int_t)count) : json_null();
}

static json_t *discards_to_json(const struct sim_discards *discards) {
    json_t *by = sim_must(json_array());
    for (uint32_t cause = 0; cause < SIM_DISCARD_CAUSES; cause++) {
        if ((discards->causes >> cause & 1) != 0) {
            json_array_append_new(by, json_string(causes[cause].key));
        }
    }
    return json_pack("{s:I, s:o, s:o, s:o}", "records", (json_int_t)discards->records, "instances",
                     count_if(!discards->is_partial, discards->instances), "time_ns",
                     count_if(!discards->is_partial, (uint64_t)discards->span_ns), "by", by);
}

static json_t *account_to_json(const struct wg_account *account) {
    json_t *records = sim_must(json_object());
    for (uint32_t fate = 0; fate < SIM_FATES; fate++) {
        json_object_set_new(records, fates[fate].key, json_integer((json_int_t)account->of[fate]));
    }
    return json_pack("{s:o, s:o, s:o}", "exporter", wg_json_text(account->exporter), "records",
                     records, "discarded_in_sink",
                     count_if(account->orphans.known, account->orphans.value));
}

json_t *wg_accounting_to_json(const struct wg_accounting *accounting) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < accounting->count; i++) {
        json_array_append_new(list, account_to_json(&accounting->accounts[i]));
    }
    return sim_must(json_pack("{s:o, s:o}", "discarded", discards_to_json(&accounting->discards),
                              "exporters", list));
}

static struct sim_discards discards_from_json(const json_t *object) {
    struct sim_discards discards = {
        .records = wg_count_field(object, "records"),
        .instances = wg_count_field(object, "instances"),
        .span_ns = (int64_t)wg_count_field(object, "time_ns"),
        .is_partial = !json_is_integer(json_object_get(object, "instances"))};
    const json_t *by = json_object_get(object, "by");
    for (size_t i = 0; i < json_array_size(by); i++) {
        const char *key = json_string_value(json_array_get(by, i));
        for (uint32_t cause = 0; key != NULL && cause < SIM_DISCARD_CAUSES; cause++) {
            discards.causes |= strcmp(key, causes[cause].key) == 0 ? 1u << cause : 0;
        }
    }
    return discards;
}

static struct wg_account account_from_json(const json_t *object) {
    struct wg_account account = {
        .exporter = sim_must_copy(wg_text_field(object, "exporter")),
        .orphans = {wg_count_field(object, "discarded_in_sink"),
                    json_is_integer(json_object_get(object, "discarded_in_sink"))}};
    for (uint32_t fate = 0; fate < SIM_FATES; fate++) {
        account.of[fate] = wg_count_field(json_object_get(object, "records"), fates[fate].key);
    }
    return account;
}

struct wg_accounting *wg_accounting_from_json(const json_t *object) {
    if (!json_is_object(object)) {
        return NULL;
    }
    const json_t *list = json_object_get(object, "exporters");
    struct wg_accounting *all = wg_accounting_new((uint32_t)json_array_size(list));
    all->discards = discards_from_json(json_object_get(object, "discarded"));
    for (uint32_t i = 0; i < all->count; i++) {
        all->accounts[i] = account_from_json(json_array_get(list, i));
    }
    return all;
}
