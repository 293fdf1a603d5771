/* A run's availability to its JSON object and back. */
#include "reports/figures/availability.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "reports/scenario_line.h"
#include "sim/base/memory.h"

#include <stdlib.h>

static const char *const after_end_keys[WG_ACTIVITIES] = {"processing_after_end_ns",
                                                          "exporting_after_end_ns"};

struct wg_figure wg_time_figure(int64_t ns) {
    return (struct wg_figure){ns > 0 ? (uint64_t)ns : 0, ns >= 0};
}

struct wg_figure wg_recovery_time(const struct wg_recovery *recovery, enum wg_activity activity,
                                  bool from_end) {
    return wg_time_figure((from_end ? recovery->after_end_ns : recovery->after_ns)[activity]);
}

struct wg_figure wg_figure_max(struct wg_figure a, struct wg_figure b) {
    return (struct wg_figure){a.value > b.value ? a.value : b.value, a.known && b.known};
}

static json_t *null_if_negative(int64_t value) {
    return value < 0 ? json_null() : json_integer(value);
}

static json_t *recovery_to_json(const struct wg_recovery *recovery) {
    json_t *object = sim_must(json_pack(
        "{s:o, s:o*, s:o*, s:I, s:I, s:o, s:o}", "fault", wg_json_text(recovery->fault), "line",
        recovery->line == 0 ? NULL : json_integer(recovery->line), "broker",
        recovery->broker < 0 ? NULL : json_integer(recovery->broker), "at_ns",
        (json_int_t)recovery->at_ns, "for_ns", (json_int_t)recovery->for_ns, "processing_ns",
        null_if_negative(recovery->after_ns[WG_OF_PROCESSING]), "exporting_ns",
        null_if_negative(recovery->after_ns[WG_OF_EXPORTING])));
    wg_line_to_json(recovery->line, object);
    if (recovery->target != NULL) {
        json_object_set_new(object, "target", wg_json_text(recovery->target));
    }
    if (recovery->leader_of != 0) {
        json_object_set_new(object, "leader_of", json_integer(recovery->leader_of));
    }
    for (uint32_t i = 0; i < WG_ACTIVITIES; i++) {
        json_object_set_new(object, after_end_keys[i], null_if_negative(recovery->after_end_ns[i]));
    }
    return object;
}

static json_t *restarts_to_json(const struct wg_availability *availability) {
    json_t *list = availability->restart_count == 0 ? NULL : sim_must(json_array());
    for (uint32_t i = 0; i < availability->restart_count; i++) {
        const struct wg_restart *own = &availability->restarts[i];
        json_array_append_new(list, json_pack("{s:I, s:I, s:o}", "broker", (json_int_t)own->broker,
                                              "at_ns", (json_int_t)own->at_ns, "catch_up_ns",
                                              null_if_negative(own->catch_up_ns)));
    }
    return list;
}

json_t *wg_availability_to_json(const struct wg_availability *availability) {
    json_t *partitions = sim_must(json_array()), *recoveries = sim_must(json_array());
    for (uint32_t i = 0; i < availability->partition_count; i++) {
        json_array_append_new(partitions, json_integer(availability->leaderless_ns[i]));
    }
    for (uint32_t i = 0; i < availability->recovery_count; i++) {
        json_array_append_new(recoveries, recovery_to_json(&availability->recoveries[i]));
    }
    return sim_must(json_pack("{s:o, s:o, s:o, s:I, s:o*}", "without_leader_ns", partitions,
                              "longest_disruption_ns",
                              null_if_negative(availability->longest_disruption_ns), "recoveries",
                              recoveries, "unlisted_faults", (json_int_t)availability->unlisted,
                              "restarts", restarts_to_json(availability)));
}

static int64_t negative_if_null(const json_t *object, const char *key) {
    return json_is_integer(json_object_get(object, key)) ? wg_int_field(object, key) : -1;
}

static struct wg_recovery recovery_of(const json_t *object) {
    struct wg_recovery recovery = {.fault = sim_must_copy(wg_text_field(object, "fault")),
                                   .line = wg_line_from_json(object),
                                   .broker = (int32_t)negative_if_null(object, "broker"),
                                   .at_ns = wg_int_field(object, "at_ns"),
                                   .for_ns = wg_int_field(object, "for_ns"),
                                   .after_ns = {negative_if_null(object, "processing_ns"),
                                                negative_if_null(object, "exporting_ns")}};
    const char *target = json_string_value(json_object_get(object, "target"));
    recovery.target = target == NULL ? NULL : sim_must_copy(target);
    recovery.leader_of = (uint32_t)wg_count_field(object, "leader_of");
    for (uint32_t i = 0; i < WG_ACTIVITIES; i++) {
        int64_t ns = recovery.after_ns[i]; /* before 0.6, always from the start of the fault */
        int64_t derived = ns < 0 ? ns : ns > recovery.for_ns ? ns - recovery.for_ns : 0;
        recovery.after_end_ns[i] = json_object_get(object, after_end_keys[i]) == NULL
                                       ? derived
                                       : negative_if_null(object, after_end_keys[i]);
    }
    return recovery;
}

static void read_restarts(const json_t *list, struct wg_availability *all) {
    all->restart_count = (uint32_t)json_array_size(list);
    all->restarts = sim_must_zeros((all->restart_count + 1) * sizeof *all->restarts);
    for (uint32_t i = 0; i < all->restart_count; i++) {
        const json_t *object = json_array_get(list, i);
        all->restarts[i] = (struct wg_restart){(uint32_t)wg_count_field(object, "broker"),
                                               wg_int_field(object, "at_ns"),
                                               negative_if_null(object, "catch_up_ns")};
    }
}

struct wg_availability *wg_availability_from_json(const json_t *object) {
    if (!json_is_object(object)) {
        return NULL;
    }
    const json_t *partitions = json_object_get(object, "without_leader_ns");
    const json_t *recoveries = json_object_get(object, "recoveries");
    struct wg_availability *all = sim_must_alloc(sizeof *all);
    *all = (struct wg_availability){
        .partition_count = (uint32_t)json_array_size(partitions),
        .longest_disruption_ns = negative_if_null(object, "longest_disruption_ns"),
        .recovery_count = (uint32_t)json_array_size(recoveries),
        .unlisted = wg_count_field(object, "unlisted_faults")};
    all->leaderless_ns = sim_must_zeros((all->partition_count + 1) * sizeof *all->leaderless_ns);
    all->recoveries = sim_must_zeros((all->recovery_count + 1) * sizeof *all->recoveries);
    for (uint32_t i = 0; i < all->partition_count; i++) {
        all->leaderless_ns[i] = wg_int_of(json_array_get(partitions, i));
    }
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        all->recoveries[i] = recovery_of(json_array_get(recoveries, i));
    }
    read_restarts(json_object_get(object, "restarts"), all);
    return all;
}

void wg_availability_free(struct wg_availability *availability) {
    wg_run_result_done(&(struct wg_run_result){.availability = availability});
}
