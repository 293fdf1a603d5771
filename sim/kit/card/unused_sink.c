/* See unused_sink.h. */
#include "sim/kit/card/unused_sink.h"

#include "reports/findings/traits.h"
#include "sim/base/text.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/kit/target/advice.h"
#include "sim/world/spec/storage.h"

#include <stdlib.h>

/* Together with the sample log, they have every kind of record. */
static const char *const loads[] = {"steady", "every-element", "rejections", "every-type"};

const struct kit_case *kit_plain_load(size_t index) {
    return index < KIT_COUNT(loads) ? kit_case_named(loads[index]) : NULL;
}

static bool reads_run_files(const char *command) {
    return command != NULL && sim_names_file_in_run(command);
}

/* Any other sink is one that the user has chosen. */
static bool was_given_sink(const struct sim_exporter_options *exporter) {
    return exporter->isolated != 0 &&
           (exporter->database != NULL || exporter->sink.has_proxy || exporter->service != 0 ||
            reads_run_files(exporter->contents) || reads_run_files(exporter->state) ||
            reads_run_files(exporter->rows));
}

bool kit_has_stored(const struct kit_target *target, const struct wg_run_result *run) {
    return kit_totals_of(run, target).listed > 0 ||
           kit_counter(run, "sink.statesCompared") > kit_counter(run, "sink.emptyStates");
}

/* An exporter that is not traced, or that bypasses the proxy, shows its use only by storing. */
bool kit_sink_may_be_unused(const struct kit_target *target, const struct wg_run_result *steady) {
    return was_given_sink(target->exporter) && !sim_sink_was_used(target->exporter->id) &&
           (steady == NULL || !kit_has_stored(target, steady));
}

struct attempts {
    bool is_unused;
    bool has_ignored_records; /* it has got some, and has finished with them */
    bool has_broken_down;     /* so a further load would show nothing new */
};

/* As opposed to a run at whose end records are missing. */
static bool has_broken_down(const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    if (violation == NULL) {
        return kit_outcome_of(job) != KIT_NOTHING_SEEN;
    }
    return !wg_has_trait(violation, TRAIT_IN_SINK) ||
           wg_has_reason(violation, REASON_FAILS_WITHOUT_FAULTS);
}

static void take(const struct kit_target *target, const struct cli_job *job, struct attempts *all) {
    all->is_unused = kit_sink_may_be_unused(target, &job->result);
    all->has_broken_down = has_broken_down(job);
    all->has_ignored_records |=
        !all->has_broken_down && kit_totals_of(&job->result, target).delivered > 0;
}

static void try_load(struct kit_command *command, const struct kit_case *load,
                     struct attempts *all) {
    struct cli_job job = {0};
    struct kit_plan plan = kit_case_plan(load, &command->target);
    plan.seed = command->seed;
    if (kit_command_job(command, &plan, "sink-check", true, &job)) {
        struct cli_sweep sweep = {.jobs = &job, .job_count = 1};
        sweep.worker.reuses_programs = command->reuses_programs;
        kit_command_run(command, &sweep);
        take(&command->target, &job, all);
    }
    kit_command_job_done(&job, false);
    kit_plan_done(&plan);
}

/* Returns whether it has used any. */
static bool add_places(struct text *text, const char *id, enum sim_other_place kind,
                       const char *verb) {
    char *places = sim_sink_other_places(id, kind);
    bool has_any = places != NULL;
    if (has_any) {
        text_format(text, " It %s %s.", verb, places);
    }
    free(places);
    return has_any;
}

/* NULL if a filter or a failure explains the silence, and it has used nothing like a sink. */
static char *describe(const struct kit_target *target, const struct attempts *all) {
    const char *id = target->exporter->id;
    struct text text = {0};
    text_add(&text, "the exporter never used the sink that Waggle gave it, so Waggle stopped.");
    bool has_other_sink = add_places(&text, id, SIM_PLACE_SERVER, "connected to");
    has_other_sink |= add_places(&text, id, SIM_PLACE_DATABASE, "wrote to");
    if (!has_other_sink && (!all->has_ignored_records || target->exporter->selects_by.count > 0)) {
        text_free(&text);
        return NULL;
    }
    if (!has_other_sink) {
        add_places(&text, id, SIM_PLACE_FILE, "wrote to");
    }
    text_add(&text, " Check the names of its arguments");
    text_add(&text, has_other_sink ? "" : ", or give it records that it stores with --workload");
    sim_secrets_mask_text(target->source->secrets, text_terminate(&text));
    return text.ptr;
}

char *kit_find_unused_sink(struct kit_test *test, const struct cli_job *steady) {
    const struct kit_target *target = &test->command->target;
    struct attempts all = {.is_unused = kit_sink_may_be_unused(target, NULL)};
    if (steady != NULL) {
        take(target, steady, &all);
    }
    for (size_t i = steady != NULL; i < KIT_COUNT(loads); i++) {
        const struct kit_case *load = kit_plain_load(i);
        if (all.is_unused && !all.has_broken_down && !kit_test_is_over(test) &&
            kit_case_fit(load, target).kind == KIT_FITS) {
            try_load(test->command, load, &all);
        }
    }
    return all.is_unused && test->command->stopped == 0 ? describe(target, &all) : NULL;
}
