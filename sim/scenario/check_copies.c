/* Compares the sinks and the exporters that a `copySink` step names. */
#include "sim/scenario/check_copies.h"

#include "sim/world/spec/step_table.h"

#include <jansson.h>
#include <string.h>

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool is_external(const struct sim_exporter_options *exporter) {
    return exporter->sink.is_remote || exporter->sink.is_readable;
}

static const char *compare_services(const struct sim_service_options *a,
                                    const struct sim_service_options *b) {
    if (a == b) {
        return "both write to the same service";
    }
    if (a->kind != b->kind || a->is_opensearch != b->is_opensearch) {
        return "their services are of different types";
    }
    if (a->kind != SIM_SERVICE_SEARCH && a->kind != SIM_SERVICE_TABLE &&
        a->kind != SIM_SERVICE_TOPIC) {
        return "only services of the types `search`, `table` and `topic` can be copied";
    }
    if (a->row_key != SIM_ROW_KEY_POSITION || b->row_key != SIM_ROW_KEY_POSITION) {
        return "only tables whose key is the position can be copied";
    }
    return is_same(a->index_prefix, b->index_prefix) ? NULL
                                                     : "their services differ in `indexPrefix`";
}

static bool have_same_indices(const struct sim_exporter_options *a,
                              const struct sim_exporter_options *b) {
    static const char *const keys[] = {"index", "retention", "history"};
    json_t *first = json_loads(a->args_json, 0, NULL), *second = json_loads(b->args_json, 0, NULL);
    bool same = true;
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        json_t *one = json_object_get(first, keys[i]), *other = json_object_get(second, keys[i]);
        same = same && (one == other || json_equal(one, other));
    }
    json_decref(first);
    json_decref(second);
    return same;
}

static const char *compare_exporters(const struct sim_scenario *scenario,
                                     const struct sim_step_options *step) {
    uint32_t heirs[SIM_EXPORTERS_MAX];
    if (!sim_sink_heirs(scenario, step, heirs)) {
        return "their services have different numbers of exporters";
    }
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const struct sim_exporter_options *from = &scenario->exporters[e];
        const struct sim_exporter_options *to = &scenario->exporters[heirs[e]];
        if (!is_same(from->type, to->type)) {
            return "exporters of different types write to them";
        }
        if (from->type != NULL && !have_same_indices(from, to)) {
            return "their exporters differ in the arguments `index`, `retention` or `history`";
        }
    }
    return NULL;
}

static const char *why_impossible(const struct sim_scenario *scenario,
                                  const struct sim_step_options *step) {
    const struct sim_exporter_options *from = &scenario->exporters[step->copied];
    const struct sim_exporter_options *to = &scenario->exporters[step->exporter];
    if (from == to) {
        return "they are the same";
    }
    if (is_external(from) || is_external(to)) {
        return "Waggle does not copy external storage";
    }
    if ((from->service == 0) != (to->service == 0)) {
        return "only one of them is a service";
    }
    const char *reason = from->service == 0
                             ? NULL
                             : compare_services(&scenario->services[from->service - 1],
                                                &scenario->services[to->service - 1]);
    return reason != NULL ? reason : compare_exporters(scenario, step);
}

void sim_check_sink_copies(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->step_count && loader->diagnostics->errors == 0; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        const char *reason =
            step->action == SIM_STEP_COPY_SINK ? why_impossible(scenario, step) : NULL;
        if (reason != NULL) {
            size_t length = sim_path_push_key(loader, "steps");
            sim_path_push_index(loader, i);
            sim_load_error(loader, sim_find_key(root, "steps")->items[i], SIM_WG_CONFLICT,
                           "the sink of `%s` cannot be copied to that of `%s`: %s",
                           scenario->exporters[step->copied].id,
                           scenario->exporters[step->exporter].id, reason);
            sim_path_pop(loader, length);
        }
    }
}
