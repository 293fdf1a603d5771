/* Derives the scenarios of the short runs and of the exact run. */
#include "sim/sweep/capacity/variant.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/paths.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/setting_names.h"
#include "sim/sweep/run_dir.h"
#include "sim/world/spec/step_table.h"

#include <stdlib.h>
#include <string.h>

#define HOUR (60 * WG_MINUTE)
#define RATE_MOST UINT64_C(36000000) /* per hour, as the scenario reader allows */

static uint64_t highest_rate(const struct sim_workload_options *workload) {
    bool rises = workload->ramp > 0 && workload->rate_to_per_hour > workload->rate_per_hour;
    uint64_t rate = rises ? workload->rate_to_per_hour : workload->rate_per_hour;
    if (workload->burst_size > 0) {
        uint64_t bursts = workload->burst_size * (uint64_t)HOUR / (uint64_t)workload->burst_every;
        rate += bursts > 0 ? bursts : 1;
    }
    return rate < RATE_MOST ? rate : RATE_MOST;
}

static bool is_active(const struct sim_workload_options *workload, wg_time at) {
    return workload->from <= at && (workload->until == 0 || at < workload->until);
}

/* A client that waits for its responses counts as one instance a second. */
static wg_time busiest_time(const struct sim_scenario *scenario) {
    wg_time busiest = 0;
    uint64_t most = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        wg_time at = scenario->workloads[i].from;
        uint64_t rate = 0;
        for (uint32_t k = 0; k < scenario->workload_count; k++) {
            const struct sim_workload_options *other = &scenario->workloads[k];
            rate += is_active(other, at) ? highest_rate(other) + other->clients * 3600ull : 0;
        }
        busiest = rate > most ? at : busiest;
        most = rate > most ? rate : most;
    }
    return busiest;
}

static void take_workloads(struct sim_scenario *scenario, const struct sim_scenario *original) {
    wg_time busiest = busiest_time(original);
    scenario->workloads =
        sim_must_zeros((original->workload_count + 1) * sizeof *scenario->workloads);
    scenario->workload_count = 0;
    for (uint32_t i = 0; i < original->workload_count; i++) {
        struct sim_workload_options workload = original->workloads[i];
        if (is_active(&workload, busiest)) {
            workload.rate_per_hour = highest_rate(&workload);
            workload.rate_to_per_hour = workload.burst_size = 0;
            workload.ramp = workload.burst_every = workload.from = 0;
            scenario->workloads[scenario->workload_count++] = workload;
        }
    }
}

/* A variant has the same exporters and load, but other faults and steps. */
static void take_tolerated_gaps(struct sim_scenario *scenario,
                                const struct sim_scenario *original) {
    scenario->tolerates =
        sim_must_zeros((original->tolerate_count + 1) * sizeof *scenario->tolerates);
    scenario->tolerate_count = 0;
    for (uint32_t i = 0; i < original->tolerate_count; i++) {
        const struct sim_tolerate_options *own = &original->tolerates[i];
        if (own->invariant == NULL && own->step == 0 && own->fault == 0) {
            scenario->tolerates[scenario->tolerate_count++] = *own;
        }
    }
}

void capacity_variant_init(struct capacity_variant *variant, const struct sim_scenario *original,
                           const char *suffix) {
    struct sim_scenario *scenario = &variant->scenario;
    *variant = (struct capacity_variant){.scenario = *original};
    scenario->name = cli_text("%.50s-%s", original->name, suffix);
    scenario->description = NULL;
    scenario->cluster.zero_costs = false;
    scenario->cluster.production_costs = true;
    scenario->faults = &variant->fault;
    scenario->steps = variant->steps;
    scenario->fault_count = scenario->step_count = 0;
    scenario->expect_count = 0;
    scenario->nemesis.on = false;
    scenario->duration = scenario->any_moment = 0;
    scenario->has_any_phase = false;
    scenario->max_work = 0;
    scenario->verify = SIM_VERIFY_BRIEF;
    scenario->seeds_demo = scenario->seeds_ci = scenario->seeds_nightly = 1;
    take_workloads(scenario, original);
    take_tolerated_gaps(scenario, original);
}

void capacity_variant_done(struct capacity_variant *variant) {
    free(variant->scenario.name);
    free(variant->scenario.workloads);
    free(variant->scenario.tolerates);
}

double capacity_variant_rate(const struct capacity_variant *variant) {
    double rate = 0;
    for (uint32_t i = 0; i < variant->scenario.workload_count; i++) {
        if (variant->scenario.workloads[i].clients > 0) {
            return 0;
        }
        rate += (double)variant->scenario.workloads[i].rate_per_hour / 3600;
    }
    return rate;
}

void capacity_variant_load(struct capacity_variant *variant, wg_time until, double factor) {
    for (uint32_t i = 0; i < variant->scenario.workload_count; i++) {
        struct sim_workload_options *workload = &variant->scenario.workloads[i];
        double rate = (double)workload->rate_per_hour * factor;
        rate = rate > 0 && rate < 1 ? 1 : rate;
        workload->rate_per_hour = rate < (double)RATE_MOST ? (uint64_t)rate : RATE_MOST;
        workload->until = until;
    }
}

void capacity_variant_step(struct capacity_variant *variant, wg_time at,
                           enum wg_admin_kind action) {
    variant->steps[variant->scenario.step_count++] =
        (struct sim_step_options){.at = at, .action = action, .exporter = -1, .source = -1};
}

void capacity_variant_outage(struct capacity_variant *variant, bool has_service, wg_time at,
                             wg_time duration) {
    uint32_t kind = (uint32_t)sim_fault_find(has_service ? "service.refused" : "exporter.error");
    variant->fault = (struct sim_fault_options){
        .kind = kind, .trigger = SIM_AT, .at = at, .duration = duration, .exporter = -1};
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        variant->fault.params[i] = sim_fault_row(kind)->params[i].standard;
    }
    variant->scenario.fault_count = 1;
}

bool capacity_variant_write(const struct capacity_variant *variant, const char *heading,
                            const char *path) {
    char question[] = "How much disk space does this cluster use?"; /* the summary then answers */
    struct sim_scenario scenario = variant->scenario;
    scenario.description = question;
    char *text = NULL, *folder = sim_path_folder_of(path);
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    fputs(heading, out);
    sim_scenario_dump_into(&scenario, folder, out);
    fclose(out);
    bool good = cli_write_bpmn(folder, &variant->scenario) && cli_replace_file(path, text, len);
    free(folder);
    free(text);
    return good;
}

bool capacity_is_outage(const struct sim_fault_options *fault) {
    static const char *const outages[] = {
        "service.refused", "service.blackHole", "service.restart", "service.readOnly",
        "service.error",   "service.denied",    "service.busy",    "service.reset",
        "sink.down",       "exporter.error",    "service.redirect", "service.gatewayError"};
    const struct sim_fault_row *row = sim_fault_row(fault->kind);
    const char *first = row->params[0].name;
    bool is_outage = false;
    for (size_t i = 0; i < sizeof outages / sizeof outages[0]; i++) {
        is_outage = is_outage || strcmp(row->name, outages[i]) == 0;
    }
    return is_outage &&
           (first == NULL || strcmp(first, "probability") != 0 || fault->params[0] == 1000000);
}

wg_time capacity_outage_of(const struct sim_scenario *scenario) {
    wg_time longest = 0, paused_at = -1;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        if (capacity_is_outage(fault) && fault->duration > longest) {
            longest = fault->duration;
        }
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        if (step->action == WG_ADMIN_RESUME_EXPORTING && paused_at >= 0) {
            longest = step->at - paused_at > longest ? step->at - paused_at : longest;
            paused_at = -1;
        } else if (paused_at < 0 && (step->action == WG_ADMIN_PAUSE_EXPORTING ||
                                     step->action == WG_ADMIN_SOFT_PAUSE_EXPORTING)) {
            paused_at = step->at;
        }
    }
    return longest;
}

static bool is_request_to(const struct sim_step_options *step, const char *gateway,
                          const char *broker) {
    return step->request != NULL &&
           (strstr(step->request, gateway) != NULL || strcasestr(step->request, broker) != NULL);
}

bool capacity_stays_paused(const struct sim_scenario *scenario) {
    wg_time paused_at = -1, resumed_at = -1;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        if (step->action == WG_ADMIN_RESUME_EXPORTING ||
            is_request_to(step, "/exporting/resume", "resumeExporting")) {
            resumed_at = step->at > resumed_at ? step->at : resumed_at;
        } else if (step->action == WG_ADMIN_PAUSE_EXPORTING ||
                   step->action == WG_ADMIN_SOFT_PAUSE_EXPORTING ||
                   step->action == SIM_STEP_PREPARE_UPGRADE ||
                   is_request_to(step, "/exporting/pause", "pauseExporting")) {
            paused_at = step->at > paused_at ? step->at : paused_at;
            resumed_at = step->follows && step->at == resumed_at ? -1 : resumed_at;
        }
    }
    return paused_at > resumed_at;
}

static bool sets_disk_size(const char *overrides) {
    bool found = false;
    for (text_view rest = text_of(overrides != NULL ? overrides : ""); rest.len > 0;) {
        text_view assignment = text_cut(&rest, '\t'), name = text_cut(&assignment, '=');
        struct wg_phrase key = sim_scenario_key_for(wg_phrase("%.*s", TEXT_ARG(name)).text, NULL);
        found |= strcmp(key.text, "cluster.disk.size") == 0;
    }
    return found;
}

/* Only the size of the volume affects the longest outage and nothing else. */
static bool is_about_volume(const struct sim_caveat *caveat) {
    bool matches = true;
    for (uint32_t i = 0; i < SIM_CAVEAT_FIGURES; i++) {
        matches &= (caveat->effects[i] != SIM_EFFECT_NONE) == (i == SIM_CAVEAT_OUTAGE);
    }
    return matches;
}

void capacity_drop_resolved_caveats(struct sim_scenario *scenario) {
    if (!sets_disk_size(scenario->overrides)) {
        return;
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < scenario->caveat_count; i++) {
        if (is_about_volume(&scenario->caveats[i])) {
            free(scenario->caveats[i].text);
        } else {
            scenario->caveats[kept++] = scenario->caveats[i];
        }
    }
    scenario->caveat_count = kept;
}
