/* The table of experiments, their budgets and the cache of their results (experiment.h). */
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/row_store.h"
#include "sim/world/spec/storage.h"
#include "waggle/base/hash.h"

enum { RESULTS_KEPT = 32, ROW_BYTES_KEPT = 32 << 20, ANY = 0 };

static const struct experiment {
    const char *name;
    uint32_t delivery;
    uint32_t budget; /* for each run; ANY if the checks need only a fixed number */
} experiments[SIM_EXPERIMENT_COUNT] = {
    /* The same log. Only the cells that mask.c accepts may differ from the plain run. */
    [SIM_REFERENCE_PLAIN] = {"no change", 0, ANY},
    [SIM_REFERENCE_OTHER_CLOCK] = {"another clock", SIM_OTHER_CLOCK, ANY},
    [SIM_REFERENCE_SINGLE_RECORDS] = {"batches of one record", SIM_SINGLE_RECORDS, ANY},
    [SIM_REFERENCE_REVERSED] = {"the partitions in reverse order", SIM_REVERSED, ANY},
    [SIM_REFERENCE_VARIED] = {"other timing", SIM_OTHER_CLOCK | SIM_PAUSES | SIM_REVERSED, ANY},
    [SIM_REFERENCE_TWICE] = {"a second delivery", SIM_RESTART | SIM_AGAIN, ANY},
    [SIM_REFERENCE_TWICE_LATER] = {"a later delivery", SIM_RESTART | SIM_AGAIN | SIM_LATER, ANY},
    [SIM_REFERENCE_REOPENED] = {"a second start", SIM_RESTART, ANY},
    /* The same log, and then a later clock. It shows what a clean-up removes (checks/ageing.c). */
    [SIM_REFERENCE_AGED] = {"a wait after the log", SIM_AGED, ANY},
    [SIM_REFERENCE_AGED_BEFORE_END] = {"a wait before its end", SIM_AGED | SIM_LATE_END, ANY},
    /* What changes without records may be housekeeping. */
    [SIM_REFERENCE_IDLE] = {"a long time without records", SIM_IDLE, ANY},
    /* It decides nothing, but shows when rows change (row_history.c, clean_ups.c). */
    [SIM_REFERENCE_PACED] = {"a given time for each step", SIM_PACED, ANY},
    /* Other positions or times. The exporter must not store more than in the plain run. */
    [SIM_REFERENCE_RISING_TIMES] = {"rising timestamps", SIM_RISING_TIMES, ANY},
    [SIM_REFERENCE_SHIFTED] = {"higher positions", SIM_SHIFTED, ANY},
    [SIM_REFERENCE_DISJOINT] = {"disjoint positions", SIM_SHIFTED | SIM_APART, ANY},
    [SIM_REFERENCE_OLD_CLOCK] = {"an old clock", SIM_OLD_CLOCK, ANY},
    /* A part of the log shows which rows those records cause. */
    [SIM_WITH_PREFIX_AT_ACK] = {"the records up to an acknowledgement", 0, 8},
    [SIM_WITH_PREFIX] = {"the first records", 0, ANY},
    [SIM_WITH_PART] = {"a part of the log", 0, ANY},
    [SIM_WITH_STORED_RECORDS] = {"only the stored records", 0, ANY},
    [SIM_WITH_TWIN_ALONE] = {"only the records of a stored entity", 0, 4},
    [SIM_WITH_CHILD_ALONE] = {"only the instance of a row with a foreign key", 0, 4},
    [SIM_WITHOUT_NAMESAKES] = {"fewer entities of one name", 0, 9},
    [SIM_WITHOUT_EMPTY_EVENTS] = {"only the events that have a value", 0, 4},
    /* Interventions. A wrong prediction fails if it becomes right (checks/interventions.h). */
    [SIM_WITH_ORDINARY_VALUE] = {"an ordinary value in one field", 0, 4},
    [SIM_WITH_ORDINARY_ENTITY] = {"ordinary values in one entity", 0, 4},
    [SIM_WITH_ORDINARY_TEXTS] = {"ordinary texts in all generated records", 0, ANY},
    [SIM_WITH_VALUES_OF_TWIN] = {"the values of a stored instance", 0, 4},
    [SIM_WITH_OTHER_ENDING] = {"another ending", 0, 4},
    [SIM_WITH_ONE_INSTANCE] = {"only one instance", 0, 6},
    [SIM_WITH_PROBED_NUMBER] = {"another number in one field", 0, 4},
};

/* The one that was used last comes first. */
static struct result {
    struct result *next;
    uint64_t key; /* 0 = not to be used again */
    struct sim_reference reference;
} *results;

uint64_t sim_trial_hash(const struct sim_trial *trial) {
    uint64_t hash =
        wg_hash_mix(sim_feed_hash(trial->feed), 2 * trial->delivery + (trial->steps != NULL));
    return trial->until_ms == 0 ? hash : wg_hash_mix(hash, (uint64_t)trial->until_ms);
}

static uint64_t key_of(const struct sim_subject *subject, const struct sim_trial *trial) {
    uint64_t hash = wg_hash_mix(sim_trial_hash(trial), subject->scenario->cluster.partitions);
    hash = wg_hash_mix(hash, 2 * (uint64_t)subject->sink.source + subject->needs_listings);
    hash = wg_hash_mix(hash, subject->needs_new_processes);
    hash = wg_hash_mix(hash, subject->indices.has_no_archive);
    if (subject->indices.others.len > 0) {
        hash = wg_hash_bytes(subject->indices.others.ptr, subject->indices.others.len, hash);
    }
    return wg_hash_mix(hash, sim_storage_hash(subject->options)) | 1;
}

static struct result *take_cached(uint64_t key) {
    for (struct result **link = &results; key != 0 && *link != NULL; link = &(*link)->next) {
        struct result *each = *link;
        if (each->key == key) {
            *link = each->next;
            return each;
        }
    }
    return NULL;
}

/* Cached results count too, or a verdict would depend on earlier runs. */
static bool is_over_budget(const struct sim_subject *subject, enum sim_experiment experiment) {
    const struct experiment *row = &experiments[experiment];
    uint32_t spent = subject->spent->of[experiment]++;
    if (row->budget != ANY && spent == row->budget) {
        sim_note(subject, SIM_FOUND_BUDGET_SPENT,
                 "some suspicious rows were not examined, because a run gets only %u "
                 "experiments with %s", row->budget, row->name);
    }
    return row->budget != ANY && spent >= row->budget;
}

const struct sim_reference *sim_experiment(const struct sim_subject *subject,
                                           enum sim_experiment experiment, struct sim_trial trial) {
    static const struct sim_reference not_run = {.problem = "over budget", .is_over_budget = true};
    if (is_over_budget(subject, experiment)) {
        return &not_run;
    }
    trial.delivery |= experiments[experiment].delivery;
    uint64_t key = trial.steps == NULL && trial.stream == NULL ? key_of(subject, &trial) : 0;
    struct result *result = take_cached(key);
    subject->spent->reference_runs += key != 0;
    if (result == NULL) {
        result = sim_must_zeros(sizeof *result);
        subject->lab->run(subject, &trial, &result->reference);
        sim_record_result(experiments[experiment].name, &trial, &result->reference);
        result->reference.delivery = trial.delivery;
        result->key = result->reference.problem[0] == '\0' ? key : 0;
    }
    result->next = results;
    results = result;
    return &result->reference;
}

static void keep_latest_results(size_t room) {
    for (struct result **link = &results, *each; (each = *link) != NULL;) {
        if (each->key != 0 && room > 0) {
            room--;
            link = &each->next;
        } else {
            *link = each->next;
            sim_rows_free(&each->reference.state);
            free(each->reference.stored);
            free(each);
        }
    }
}

void sim_experiments_end_run(void) {
    size_t room = sim_is_recording() ? 0 : RESULTS_KEPT;
    keep_latest_results(room);
    while (room > 0 && sim_row_store_bytes() > ROW_BYTES_KEPT) {
        keep_latest_results(--room);
    }
}
