/* See cause.h, and "Findings" in docs/reference/plugin.md. */
#include "sim/kit/findings/cause.h"

#include "reports/findings/evidence.h"
#include "reports/findings/traits.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/sequence.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/kit/findings/candidates.h"
#include "sim/kit/findings/needs.h"
#include "sim/kit/cases/first_pass.h"
#include "sim/os/files.h"
#include "sim/os/work.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/faults/fault.h"
#include "sim/sweep/fingerprint.h"
#include "sim/sweep/run_dir.h"
#include "waggle/base/hash.h"
#include "sim/kit/findings/steps.h"

#include <ctype.h>
#include <stdlib.h>
#include <sys/param.h>

enum { RUNS_FOR_CASE = 48, RUNS_FOR_CARD = 240, RUNS_FOR_FAULT = 3, LONGEST_LOG = 10000 };
enum { FEWEST_USEFUL_RUNS = 3, RUNS_FOR_SEARCH = 1000, RUNS_FOR_ISOLATED_SEARCH = 150 };
enum { RUNS_FOR_LATER_QUICK_CASE = 12 };

/* --- grouping --------------------------------------------------------------------------------- */

static bool is_equal(const char *one, const char *other) {
    return one == NULL || other == NULL ? one == other : strcmp(one, other) == 0;
}

static bool hits_broker(const struct sim_scenario *scenario) {
    bool hits = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const char *name = sim_fault_row(scenario->faults[i].kind)->name;
        hits |= strstr(name, "broker.") == name || strstr(name, "cluster.") == name;
    }
    return hits;
}

/* Only varied args count, because the usual ones may name another server in each shard. */
static struct kit_inputs inputs_of(const struct kit_command *command,
                                   const struct sim_scenario *scenario) {
    char *needs = kit_needs_of(scenario, false);
    const char *args = scenario->exporters->args_json;
    bool is_usual = args == NULL || is_equal(args, command->target.exporter->args_json);
    uint64_t hash = wg_hash_mix(cli_fingerprint_text(NULL, needs),
                                cli_fingerprint_text(scenario->secrets, is_usual ? "" : args));
    free(needs);
    return (struct kit_inputs){hash, scenario->fault_count > 0, hits_broker(scenario),
                               kit_has_history(scenario), false};
}

/* A hash of the last error that the exporter has logged, without its numbers; 0 = none. */
static uint64_t error_of(const struct wg_run_result *run) {
    uint64_t hash = 0;
    for (uint32_t i = run->log_count; i-- > 0 && hash == 0;) {
        const char *text = strcmp(run->logs[i].level, "error") == 0 ? run->logs[i].text : "";
        for (; *text != '\0'; text++) {
            hash = isdigit((unsigned char)*text) ? hash : wg_hash_mix(hash, (unsigned char)*text);
        }
    }
    return hash;
}

/* Then it does not matter which fault made the broker deliver the records again. Built-in
 * exporters have no evidence that would say so. */
static bool fails_on_redelivery(const struct kit_case_result *result) {
    const struct wg_result_violation *violation = kit_result_violation(result);
    return result->job.result.duplicates > 0 && result->job.result.hit_count == 0 &&
           wg_has_trait(violation, TRAIT_REWRITTEN);
}

static bool agree(const char *one, const char *other) {
    return one == NULL || other == NULL || strcmp(one, other) == 0;
}

/* A place is known with its function only in a new process. */
static bool have_same_place(const char *one, const char *other) {
    return one == NULL || other == NULL ||
           text_equal((text_view){one, strcspn(one, ",")}, (text_view){other, strcspn(other, ",")});
}

/* These kinds describe the bug, whichever input has provoked it. */
static bool stall_names_cause(const struct wg_evidence *evidence) {
    return evidence->signature != NULL || evidence->stall == WG_STALL_NO_TASK ||
           evidence->stall == WG_STALL_IGNORES_RECORDS || evidence->stall == WG_STALL_PARTIAL_ACK;
}

/* A timer and `export` may report one exception in different words. */
static bool is_same_exception(const struct wg_evidence *one, const struct wg_evidence *other) {
    return one->place != NULL && other->place != NULL && one->error != NULL &&
           other->error != NULL &&
           is_equal(wg_error_signature(one->error).text, wg_error_signature(other->error).text);
}

/* Timing decides whether the records that it leaves unacknowledged precede its last write. */
static bool is_variant_of(const struct wg_evidence *partial, const struct wg_evidence *other) {
    return partial->stall == WG_STALL_PARTIAL_ACK &&
           (other->stall == WG_STALL_IGNORES_RECORDS || other->stall == WG_STALL_NO_TASK ||
            other->stall == WG_STALL_IDLE);
}

/* A reference run may have an error without a kind of stall. */
static bool is_same_stall(const struct wg_evidence *one, const struct wg_evidence *other) {
    if (one->signature == NULL || other->signature == NULL) {
        return one->stall == other->stall || is_variant_of(one, other) || is_variant_of(other, one);
    }
    bool is_same_error = is_equal(one->signature, other->signature);
    if (one->response != NULL || other->response != NULL) {
        return is_same_error && agree(one->request, other->request);
    }
    return (is_same_error || is_same_exception(one, other)) &&
           have_same_place(one->place, other->place);
}

/* Whether a defect that needs no fault accounts for this damage too. */
static bool explains_damage(const struct kit_case_result *earlier,
                            const struct kit_case_result *result, struct kit_inputs inputs) {
    const struct wg_result_violation *known = kit_result_violation(earlier);
    const struct wg_result_violation *damage = kit_result_violation(result);
    if (wg_has_reason(known, REASON_PARTITIONS_COLLIDE)) {
        return inputs.needs_partitions && agree(known->table, damage->table) &&
               (wg_has_trait(damage, TRAIT_MISSING_DATA) ||
                wg_has_reason(damage, REASON_PARTITION_ORDER));
    }
    const char *letters = kit_result_evidence(earlier)->set_aside_in;
    if (letters != NULL && is_equal(letters, damage->table)) {
        return true; /* ordinary records have gone there, so it is taken for an archive */
    }
    if (earlier->cause.inputs.has_faults || known->table == NULL ||
        !is_equal(known->table, damage->table)) {
        return false;
    }
    return (known->column != NULL && is_equal(known->column, damage->column)) ||
           (wg_has_reason(known, REASON_INCOMPLETE) &&
            wg_has_reason(damage, REASON_ACKED_ENTITY_LOST));
}

/* The fault that has provoked it does not matter, nor the checker that has noticed it. Without a
 * fault, another table usually means another statement. */
static bool has_same_fate(const struct kit_case_result *result,
                          const struct kit_case_result *earlier) {
    const struct wg_evidence *seen = kit_result_evidence(result),
                             *before = kit_result_evidence(earlier);
    const struct kit_steps *own = &result->cause.steps, *other = &earlier->cause.steps;
    const struct wg_result_violation *damage = kit_result_violation(result);
    const struct wg_result_violation *known = kit_result_violation(earlier);
    if (seen->fate != before->fate) {
        return false;
    }
    if (seen->fate == WG_FATE_UNKNOWN) { /* then the same cells must be wrong */
        return seen->began_at_ns != 0 && before->began_at_ns != 0 && damage->column != NULL &&
               is_equal(damage->column, known->column) && wg_violations_alike(damage, known);
    }
    if (seen->fate == WG_FATE_NOT_REPEATED) {
        return own->handler == NULL || other->handler == NULL ||
               kit_steps_share_handler(own, other);
    }
    return seen->began_at_ns != 0 || agree(damage->table, known->table);
}

/* Whether the later run has everything that the earlier failure needs, which is no fault. */
static bool provokes_too(const struct kit_case_result *result,
                         const struct kit_case_result *earlier) {
    const struct sim_scenario *scenario = result->job.scenario;
    if (earlier->name == kit_case_at(0)->name) {
        return true;
    }
    bool has_all = earlier->cause.is_minimal && !earlier->cause.inputs.has_faults &&
                   scenario != NULL && result->cause.inputs.has_faults;
    for (text_view rest = text_of(has_all ? earlier->cause.needs : ""); rest.len > 0;) {
        text_view input = text_cut(&rest, ';');
        struct wg_phrase item = wg_phrase("%.*s", TEXT_ARG(input));
        const char *words = item.text + strspn(item.text, " ");
        has_all &= is_equal(words, KIT_NEEDS_NO_FAULT) || strstr(result->cause.needs, words) ||
                   (strstr(words, "record") != NULL && scenario->stand_in_count > 0);
    }
    return has_all;
}

/* Faults change which checker notices a stall or a loss first, and for which reason. */
static bool is_same_harm(const struct wg_result_violation *one,
                         const struct wg_result_violation *other) {
    return (wg_is_stall(one) && wg_is_stall(other)) || wg_violations_alike(one, other) ||
           (wg_is_plain_damage(one) && wg_is_plain_damage(other) &&
            agree(one->table, other->table));
}

static bool has_same_cause(const struct kit_case_result *result, struct kit_inputs inputs,
                           const struct kit_case_result *earlier) {
    const struct kit_steps *own = &result->cause.steps, *other = &earlier->cause.steps;
    const struct wg_evidence *seen = kit_result_evidence(result),
                             *before = kit_result_evidence(earlier);
    if (stall_names_cause(seen) && stall_names_cause(before)) {
        return is_same_stall(seen, before);
    }
    if (explains_damage(earlier, result, inputs) || has_same_fate(result, earlier)) {
        return true;
    }
    if (!inputs.has_history && provokes_too(result, earlier) &&
        is_same_harm(kit_result_violation(result), kit_result_violation(earlier))) {
        return true;
    }
    if (!wg_same_symptom(&result->job.result, &earlier->job.result) || inputs.has_history) {
        return false;
    }
    if (wg_has_trait(kit_result_violation(result), TRAIT_NAMES_CAUSE) ||
        kit_mixes_any(result->name, earlier->name)) {
        return true;
    }
    if (fails_on_redelivery(result) && fails_on_redelivery(earlier)) {
        return true;
    }
    struct kit_inputs known = earlier->cause.inputs;
    uint64_t error = error_of(&result->job.result), known_error = error_of(&earlier->job.result);
    if (!inputs.has_faults && !known.has_faults && (error | known_error) != 0) {
        return error == known_error;
    }
    if (inputs.has_faults && known.has_faults && own->handler != NULL && other->handler != NULL) {
        return kit_steps_share_handler(own, other) && inputs.hits_broker == known.hits_broker;
    }
    return inputs.hash == known.hash;
}

bool kit_join_group(const struct kit_card *card, struct kit_case_result *result,
                    struct kit_inputs inputs) {
    for (const struct kit_case_result *each = card->results; each < result; each++) {
        if (each->verdict == WG_FAILED && has_same_cause(result, inputs, each)) {
            result->cause.first = each->cause.first != NULL ? each->cause.first : each;
            return true;
        }
    }
    return false;
}

/* --- shrinking -------------------------------------------------------------------------------- */

static bool has_fault(const struct sim_scenario *scenario, uint32_t kind) {
    bool is_found = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        is_found |= scenario->faults[i].kind == kind;
    }
    return is_found;
}

static bool is_ordinary(const struct sim_scenario *scenario) {
    char *needs = kit_needs_of(scenario, false);
    bool has_none = strcmp(needs, KIT_NEEDS_NO_FAULT) == 0;
    free(needs);
    return has_none;
}

/* An enumerated case adds its fault last, and a packed run has only such faults. Another case's
 * first condition describes its situation. */
static bool lacks_situation(const struct kit_case_result *result, const struct kit_target *target,
                            const struct cli_job *small) {
    const struct sim_scenario *whole = result->job.scenario;
    const struct kit_condition first[KIT_CONDITIONS_MAX] = {result->situation};
    if (result->points > 0 && whole->fault_count > 0) {
        const struct sim_fault_options *last = &whole->faults[whole->fault_count - 1];
        return last->counts_from == SIM_FROM_RECOVERY ? small->scenario->fault_count == 0
                                                      : !has_fault(small->scenario, last->kind);
    }
    return (is_ordinary(small->scenario) && !is_ordinary(whole)) ||
           (small->done && kit_first_unmet(first, target, &result->job.result) == NULL &&
            kit_first_unmet(first, target, &small->result) != NULL);
}

/* In the run itself: a probe makes no reference runs. */
static bool is_explained_stall(const struct cli_job *job) {
    return wg_is_stall(wg_failure_cause(&job->result)) &&
           wg_evidence_of(&job->result, kit_main_violation(&job->result))->stall != WG_STALL_NONE;
}

/* Only a run that has waited in real time is too slow for the default budget, so the load of the
 * machine decides nothing. */
static bool is_too_slow(const struct kit_command *command, const struct cli_job *job) {
    const struct wg_result_violation *cause = wg_failure_cause(&job->result);
    int64_t wall_ns = job->result.wall_ns;
    if (!command->counts_shrinking) {
        return wall_ns >= MAX(command->run_timeout_ns, command->shrink_ns / FEWEST_USEFUL_RUNS);
    }
    return wall_ns >= command->run_timeout_ns && wg_has_trait(cause, TRAIT_WAITS);
}

static uint32_t most_runs(const struct kit_test *test) {
    const struct kit_command *command = test->command;
    if (!test->is_search) {
        bool saves_runs = command->counts_shrinking && command->is_quick && test->shrink_runs > 0;
        return saves_runs ? RUNS_FOR_LATER_QUICK_CASE : RUNS_FOR_CASE;
    }
    return !command->counts_shrinking                ? UINT32_MAX
           : command->target.exporter->isolated != 0 ? RUNS_FOR_ISOLATED_SEARCH
                                                     : RUNS_FOR_SEARCH;
}

/* A saved finding could never pass with a needless fault that waits for an event in vain. */
static bool can_shrink(const struct kit_test *test, const struct cli_job *job) {
    const struct kit_command *command = test->command;
    bool is_quick =
        is_explained_stall(job) || (job->time_verdict == CLI_IN_TIME && !is_too_slow(command, job));
    bool suits_card = kit_target_can_repeat(&command->target) &&
                      test->shrink_runs < RUNS_FOR_CARD && job->result.exported < LONGEST_LOG &&
                      !kit_has_history(job->scenario) &&
                      job->scenario->contract_check != SIM_CHECK_CONCURRENCY;
    return !command->debug && !wg_is_flaky(&job->result) && (test->is_search || suits_card) &&
           shrink_obstacle(job->scenario, &job->result) == NULL &&
           ((is_quick && command->shrink_ns > 0) || command->save != NULL);
}

void kit_read_steps(const char *card_folder, struct kit_case_result *result) {
    char *folder = cli_run_dir_of_run(card_folder, &result->job.result);
    kit_steps_done(&result->cause.steps);
    /* Otherwise the file would be that of an earlier card, or about other records. */
    if (result->job.has_sequence && !result->cause.inputs.has_history) {
        result->cause.steps =
            kit_steps_read(folder, &result->job.result, kit_result_violation(result));
    }
    free(folder);
}

void kit_describe_cause(const struct kit_command *command, struct kit_case_result *result) {
    free(result->cause.needs);
    result->cause.needs = kit_needs_of(result->job.scenario, true);
    result->cause.inputs = inputs_of(command, result->job.scenario);
    kit_read_steps(command->folder, result);
}

bool kit_belongs_to_finding(const struct kit_test *test, struct cli_job *job) {
    struct kit_case_result result = {
        .name = job->scenario->name, .job = *job, .verdict = WG_FAILED};
    char *folder = cli_run_dir_of_run(test->command->folder, &job->result);
    char *from = cli_text("%s" CLI_WORKER_SEQUENCE, job->scenario->path);
    char *to = cli_text("%s/" SIM_SEQUENCE_FILE, folder);
    bool belongs = false;
    result.job.has_sequence = cli_make_folders(folder) && rename(from, to) == 0;
    kit_describe_cause(test->command, &result);
    /* An exporter in Waggle's own process would only fail in exactly the same way again. */
    bool is_described = result.job.has_sequence || !sim_scenario_is_isolated(job->scenario);
    for (uint32_t i = 0; is_described && i < test->printed; i++) {
        const struct kit_case_result *earlier = &test->card.results[i];
        belongs |=
            earlier->verdict == WG_FAILED && has_same_cause(&result, result.cause.inputs, earlier);
    }
    job->has_sequence |= belongs && result.job.has_sequence;
    result.job = (struct cli_job){0};
    kit_result_done(&result);
    free(to);
    free(from);
    free(folder);
    return belongs;
}

/* Later cases still need the figures of the whole run. */
static void adopt(const struct kit_command *command, struct kit_case_result *result,
                  struct cli_job *small) {
    wg_run_result_done(&result->repetition);
    result->repetition = result->job.result;
    result->job.result = (struct wg_run_result){0};
    kit_result_take(result, small);
    kit_describe_cause(command, result);
}

static void shrink(struct kit_test *test, struct kit_case_result *result) {
    struct kit_shrinking shrinking = {
        .command = test->command,
        .passes = test->is_search ? SHRINK_INPUTS_THEN_THOROUGH : SHRINK_INPUTS,
        .least_runs = test->command->save != NULL
                          ? 1 + RUNS_FOR_FAULT * result->job.scenario->fault_count
                          : 0,
        .uses_probes = is_explained_stall(&result->job),
        .most_runs = most_runs(test)};
    struct cli_job small = {0};
    enum sim_purpose phase = sim_work_set_phase(SIM_FOR_SHRINKING);
    bool is_smaller = kit_shrink(&shrinking, &result->job, &small);
    test->shrink_runs += shrinking.runs;
    result->cause.is_minimal = shrinking.output.is_minimal && !is_smaller;
    if (is_smaller &&
        !kit_join_group(&test->card, result, inputs_of(test->command, small.scenario)) &&
        test->command->stopped == 0) {
        small.is_probe = kit_probe_can_confirm(&result->job);
        small = kit_repeat_job(test->command, &small);
    }
    sim_work_set_phase(phase);
    bool is_confirmed = wg_same_symptom(&result->job.result, &small.result);
    result->cause.is_unrelated = !test->is_search &&
                                 (is_confirmed || result->cause.first != NULL) &&
                                 (shrinking.output.ignores_values ||
                                  lacks_situation(result, &test->command->target, &small));
    if (is_confirmed) {
        result->cause.is_minimal = shrinking.output.is_minimal;
        adopt(test->command, result, &small);
    }
    if (!is_smaller || is_confirmed) { /* otherwise the probes may have chased another failure */
        kit_culprit_move(&shrinking.culprit, &result->job.result);
    }
    kit_culprit_done(&shrinking.culprit);
    kit_command_job_done(&small, false);
}

/* The failed run may have no passing part, for example if its first batch is damaged. */
static void contrast_with_earlier(const struct kit_test *test, struct wg_run_result *failed) {
    if (test->steady != NULL) {
        wg_evidence_contrast(failed->evidence, &test->steady->result);
    }
    for (uint32_t i = 0; i < test->printed; i++) {
        wg_evidence_contrast(failed->evidence, &test->card.results[i].job.result);
    }
}

void kit_find_cause(struct kit_test *test, struct kit_case_result *result) {
    kit_describe_cause(test->command, result);
    if (!kit_join_group(&test->card, result, result->cause.inputs) && !result->is_unconfirmed &&
        can_shrink(test, &result->job)) {
        shrink(test, result);
    }
    contrast_with_earlier(test, &result->job.result);
    result->cause.inputs.needs_partitions =
        result->job.scenario->cluster.partitions > 1 &&
        (result->cause.is_minimal || !result->cause.inputs.has_faults);
    if (result->cause.first == NULL) { /* the smaller run may have shown more */
        kit_join_group(&test->card, result, result->cause.inputs);
    }
    if (result->cause.first == NULL && result->job.has_sequence) {
        result->cause.folder = cli_run_dir_of_run(test->command->folder, &result->job.result);
    }
}
