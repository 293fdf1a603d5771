/* See cluster_plan.h. The checkers of a sink expect records that do not contradict each other, so
 * each becomes an entity of its own, like those that the report card generates. */
#include "sim/kit/fuzzer/libfuzzer/cluster_plan.h"

#include "sim/kit/cases/generator/draw.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/target/hostile.h"
#include "sim/scenario/load_records.h"
#include "sim/world/spec/domain.h"

#include <stdlib.h>

#define AFTER_EXPORT "after: { event: exporter.export, nth: %zu, delay: %zums }"
#define KILL "broker.kill, target: { leaderOf: 1 }"
enum { FIRST_FLUSH_MS = 1500, KILL_AFTER_MS = 2500, FAULTS_APART_MS = 2200 };
enum { MOST_FAULTS = 4, LARGEST_RECORD = 100 << 10, MOST_BYTES = 256 << 10 };

struct kit_plan kit_plan_for_lives(const struct kit_target *target, uint64_t seed) {
    struct kit_draw draw = {.target = target};
    struct kit_history history = kit_draw_history(&draw, KIT_HISTORY_SURVEY, NULL);
    struct kit_plan plan = {.seed = seed,
                            .records = json_array(),
                            .checks_leaks = target->checks_leaks,
                            .may_store_nothing = true};
    kit_plan_history(target, &history, &plan);
    return plan;
}

static bool is_edited(const json_t *fields, const char *name) {
    bool is_listed = false;
    for (size_t i = 0; i < json_array_size(fields); i++) {
        const char *field = json_string_value(json_array_get(fields, i));
        is_listed |= field != NULL && strcmp(field, name) == 0;
    }
    return is_listed;
}

/* A definition also loses its ID and version, by which a sink may identify it. */
static void remove_identity(json_t *record, const json_t *edited) {
    const char *type = kit_text_in(record, "valueType"), *name;
    bool is_definition = sim_domain_of(type, "key").is_cluster_wide;
    json_t *value = json_object_get(record, "value"), *member;
    void *next;
    json_object_foreach_safe(value, next, name, member) {
        struct sim_domain domain = sim_domain_of_member(type, text_of(name));
        bool has_key = domain.syntax == SIM_SYNTAX_KEY && json_integer_value(member) > 0;
        if (has_key && domain.source == NULL) {
            json_integer_set(member, SIM_NEW_KEY);
        } else if (has_key || json_is_array(member) ||
                   (!is_edited(edited, name) && (is_definition || strcmp(name, "version") == 0))) {
            json_object_del(value, name);
        }
    }
}

static json_t *as_generated(const json_t *record, uint32_t index) {
    static const char *const kept[] = {"recordType",    "valueType",       "intent",
                                       "rejectionType", "rejectionReason", "value"};
    const json_t *edited = json_object_get(record, KIT_EDITED);
    json_t *generated = json_object();
    for (uint32_t i = 0; i < KIT_COUNT(kept); i++) {
        json_object_set(generated, kept[i], json_object_get(record, kept[i]));
    }
    if (is_edited(edited, "timestamp")) {
        json_object_set(generated, "timestamp", json_object_get(record, "timestamp"));
    }
    remove_identity(generated, edited);
    json_t *value = json_object_get(generated, "value");
    if (strcmp(kit_text_in(value, "bpmnElementType"), "PROCESS") ==
        0) { /* it is its own instance */
        wg_key key = sim_generated_key((struct sim_record_place){index, 1});
        json_object_set_new(value, "processInstanceKey", json_integer(key));
    }
    return generated;
}

static bool add_record(struct kit_plan *plan, const struct kit_target *target,
                       const struct kit_life_step *step) {
    uint32_t index = (uint32_t)json_array_size(plan->records);
    if (index == KIT_RECORDS_MAX || step->json.len > LARGEST_RECORD ||
        json_dumpb(plan->records, NULL, 0, JSON_ENSURE_ASCII) > MOST_BYTES) {
        return false;
    }
    json_t *record = kit_life_json_in(step);
    json_t *generated =
        json_object_get(record, KIT_EDITED) != NULL ? as_generated(record, index) : NULL;
    struct sim_stand_in imported = {0};
    char why[WG_IMPORT_WHY_BYTES];
    bool is_valid = generated != NULL &&
                    sim_generated_import(generated, &target->source->cluster,
                                         (struct sim_record_place){index, 1}, &imported, why);
    json_array_append(plan->records, is_valid ? generated : NULL);
    free(imported.memory);
    json_decref(generated);
    json_decref(record);
    return is_valid;
}

static bool add_fault(struct kit_plan *plan, const struct kit_draw *draw, enum kit_life_verb verb,
                      size_t nth) {
    const char *name = verb == KIT_LIFE_FAIL      ? "sink-down"
                       : verb == KIT_LIFE_RESTART ? "restart"
                                                  : "kill";
    const char *fault = verb == KIT_LIFE_FAIL      ? "sink.down"
                        : verb == KIT_LIFE_RESTART ? "broker.stop, target: { leaderOf: 1 }"
                                                   : KILL;
    if (kit_entry(plan->keys, "faults", MOST_FAULTS - 1) != NULL || !kit_may_draw(draw, name)) {
        return false;
    }
    /* Only the death of a process shows what it has acknowledged without storing it, and only
     * after it has stored something. So every other plan begins with such an outage. */
    size_t earlier = json_array_size(json_object_get(plan->keys, "faults"));
    bool ends_in_death =
        verb == KIT_LIFE_FAIL && earlier == 0 && plan->seed % 2 == 1 && kit_may_draw(draw, "kill");
    size_t delay_ms = ends_in_death ? FIRST_FLUSH_MS : earlier * FAULTS_APART_MS;
    KIT_ADD(plan->keys, "faults", AFTER_EXPORT ", fault: %s, for: 3s", nth, delay_ms, fault);
    if (ends_in_death) {
        KIT_ADD(plan->keys, "faults", AFTER_EXPORT ", fault: " KILL ", for: 1s", nth,
                delay_ms + KILL_AFTER_MS);
    }
    return true;
}

bool kit_plan_add_life(struct kit_plan *plan, const struct kit_target *target,
                       const struct kit_life *life) {
    struct kit_draw draw = {.target = target, .skipped = target->skipped};
    bool takes_records = !target->log_only && kit_may_draw_any_value(&draw), has_added = false;
    uint32_t added_verbs = 0;
    for (uint32_t i = 0; i < life->count; i++) {
        enum kit_life_verb verb = life->steps[i].verb;
        if (verb == KIT_LIFE_RECORD) {
            has_added |= takes_records && add_record(plan, target, &life->steps[i]);
        } else if (verb >= KIT_LIFE_FAIL && (added_verbs >> verb & 1) == 0 &&
                   life->steps[i].failure != KIT_FAILS_MEMORY) {
            added_verbs |= 1u << verb;
            has_added |= add_fault(plan, &draw, verb, json_array_size(plan->records) + 1);
        }
    }
    return has_added;
}
