/* Derives the members that the stored runs of earlier releases lack (upgrade.h). */
#include "reports/stored/upgrade.h"

#include "reports/fields.h"
#include "reports/findings/stored_violation.h"
#include "reports/verdict/not_checked.h"
#include "sim/base/memory.h"

static void append(json_t *run, const char *key, json_t *entry) {
    if (json_object_get(run, key) == nullptr) {
        json_object_set_new(run, key, json_array());
    }
    json_array_append_new(json_object_get(run, key), sim_must(entry));
}

/* Without a list of limits, only the broken ones are known, from their violations. */
static void add_broken_limit(json_t *run, const json_t *violation) {
    json_int_t value = json_integer_value(json_object_get(violation, "value"));
    json_int_t bound = json_integer_value(json_object_get(violation, "limit"));
    append(run, "limits",
           json_pack("{s:O, s:O*, s:O*, s:O*, s:I, s:I}", "name",
                     json_object_get(violation, "subject"), "line",
                     json_object_get(violation, "line"), "base_file",
                     json_object_get(violation, "base_file"), "unit",
                     json_object_get(violation, "unit"), "value", value,
                     value > bound ? "max" : "min", bound));
}

static void upgrade_violations(json_t *run) {
    bool has_limits = json_object_get(run, "limits") != nullptr;
    size_t i;
    json_t *violation;
    json_array_foreach(json_object_get(run, "violations"), i, violation) {
        if (!json_is_string(json_object_get(violation, "reason"))) {
            wg_violation_derive_fields(violation);
        } else if (!has_limits && json_is_string(json_object_get(violation, "subject"))) {
            add_broken_limit(run, violation);
        }
    }
}

static enum sim_unchecked code_of_check(const char *check) {
    static const enum sim_unchecked codes[] = {
        SIM_UNCHECKED_SPENT_BUDGET, SIM_UNCHECKED_DOUBTFUL_VALUE, SIM_UNCHECKED_UNCHECKED_COLUMNS,
        SIM_UNCHECKED_UNCHECKED_LEAKS};
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        if (strcmp(sim_unchecked_check(codes[i]), check) == 0) {
            return codes[i];
        }
    }
    return wg_check_is_capability(check) ? SIM_UNCHECKED_MISSING_CAPABILITY : SIM_UNCHECKED_OTHER;
}

/* Until 0.10.0, some skipped checks were known only by their name. */
static void add_missing_codes(json_t *run) {
    size_t i;
    json_t *entry;
    json_array_foreach(json_object_get(run, "not_checked"), i, entry) {
        if (sim_unchecked_find(wg_text_field(entry, "code")) == SIM_UNCHECKED_OTHER) {
            const char *code = sim_unchecked_name(code_of_check(wg_text_field(entry, "check")));
            json_object_set_new(entry, "code", code != nullptr ? json_string(code) : json_null());
        }
    }
}

static const char *after(const char *prefix, const char *name) {
    return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : nullptr;
}

/* Until 0.8.0, only counters showed whether faults had acted. A run that ended early has no
 * actions in any release. */
static void add_missing_actions(json_t *run) {
    if (json_object_get(run, "actions") != nullptr ||
        json_array_size(json_object_get(run, "violations")) > 0 ||
        json_is_string(json_object_get(run, "stopped"))) {
        return;
    }
    json_t *counters = json_object_get(run, "counters"), *value;
    const char *name;
    json_object_foreach(counters, name, value) {
        const char *idle = after("fault.idle.", name), *hit = after("fault.effect.", name);
        if (strcmp(name, "nemesis.idle") == 0) {
            append(run, "actions",
                   json_pack("{s:s, s:s, s:b}", "kind", "nemesis", "name", "nemesis", "skipped",
                             true));
        } else if (idle != nullptr || (hit != nullptr && json_integer_value(value) != 0)) {
            append(run, "actions",
                   json_pack("{s:s, s:s, s:b}", "kind", "fault", "name",
                             idle != nullptr ? idle : hit, "acted", idle == nullptr));
        }
    }
}

/* Before 0.6.0, a recovery was measured only from the start of its fault. */
static void add_time_after_end(json_t *recovery, const char *from_start, const char *from_end) {
    const json_t *time = json_object_get(recovery, from_start);
    if (json_object_get(recovery, from_end) == nullptr && json_is_integer(time) &&
        wg_int_of(time) >= 0) {
        int64_t rest = wg_int_of(time) - wg_int_field(recovery, "for_ns");
        json_object_set_new(recovery, from_end, json_integer(rest > 0 ? rest : 0));
    }
}

void wg_result_upgrade(json_t *run) {
    upgrade_violations(run);
    add_missing_codes(run);
    add_missing_actions(run);
    json_t *recoveries = json_object_get(json_object_get(run, "availability"), "recoveries");
    size_t i;
    json_t *recovery;
    json_array_foreach(recoveries, i, recovery) {
        add_time_after_end(recovery, "processing_ns", "processing_after_end_ns");
        add_time_after_end(recovery, "exporting_ns", "exporting_after_end_ns");
    }
}
