/* What a clean-up removes as time passes. Reference runs take seconds, whereas the run may have
 * taken hours. A row may therefore be absent if a fault-free run stores it, and has removed it once
 * its clock shows the same time. Rows with other values are never excused. */
#include "sim/storage_checks/checks/checks.h"

#include "sim/base/calendar.h"
#include "sim/base/epoch.h"
#include "sim/storage_checks/experiments/profile.h"

#include <sys/param.h>

#define MARGIN_MS 5000     /* the exporter's own timestamps may be a little later in a reference */
#define PARTITION_MS 25000 /* that a plain reference run takes for each */
#define LONG_AFTER_MS (40 * SIM_DAY_MS)

/* A clean-up may be part of a flush, or have its own timer. */
static const enum sim_experiment schedules[] = {SIM_REFERENCE_AGED_BEFORE_END, SIM_REFERENCE_AGED};

static int64_t start_of(const struct sim_subject *subject) {
    return SIM_EPOCH_MS + subject->scenario->cluster.epoch_offset_ms;
}

/* The other clock of reference runs is a day ahead, unless there is a real server. */
static int64_t time_of(const struct sim_subject *subject, enum sim_horizon horizon) {
    const struct sim_cluster_options *cluster = &subject->scenario->cluster;
    int64_t longest_ms = horizon == SIM_END_OF_RUN  ? PARTITION_MS * (int64_t)cluster->partitions
                         : cluster->present_ms == 0 ? 28 * SIM_HOUR_MS
                                                    : 3 * SIM_HOUR_MS;
    return MAX(subject->latest_clock_ms + MARGIN_MS, start_of(subject) + longest_ms);
}

static const struct sim_reference *run_until(const struct sim_subject *subject,
                                             const struct sim_feed *feed,
                                             enum sim_experiment schedule, int64_t until_ms) {
    return sim_experiment(subject, schedule, (struct sim_trial){feed, .until_ms = until_ms});
}

static size_t size_of(const struct sim_reference *run) {
    return MAX(run->state.count, run->stored_count);
}

/* A failure, as with a table that has no partition for that date, leaves the question open. */
static json_t *learn_clean_up(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    struct sim_scenario scenario = *subject->scenario;
    struct sim_subject learner = *subject;
    (void)ctx;
    if (log->count > 0) {
        scenario.cluster.epoch_offset_ms = log->records[0]->record.timestamp_ms - SIM_EPOCH_MS;
    }
    learner.scenario = &scenario;
    const struct sim_reference *young = run_until(&learner, log, schedules[0], 0);
    const struct sim_reference *aged =
        run_until(&learner, log, schedules[0], start_of(&learner) + LONG_AFTER_MS);
    bool may_remove = young->problem[0] != '\0' || aged->problem[0] != '\0' ||
                      size_of(aged) < size_of(young);
    return sim_must(json_pack("{sb}", "removes", may_remove));
}

static bool may_clean_up(const struct sim_subject *subject, const struct sim_feed *feed,
                         enum sim_horizon horizon, size_t most_rows) {
    json_t *part =
        sim_profile_get(subject, (struct sim_profile_part){"clean-up", learn_clean_up, NULL});
    bool may = part != NULL ? json_is_true(json_object_get(part, "removes"))
                            : size_of(run_until(subject, feed, schedules[0],
                                                time_of(subject, horizon))) < most_rows;
    json_decref(part);
    return may;
}

bool sim_has_clean_up(const struct sim_study *study) {
    return study->subject->latest_clock_ms != 0 &&
           may_clean_up(study->subject, study->feed, SIM_END_OF_RUN, study->state.count);
}

bool sim_learn_ageing(const struct sim_subject *subject, const struct sim_feed *feed,
                      enum sim_horizon horizon, size_t most_rows, struct sim_ageing *ageing) {
    enum { SCHEDULES = sizeof schedules / sizeof schedules[0] };
    if (subject->latest_clock_ms == 0 ||
        (ageing->tried == 0 && !may_clean_up(subject, feed, horizon, most_rows))) {
        ageing->tried = SCHEDULES;
    }
    while (ageing->tried < SCHEDULES) {
        enum sim_experiment schedule = schedules[ageing->tried++];
        const struct sim_reference *aged =
            run_until(subject, feed, schedule, time_of(subject, horizon));
        const struct sim_reference *young =
            aged->problem[0] == '\0' ? run_until(subject, feed, schedule, 0) : aged;
        if (young->problem[0] == '\0' && size_of(aged) < size_of(young)) {
            ageing->pairs[ageing->count].young = young;
            ageing->pairs[ageing->count++].aged = aged;
            return true;
        }
    }
    return false;
}

struct sim_difference sim_compare_at(struct sim_study *study, enum sim_horizon horizon,
                                     const struct sim_rowset *expected,
                                     const struct sim_rowset *actual, enum sim_match match) {
    struct sim_ageing of_references = study->mask.ageing;
    struct sim_ageing *ageing = horizon == SIM_END_OF_RUN ? &study->ageing : &of_references;
    for (;;) {
        study->mask.ageing = *ageing;
        struct sim_difference found = sim_compare_data(study, expected, actual, match);
        bool continues = found.missing.count + found.extra.count > 0 &&
                         sim_learn_ageing(study->subject, study->feed, horizon,
                                          MAX(expected->count, actual->count), ageing);
        if (!continues) {
            study->mask.ageing = of_references;
            return found;
        }
        sim_difference_done(&found);
    }
}

const struct sim_rowset *sim_state_without_ageing(const struct sim_study *study, size_t most_rows) {
    struct sim_scenario scenario = *study->subject->scenario;
    struct sim_subject early = *study->subject;
    int64_t first_ms = start_of(&early);
    if (early.latest_clock_ms == 0 ||
        !may_clean_up(&early, study->feed, SIM_END_OF_RUN, most_rows)) {
        return NULL;
    }
    for (size_t i = 0; i < study->feed->count; i++) {
        first_ms = MIN(first_ms, study->feed->records[i]->record.timestamp_ms);
    }
    first_ms = MAX(first_ms, 1);
    scenario.cluster.epoch_offset_ms = first_ms - SIM_EPOCH_MS;
    early.scenario = &scenario;
    const struct sim_reference *run = run_until(&early, study->feed, SIM_REFERENCE_AGED, first_ms);
    return run->problem[0] == '\0' ? &run->state : NULL;
}

bool sim_has_aged_out(const struct sim_ageing *ageing, const struct sim_offered_record *record) {
    bool has = false;
    for (uint32_t i = 0; i < ageing->count; i++) {
        has |= sim_reference_holds(ageing->pairs[i].young, record) &&
               !sim_reference_holds(ageing->pairs[i].aged, record);
    }
    return has;
}
