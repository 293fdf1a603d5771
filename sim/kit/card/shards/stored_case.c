/* Converts between a case and its JSON form (stored_case.h), with one table for both directions. */
#include "sim/kit/card/shards/stored_case.h"

#include "reports/result_json.h"
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/sweep/run_dir.h"

#include <stdlib.h>
#include <string.h>

enum type { FLAG, NUMBER, OWNED_STRING, BORROWED_STRING }; /* a number has 64 bits */

#define AT(member) offsetof(struct kit_case_result, member)

static const struct field {
    const char *key;
    size_t offset;
    enum type type;
} fields[] = {
    {"name", AT(name), BORROWED_STRING},
    {"expected", AT(expected), BORROWED_STRING},
    {"option", AT(option), BORROWED_STRING},
    {"known_failure", AT(known_failure), BORROWED_STRING},
    {"failure", AT(failure), OWNED_STRING},
    {"happened", AT(happened), OWNED_STRING},
    {"message", AT(message), OWNED_STRING},
    {"printed", AT(printed), OWNED_STRING},
    {"remedy", AT(remedy), OWNED_STRING},
    {"does_not_apply", AT(does_not_apply), FLAG},
    {"partial", AT(is_partial), FLAG},
    {"unconfirmed", AT(is_unconfirmed), FLAG},
    {"claims_no_storage", AT(claims_no_storage), FLAG},
    {"runs_own_scenario", AT(runs_own_scenario), FLAG},
    {"stale_finding", AT(is_stale_finding), FLAG},
    {"saw_only_documents", AT(saw_only_documents), FLAG},
    {"place", AT(place), NUMBER},
    {"points", AT(points), NUMBER},
    {"tried", AT(tried), NUMBER},
    {"seed", AT(job.seed), NUMBER},
    {"wall_ns", AT(job.result.wall_ns), NUMBER},
    {"done", AT(job.done), FLAG},
    {"reached_limit", AT(job.has_reached_limit), FLAG},
    {"has_sequence", AT(job.has_sequence), FLAG},
    {"needs", AT(cause.needs), OWNED_STRING},
    {"is_minimal", AT(cause.is_minimal), FLAG},
    {"is_unrelated", AT(cause.is_unrelated), FLAG},
    {"inputs", AT(cause.inputs.hash), NUMBER},
    {"has_faults", AT(cause.inputs.has_faults), FLAG},
    {"hits_broker", AT(cause.inputs.hits_broker), FLAG},
    {"has_history", AT(cause.inputs.has_history), FLAG},
    {"needs_partitions", AT(cause.inputs.needs_partitions), FLAG},
};

static json_t *store_field(const void *member, enum type type) {
    return type == FLAG     ? json_boolean(*(const bool *)member)
           : type == NUMBER ? json_integer(*(const int64_t *)member)
                            : wg_json_text(*(const char *const *)member);
}

json_t *kit_case_store(const struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    char *line = run->scenario != NULL ? wg_run_result_to_line(run) : NULL;
    json_t *stored = sim_must(json_pack(
        "{si si ss? ss?}", "verdict", (int)result->verdict, "status", result->job.status, "run",
        line, "same_cause_as", result->cause.first != NULL ? result->cause.first->name : NULL));
    for (const struct field *each = fields; each < fields + KIT_COUNT(fields); each++) {
        json_object_set_new(stored, each->key,
                            store_field((const char *)result + each->offset, each->type));
    }
    json_object_set_new(stored, "notices", wg_notices_store(&result->notices));
    free(line);
    return stored;
}

static bool load_field(void *member, enum type type, const json_t *value) {
    const char *text = json_string_value(value);
    if (type == FLAG) {
        *(bool *)member = json_is_true(value);
        return value == NULL || json_is_boolean(value); /* earlier releases have fewer */
    }
    if (type == NUMBER) {
        *(int64_t *)member = json_integer_value(value);
        return json_is_integer(value);
    }
    if (type == OWNED_STRING) {
        *(char **)member = text != NULL ? sim_must_copy(text) : NULL;
    } else {
        *(const char **)member = text;
    }
    return text != NULL || value == NULL || json_is_null(value);
}

/* Whether it has all that reports expect with its verdict. */
static bool is_complete(const struct kit_case_result *result) {
    const char *scenario = result->job.result.scenario;
    if (result->name == NULL || result->expected == NULL || result->happened == NULL ||
        (scenario != NULL ? !cli_is_scenario_name(scenario) : result->verdict == WG_ERROR)) {
        return false;
    }
    return result->verdict != WG_FAILED ||
           (kit_result_violation(result) != NULL && result->remedy != NULL &&
            result->failure != NULL && result->cause.needs != NULL);
}

bool kit_case_load(json_t *stored, struct kit_case_result *ret_result, const char **ret_first) {
    const char *line = json_string_value(json_object_get(stored, "run"));
    int verdict;
    *ret_result = (struct kit_case_result){0};
    *ret_first = json_string_value(json_object_get(stored, "same_cause_as"));
    if (json_unpack(stored, "{si si}", "verdict", &verdict, "status", &ret_result->job.status) !=
            0 ||
        verdict < 0 || verdict > WG_SKIPPED ||
        (line != NULL && !wg_run_result_from_line(line, strlen(line), &ret_result->job.result))) {
        return false;
    }
    ret_result->verdict = (enum wg_verdict)verdict;
    for (const struct field *each = fields; each < fields + KIT_COUNT(fields); each++) {
        if (!load_field((char *)ret_result + each->offset, each->type,
                        json_object_get(stored, each->key))) {
            return false;
        }
    }
    if (ret_result->name != NULL && strcmp(ret_result->name, kit_case_at(0)->name) == 0) {
        ret_result->name = kit_case_at(0)->name; /* it is recognised by its address */
    }
    return wg_notices_load(json_object_get(stored, "notices"), &ret_result->notices) &&
           is_complete(ret_result);
}
