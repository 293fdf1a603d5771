/* See culprit.h. These experiments only explain a failure. They never replace its scenario, because
 * a log without some of its records or values could also fail a correct exporter. */
#include "sim/kit/findings/culprit.h"

#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/evidence/record_text.h"
#include "sim/scenario/load_records.h"
#include "sim/world/spec/stand_in.h"

#include <stdlib.h>
#include <string.h>

enum { MOST_SKIPPED = 1000, MOST_FIELDS = 96 }; /* the first is the limit of `skipRecords` */
enum outcome { FAILS_ALIKE, FAILS_OTHERWISE, PASSES, UNKNOWN };

struct search {
    struct kit_experimenter experimenter;
    struct sim_scenario scenario; /* a shallow copy */
    const struct wg_run_result *failed;
    const struct wg_evidence *evidence; /* of that run */
    int64_t last_position;
    uint64_t from;  /* the position at which `record` is put into the log */
    json_t *record; /* the suspect */
};

/* If it fails alike, *record becomes the last one that the exporter got. `record` may be NULL. */
static enum outcome try_scenario(const struct search *search, const struct sim_scenario *scenario,
                                 json_t **record) {
    struct wg_run_result run =
        search->experimenter.run(search->experimenter.ctx, scenario, search->last_position);
    enum outcome outcome = run.verdict == WG_PASSED                ? PASSES
                           : run.verdict != WG_FAILED              ? UNKNOWN
                           : wg_same_symptom(search->failed, &run) ? FAILS_ALIKE
                                                                   : FAILS_OTHERWISE;
    if (outcome == FAILS_ALIKE && record != NULL) {
        const char *json = wg_evidence_of(&run, wg_failure_cause(&run))->last_record;
        json_decref(*record);
        *record = json != NULL ? json_loads(json, JSON_ALLOW_NUL, NULL) : NULL;
    }
    wg_run_result_done(&run);
    return outcome;
}

/* Empty if a scenario cannot hold that record. */
static struct wg_phrase kind_of(const struct search *search, const json_t *record) {
    char why[WG_IMPORT_WHY_BYTES];
    struct sim_stand_in imported = {0};
    json_t *copy = json_deep_copy(record);
    bool is_valid =
        copy != NULL && sim_stand_in_import(copy, &search->scenario.cluster, &imported, why);
    struct wg_phrase kind = is_valid ? sim_record_kind(&imported.record) : (struct wg_phrase){""};
    free(imported.memory);
    json_decref(copy);
    return kind;
}

static enum outcome try_record(const struct search *search, const json_t *record) {
    if (kind_of(search, record).text[0] == '\0') {
        return UNKNOWN;
    }
    struct sim_stand_in entry = {.from = search->from,
                                 .json = sim_must(json_dumps(record, JSON_ENSURE_ASCII))};
    struct sim_scenario scenario = search->scenario;
    scenario.stand_ins = &entry;
    scenario.stand_in_count = 1;
    enum outcome outcome = try_scenario(search, &scenario, NULL);
    free(entry.json);
    return outcome;
}

/* --- the record ------------------------------------------------------------------------------- */

/* Finds the shortest log that fails. A likely record is tried first, and then the one before. */
static bool bisect_log(struct search *search) {
    const struct wg_evidence *evidence = search->evidence;
    int64_t low = evidence->first_suspect, end = evidence->last_suspect + 1;
    for (int64_t guess = evidence->likely_suspect; low < end; guess--) {
        bool is_likely = guess >= low && guess < end && guess >= evidence->likely_suspect - 1;
        search->last_position = is_likely ? guess : low + (end - low) / 2;
        enum outcome outcome = try_scenario(search, &search->scenario, &search->record);
        if (outcome == UNKNOWN) {
            return false;
        }
        end = outcome == FAILS_ALIKE ? search->last_position : end;
        low = outcome == FAILS_ALIKE ? low : search->last_position + 1;
    }
    search->last_position = end;
    search->from = (uint64_t)end;
    return search->record != NULL;
}

/* Otherwise it may only be the record that has filled the batch. */
static bool fails_without_its_batch(const struct search *search) {
    wg_position skipped[MOST_SKIPPED];
    struct sim_scenario scenario = search->scenario;
    int64_t count = search->last_position - search->evidence->first_suspect;
    for (int64_t i = 0; i < count && i < MOST_SKIPPED; i++) {
        skipped[i] = search->evidence->first_suspect + i;
    }
    scenario.cluster.skip_records = skipped;
    scenario.cluster.skip_record_count = (uint32_t)count;
    return count == 0 ||
           (count <= MOST_SKIPPED && try_scenario(search, &scenario, NULL) == FAILS_ALIKE);
}

/* --- the field -------------------------------------------------------------------------------- */

struct field {
    const char *name;
    bool is_in_value;
};

static json_t *holder_of(json_t *record, struct field field) {
    return field.is_in_value ? json_object_get(record, "value") : record;
}

/* The one that the error quotes comes first. */
static size_t list_fields(json_t *record, const char *quoted, struct field *fields) {
    static const char *const outer[] = {"key", "timestamp", "operationReference",
                                        "rejectionReason"};
    const char *name;
    json_t *value;
    size_t count = 0;
    for (size_t i = 0; i < sizeof outer / sizeof *outer; i++) {
        fields[count] = (struct field){outer[i], false};
        count += json_object_get(record, outer[i]) != NULL;
    }
    json_object_foreach(json_object_get(record, "value"), name, value) {
        size_t at = quoted != NULL && strcmp(name, quoted) == 0 ? 0 : count;
        if (count < MOST_FIELDS) {
            fields[count++] = fields[0];
            fields[at] = (struct field){name, true};
        }
    }
    return count;
}

/* They get their default values, and keep them if the failure remains. */
static enum outcome try_without(struct search *search, const struct field *fields, size_t count) {
    json_t *smaller = json_deep_copy(search->record);
    for (size_t i = 0; i < count; i++) {
        json_object_del(holder_of(smaller, fields[i]), fields[i].name);
    }
    enum outcome outcome = try_record(search, smaller);
    json_decref(outcome == FAILS_ALIKE ? search->record : smaller);
    search->record = outcome == FAILS_ALIKE ? smaller : search->record;
    return outcome;
}

static void find_field(struct search *search, struct kit_culprit *culprit) {
    json_t *whole = json_incref(search->record);
    struct field all[MOST_FIELDS], *fields = all;
    size_t count = list_fields(whole, search->evidence->field, all);
    for (size_t part = search->evidence->field != NULL ? 1 : count; count > 0;
         part = (count + 1) / 2) {
        enum outcome outcome = try_without(search, fields, part);
        if (outcome == FAILS_ALIKE) {
            fields += part;
            count -= part;
            continue;
        }
        if (outcome == PASSES && part == 1) {
            culprit->field = sim_must_copy(fields->name);
            culprit->value =
                sim_value_excerpt(json_object_get(holder_of(whole, *fields), fields->name));
        }
        count = outcome == UNKNOWN || part == 1 ? 0 : part;
    }
    json_decref(whole);
}

/* --- the whole -------------------------------------------------------------------------------- */

struct kit_culprit kit_find_culprit(struct kit_experimenter experimenter,
                                    const struct sim_scenario *scenario,
                                    const struct wg_run_result *failed) {
    struct search search = {experimenter, *scenario, failed,
                            .evidence = wg_evidence_of(failed, wg_failure_cause(failed))};
    struct kit_culprit culprit = {0};
    bool is_generated = scenario->stand_in_count == 1;
    if (is_generated) {
        search.record = json_loads(scenario->stand_ins->json, JSON_ALLOW_NUL, NULL);
        search.from = scenario->stand_ins->from;
    }
    bool is_in_log = scenario->stand_in_count == 0 && scenario->cluster.partitions == 1 &&
                     scenario->cluster.skip_record_count == 0 &&
                     search.evidence->first_suspect > 0 && bisect_log(&search) &&
                     fails_without_its_batch(&search);
    if ((is_generated || is_in_log) && kind_of(&search, search.record).text[0] != '\0') {
        culprit.record = sim_must_copy(kind_of(&search, search.record).text);
        if (is_generated || try_record(&search, search.record) == FAILS_ALIKE) {
            find_field(&search, &culprit);
        }
    }
    json_decref(search.record);
    return culprit;
}

static void swap(char **one, char **other) {
    char *kept = *one;
    *one = *other;
    *other = kept;
}

void kit_culprit_move(struct kit_culprit *culprit, struct wg_run_result *run) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    if (culprit->record != NULL && cause != NULL && cause->exporter != NULL) {
        if (run->evidence == NULL) { /* after a crash */
            run->evidence = sim_must_zeros(sizeof *run->evidence);
            run->evidence->exporter = sim_must_copy(cause->exporter);
        }
        struct wg_evidence *evidence = run->evidence;
        if (culprit->field != NULL || evidence->record == NULL ||
            strcmp(evidence->record, culprit->record) != 0) {
            swap(&evidence->record, &culprit->record);
            swap(&evidence->field, &culprit->field);
            swap(&evidence->value, &culprit->value);
            evidence->passes_without_value = evidence->field != NULL;
        }
    }
}

void kit_culprit_done(struct kit_culprit *culprit) {
    free(culprit->record);
    free(culprit->field);
    free(culprit->value);
    *culprit = (struct kit_culprit){0};
}
