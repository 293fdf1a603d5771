/* See counters.h. */
#include "sim/kit/target/counters.h"

#include "sim/base/counter_names.h"
#include "sim/exporter_host/contract.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"
#include "sim/run/observers/exposure.h"
#include "sim/sinks/wire/wire.h"
#include "sim/world/spec/trigger_table.h"
#include "reports/figures/figures.h"

#include <stdlib.h>
#include <string.h>

#define NAME(constant, name) name,
static const char *const of_run[] = {SIM_RUN_COUNTERS(NAME) NULL};
static const char *const of_service[] = {SIM_SERVICE_COUNTERS(NAME) NULL};
static const char *const of_contract[] = {SIM_CONTRACT_COUNTERS(NAME) NULL};
static const char *const of_exposure[] = {SIM_EXPOSURE_MAP(NAME) NULL};

static bool is_among(const char *const *names, const char *name) {
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

static bool is_protocol(const char *name) {
    bool any = false;
    for (uint32_t i = 0; i < sim_wire_protocol_count; i++) {
        any |= strcmp(sim_wire_protocols[i]->name, name) == 0;
    }
    return any;
}

/* The rest of `name`; empty if it has another prefix. */
static const char *after(const char *prefix, const char *name) {
    return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : "";
}

static bool is_known(const char *name) {
    return is_among(of_run, name) || is_among(of_contract, after("exporter.", name)) ||
           is_among(of_exposure, after("exposed.", name)) ||
           sim_commits_is_counter(name) || is_protocol(after("db.protocol.", name)) ||
           sim_trigger_find(after("reached.", name)) >= 0 ||
           sim_fault_find(after("fault.fired.", name)) >= 0 ||
           sim_fault_find(after("fault.effect.", name)) >= 0;
}

static void require_known(bool known, const char *name) {
    if (!known) {
        fprintf(stderr, "waggle: internal error: there is no counter `%s`\n", name);
        abort();
    }
}

static uint64_t sum_of(const struct wg_run_result *run, const char *name) {
    uint64_t sum = 0;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        sum += strcmp(run->counters[i].name, name) == 0 ? run->counters[i].value : 0;
    }
    return sum;
}

uint64_t kit_counter(const struct wg_run_result *run, const char *name) {
    require_known(is_known(name), name);
    return sum_of(run, name);
}

uint64_t kit_service_counter(const struct wg_run_result *run, const struct kit_target *target,
                             const char *name) {
    require_known(is_among(of_service, name), name);
    const char *service = target->source->services[target->exporter->service - 1].id;
    char *full_name = cli_text("service.%s.%s", service, name);
    uint64_t value = sum_of(run, full_name);
    free(full_name);
    return value;
}

void kit_keep_common_counts(struct wg_run_result *run, const struct wg_run_result *other) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        uint64_t value = sum_of(other, run->counters[i].name);
        run->counters[i].value = value < run->counters[i].value ? value : run->counters[i].value;
    }
}

struct kit_totals kit_totals_of(const struct wg_run_result *run, const struct kit_target *target) {
    struct kit_totals totals = {.is_external = target->exporter->url != NULL};
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *row = &run->exports[i];
        if (strcmp(row->exporter, target->exporter->id) == 0) {
            totals.delivered += row->delivered;
            totals.duplicates += row->duplicates;
            totals.listed += row->stored;
            totals.is_external = totals.is_external || row->sink != WG_SINK_SIMULATED;
            totals.is_listed = totals.is_listed || row->sink == WG_SINK_TOLD;
        }
    }
    totals.stored_twice =
        wg_run_figures(run, target->exporter->id).of[WG_FIGURE_STORED_TWICE].value;
    return totals;
}
