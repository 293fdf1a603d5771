/* See own_scenarios.h. */
#include "sim/kit/card/own_scenarios.h"

#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/run_notices.h"
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/card/bypass.h"
#include "sim/kit/target/counters.h"
#include "sim/kit/card/shards/shard.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/fingerprint.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/selection.h"
#include "waggle/base/hash.h"
#include "sim/kit/cases/case_names.h"

#include <inttypes.h>
#include <stdlib.h>

#define EXPECTED "passes this scenario"

static const char stale_finding[] = "no fault of this saved finding hit anything";

struct kit_own_scenario {
    char *name; /* of its case */
    struct sim_scenario *scenario;
    uint32_t exporter;  /* the index of the target in it */
    uint64_t checked;   /* runs */
    uint64_t first_run; /* numbers keep the files apart, also if their names are shortened */
    bool is_decided, has_asserted;
};

/* --- loading ---------------------------------------------------------------------------------- */

static const struct kit_own_scenario *find(const struct kit_own_scenarios *all, text_view name) {
    for (uint32_t i = 0; i < all->count; i++) {
        if (text_is(name, all->items[i].name)) {
            return &all->items[i];
        }
    }
    return NULL;
}

struct loading {
    const struct kit_target *target;
    struct kit_own_scenarios *all;
};

static bool load_file(void *ctx, const char *path) {
    const struct loading *loading = ctx;
    struct kit_own_scenarios *all = loading->all;
    struct kit_own_scenario own = {0};
    own.scenario = kit_target_load_into(loading->target, path, &own.exporter);
    if (own.scenario == NULL) {
        return false;
    }
    own.name = cli_text("scenario-%s", own.scenario->name);
    const struct kit_own_scenario *twin = find(all, text_of(own.name));
    bool is_new = twin == NULL;
    if (!is_new) {
        cli_usage_error("two scenarios are named %s: %s and %s", own.scenario->name,
                        twin->scenario->path, path);
    }
    all->items = sim_must_realloc(all->items, (all->count + 1) * sizeof own);
    all->items[all->count++] = own;
    all->fingerprint = wg_hash_mix(all->fingerprint, cli_fingerprint_file(path));
    for (uint32_t i = 0; i < own.scenario->base_files.count; i++) {
        all->fingerprint =
            wg_hash_mix(all->fingerprint, cli_fingerprint_file(own.scenario->base_files.items[i]));
    }
    return is_new && cli_start_private_servers(own.scenario);
}

/* The options may also serve the whole card, so its cases are allowed too. */
static bool are_cases(const struct kit_own_scenarios *all, const char *list) {
    bool good = true;
    for (const char *at = list; good && at != NULL && *at != '\0'; at += strspn(at, ", ")) {
        char *name = sim_must(strndup(at, strcspn(at, ", ")));
        good = find(all, text_of(name)) != NULL || kit_are_cases(name);
        at += strlen(name);
        free(name);
    }
    for (uint32_t i = 0; !good && i < all->count; i++) {
        fprintf(stderr, "  %-21s " EXPECTED "\n", all->items[i].name);
    }
    return good;
}

bool kit_own_scenarios_load(const struct kit_command *command, struct kit_own_scenarios *ret) {
    *ret = (struct kit_own_scenarios){0};
    for (const char **path = command->scenarios; *path != NULL; path++) {
        uint32_t before = ret->count;
        if (!cli_each_scenario_file(*path, load_file, &(struct loading){&command->target, ret})) {
            return false;
        }
        if (ret->count == before) {
            cli_usage_error("--scenario: %s has no .yaml file", *path);
            return false;
        }
    }
    return are_cases(ret, command->only) && are_cases(ret, command->skip);
}

static bool load_if_scenario(struct loading loading, const char *path) {
    return !kit_is_scenario_file(path) || load_file(&loading, path);
}

bool kit_saved_scenarios_load(const struct kit_target *target, const char *path,
                              struct kit_own_scenarios *ret) {
    *ret = (struct kit_own_scenarios){0};
    struct sim_listing files = sim_list_folder(path, SIM_BY_BYTES);
    bool good = files.names != NULL || load_if_scenario((struct loading){target, ret}, path);
    for (size_t i = 0; files.names != NULL && i < files.count && good; i++) {
        char *file = cli_text("%s/%s", path, files.names[i]);
        good = files.names[i][0] == '.' || load_if_scenario((struct loading){target, ret}, file);
        free(file);
    }
    free(files.names);
    return good;
}

void kit_own_scenarios_done(struct kit_own_scenarios *scenarios) {
    for (uint32_t i = 0; i < scenarios->count; i++) {
        sim_scenario_free(scenarios->items[i].scenario);
        free(scenarios->items[i].name);
    }
    free(scenarios->items);
}

/* --- running ---------------------------------------------------------------------------------- */

/* The runs with a finding's seed, or else the first one. */
static uint32_t replays_of(const struct sim_scenario *scenario) {
    return scenario->finding_seed != 0 && scenario->finding_replays > 1 ? scenario->finding_replays
                                                                        : 1;
}

static bool make_job(struct kit_command *command, const struct kit_own_scenario *own,
                     uint64_t index, struct cli_job *ret_job) {
    const struct sim_scenario *scenario = own->scenario;
    char *name = cli_text("%.64s-%" PRIu64, own->name, own->first_run + index);
    bool is_made = kit_command_job_of_copy(command, *scenario, name, true, ret_job);
    bool is_finding = index < replays_of(scenario) && scenario->finding_seed != 0;
    ret_job->seed = is_finding ? scenario->finding_seed : command->seed + index;
    ret_job->is_fresh = is_finding || scenario->checks_leaks != 0;
    free(name);
    return is_made;
}

uint32_t kit_own_scenario_replays(const struct kit_own_scenarios *scenarios, uint32_t index) {
    return replays_of(scenarios->items[index].scenario);
}

bool kit_own_scenario_job(struct kit_command *command, const struct kit_own_scenarios *scenarios,
                          uint32_t index, uint32_t replay, struct cli_job *ret_job) {
    return make_job(command, &scenarios->items[index], replay, ret_job);
}

static bool make_run(struct kit_test *test, const struct kit_trials *trials,
                     struct kit_trial *trial) {
    return make_job(test->command, trials->ctx, trial->index, &trial->job);
}

static bool has_only_idle_faults(const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        if (run->actions[i].kind == WG_ACTION_FAULT && run->actions[i].acted) {
            return false;
        }
    }
    return wg_action_find(run, WG_ACTION_FAULT) != NULL;
}

/* A finding that was not shrunk has faults that it does not need, and those may miss. */
const char *kit_what_scenario_missed(const struct cli_job *job) {
    const struct wg_result_violation *other = wg_failure_cause(&job->result);
    bool is_finding = job->scenario->finding_seed != 0;
    if (is_finding && has_only_idle_faults(&job->result)) {
        return stale_finding;
    }
    bool may_miss = is_finding && wg_violates(other, INVARIANT_FAULT_TARGET);
    return other != NULL && !may_miss ? other->message : NULL;
}

static void decide_run(const struct kit_test *test, const struct kit_own_scenario *own,
                       struct kit_case_result *result) {
    static const struct kit_case row = {.requirement = KIT_REQUIRES_STORED};
    struct kit_target target = test->command->target;
    target.exporter = &own->scenario->exporters[own->exporter];
    kit_result_decide(result, &row, &target);
    kit_result_bypassed_case(test, result);
    const char *missed = kit_what_scenario_missed(&result->job);
    result->is_stale_finding = result->verdict == WG_PASSED && missed == stale_finding;
    if (result->verdict == WG_PASSED && missed != NULL) {
        kit_result_not_tested(result, missed, NULL);
    }
}

static bool take_run(struct kit_test *test, const struct kit_trials *trials,
                     struct kit_trial *trial) {
    struct kit_own_scenario *own = trials->ctx;
    struct kit_case_result *result = trials->result;
    kit_result_keep(result, &trial->job);
    own->is_decided = kit_outcome_of(&result->job) != KIT_NOTHING_SEEN;
    decide_run(test, own, result);
    if (result->verdict == WG_PASSED) {
        own->checked++;
        own->has_asserted |= kit_excuse(&result->job.result, SIM_UNCHECKED_ASSERTION) == NULL;
        kit_result_not_tested(result, "not run to its end", NULL);
    }
    return !own->is_decided;
}

static void end_runs(struct kit_test *test, const struct kit_trials *trials) {
    const struct kit_own_scenario *own = trials->ctx;
    (void)test;
    wg_notices_weigh_idle_faults(&trials->result->notices, (uint32_t)trials->count);
    if (!own->is_decided && own->checked > 0) {
        kit_result_passed(trials->result,
                          cli_text("%" PRIu64 " of %" PRIu64 " seeds checked%s", own->checked,
                                   trials->count, own->has_asserted ? "" : ", without assertions"));
    }
}

void kit_own_scenarios_run(struct kit_test *test, const struct kit_own_scenarios *scenarios) {
    struct kit_trials *list = sim_must_zeros(scenarios->count * sizeof *list);
    uint32_t count = 0;
    uint64_t runs = 0; /* of all shards */
    for (uint32_t i = 0; i < scenarios->count; i++) {
        struct kit_own_scenario *own = &scenarios->items[i];
        uint32_t seeds =
            test->command->is_exhaustive ? own->scenario->seeds_ci : own->scenario->seeds_demo;
        if (!kit_test_wants(test, own->name)) {
            continue;
        }
        seeds += replays_of(own->scenario) - 1;
        own->first_run = runs + 1;
        runs += seeds;
        if (kit_shard_has(test->command, i)) {
            list[count] = (struct kit_trials){.result = kit_test_add(test, own->name, EXPECTED),
                                              .count = seeds,
                                              .make = make_run,
                                              .take = take_run,
                                              .end = end_runs,
                                              .ctx = own};
            list[count].result->runs_own_scenario = own->scenario->finding_seed == 0;
            list[count++].result->place = i + 1;
            test->progress.total += seeds;
        }
    }
    kit_run_trials(test, list, count);
    free(list);
}
