/* Puts the parts of a drawn scenario together. */
#include "sim/sweep/swarm/swarm.h"

#include "sim/base/version.h"
#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/swarm/bpmn.h"
#include "sim/sweep/swarm/plots.h"

#include <stdlib.h>

#define MAX_WORK 10000000u
#define PARTITIONS_PER_MAX_WORK 16U

static void draw_outline(struct swarm_draw *d) {
    uint32_t focus = swarm_below(&d->w, SWARM_FOCUS_COUNT + 1);
    d->focus = focus < SWARM_FOCUS_COUNT ? (enum swarm_focus)focus : SWARM_ANYTHING;
    d->faults_end = swarm_number(&d->w, "30|45|60|60|90|90|120|180");
    d->end = d->faults_end + (swarm_chance(&d->w, 20) ? swarm_number(&d->w, "60|120|300") : 0);
    swarm_draw_plot(d);
    swarm_put(&d->w, "duration", "%us", d->end);
    if (d->given == NULL || d->given->max_work == 0) {
        /* The load that verifies the run goes to each partition. */
        uint32_t shares = 1 + d->needs.partitions / PARTITIONS_PER_MAX_WORK;
        swarm_put(&d->w, "maxWork", "%u", MAX_WORK * shares);
    }
    swarm_put(&d->w, "heal", "coreFirst");
    swarm_pick(&d->w, "verify", "sparse|brief");
    bool needs_variety = d->focus == SWARM_MESSAGES || d->focus == SWARM_SERVICES;
    d->draws_bpmn = d->given == NULL &&
                    swarm_favour(d, SWARM_ANYTHING, 60, needs_variety ? 50 : 18);
    d->has_delay_points = swarm_chance(&d->w, 35) && !d->needs.has_no_nemesis;
}

static void draw_contents(struct swarm_draw *d) {
    if (d->given != NULL) {
        swarm_keep_given(d);
    } else {
        swarm_draw_processes(d);
        swarm_draw_exporters(d);
    }
}

static bool write_bpmn(const struct swarm_draw *d) {
    bool good = d->given == NULL || cli_write_bpmn(d->folder, d->given);
    if (good && d->draws_bpmn) {
        char *path = cli_text("%s/" SWARM_BPMN_FILE, d->folder);
        good = sim_own_replace(path, d->bpmn.ptr, d->bpmn.len);
        free(path);
    }
    return good;
}

char *swarm_scenario(const struct swarm_source *source, uint64_t seed, const char *folder) {
    static void (*const parts[])(struct swarm_draw *) = {
        draw_outline,        swarm_draw_cluster, draw_contents,
        swarm_draw_workload, swarm_draw_steps,   swarm_draw_faults};
    struct swarm_draw *d = sim_must_zeros(sizeof *d);
    d->given = source->given;
    d->folder = folder;
    d->has_version = d->given != NULL ? d->given->cluster.has_version : source->has_version;
    if (d->has_version) {
        d->version = d->given != NULL ? d->given->cluster.version : source->version;
    }
    /* The run uses `seed` itself, and its choices must be independent of these. */
    struct sim_choices *choices = sim_choices_new(sim_scenario_seed("drawn", seed));
    swarm_put(&d->w, "apiVersion", SIM_SCENARIO_API);
    swarm_put(&d->w, SIM_WRITTEN_FOR, "%s", CLI_VERSION);
    swarm_put(&d->w, "name", "\"%s\"", source->name);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        sim_stream_init(&d->w.stream, choices, SIM_CONCERN_WORKLOAD, i);
        parts[i](d);
    }
    sim_choices_free(choices);
    char *text = text_terminate(&d->w.out);
    if (folder != NULL && !write_bpmn(d)) {
        free(text);
        text = NULL;
    }
    free(d->bpmn.ptr);
    free(d);
    return text;
}
