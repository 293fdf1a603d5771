/* Feeds the sample log step by step, and reads the sink after each step (sample_run.h). */
#include "sim/storage_checks/experiments/sample_run.h"

#include "sim/sinks/database/database.h"

#include <stdlib.h>

struct progress {
    struct sim_sample_run *experiment;
    uint32_t order[SIM_SAMPLE_STEPS];
    char error[400]; /* in reading a database */
};

/* The other partition may need the deployments of the first step. */
static void choose_order(const struct sim_sample *sample, bool is_varied, uint32_t *order) {
    size_t count = 0;
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
            const struct sim_sample_step *step = &sample->steps[i];
            bool is_early = !is_varied || step->instance == 0 || step->partition != 1;
            if (is_early == (pass == 0)) {
                order[count++] = i;
            }
        }
    }
}

/* A command may fail while the exporter is at work, so that is no error. */
static void after_step(void *ctx, struct sim_run_names names, size_t index, bool is_settled) {
    struct progress *progress = ctx;
    struct sim_sample_run *experiment = progress->experiment;
    struct sim_database *database = experiment->subject->hosted->database;
    struct sim_db_reader reader = {
        .ctx = &experiment->seen, .row = sim_observation_add, .tables = experiment->tables};
    char why[sizeof progress->error];
    sim_observation_begin_step(&experiment->seen, progress->order[index], is_settled);
    if (progress->error[0] == '\0' &&
        !sim_sink_scan(experiment->subject, names, &reader, why, sizeof why)) {
        experiment->seen.settled &= ~experiment->seen.current;
        snprintf(progress->error, sizeof progress->error, "%s", database != NULL ? why : "");
    }
    if (index == 0 && experiment->is_varied && database != NULL) {
        sim_database_advance_sequences(database); /* by now, migrations have created them */
    }
}

bool sim_run_sample(struct sim_sample_run *experiment) {
    const struct sim_sample *sample = experiment->seen.sample;
    struct sim_offered_record *records = sim_must_zeros(sample->count * sizeof *records);
    struct sim_feed feed = {sim_must_zeros(sample->count * sizeof(void *)), 0};
    struct progress progress = {.experiment = experiment};
    size_t ends[SIM_SAMPLE_STEPS];
    choose_order(sample, experiment->is_varied, progress.order);
    for (size_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
        const struct sim_sample_step *step = &sample->steps[progress.order[i]];
        for (size_t k = step->first; k < step->end; k++) {
            records[k].record = sample->records[k].record;
            records[k].partition = step->partition;
            feed.records[feed.count++] = &records[k];
        }
        ends[i] = feed.count;
    }
    sim_observation_done(&experiment->seen);
    struct sim_feed_steps steps = {ends,
                                   SIM_SAMPLE_STEPS,
                                   after_step,
                                   &progress,
                                   .is_impatient = experiment->is_impatient,
                                   .start_ms = sample->clock_ms};
    experiment->outcome =
        *sim_experiment(experiment->subject,
                        experiment->is_varied ? SIM_REFERENCE_OTHER_CLOCK : SIM_REFERENCE_PLAIN,
                        (struct sim_trial){&feed, .steps = &steps});
    experiment->seen.list_limit = steps.list_limit;
    experiment->has_stalled = steps.has_stalled;
    experiment->accepted = steps.accepted;
    if (progress.error[0] != '\0') {
        experiment->outcome = (struct sim_reference){0};
        snprintf(experiment->outcome.problem, sizeof experiment->outcome.problem, "%s",
                 progress.error);
    }
    free(feed.records);
    free(records);
    return experiment->outcome.problem[0] == '\0';
}
