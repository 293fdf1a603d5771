/* See cause.h, and "Findings" in docs/reference/plugin.md. */
#include "sim/kit/findings/cause.h"

#include "reports/findings/evidence.h"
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
#include "sim/sweep/report_page.h"
#include "sim/sweep/run_dir.h"
#include "waggle/base/hash.h"
#include "sim/kit/findings/steps.h"

#include <ctype.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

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
static struct kit_inputs inputs_of(const struct cli_bench *bench,
                                   const struct sim_scenario *scenario) {
    char *needs = kit_needs_of(scenario, false);
    const char *args = scenario->exporters->args_json;
    bool is_usual = args == NULL || is_equal(args, bench->target.exporter->args_json);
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
static bool fails_on_redelivery(const struct kit_mark *mark) {
    const struct wg_result_violation *violation = kit_mark_violation(mark);
    return mark->job.result.duplicates > 0 && mark->job.result.hit_count == 0 &&
           (is_equal(violation->invariant, "export-committed") ||
            is_equal(violation->invariant, "sink-duplicates") ||
            is_equal(violation->reason, "lines-extra"));
}

/* Most reasons describe damage, which many bugs can do. These describe the bug. */
static bool names_its_cause(const struct wg_result_violation *violation) {
    return is_equal(violation->reason, "partitions-collide") ||
           is_equal(violation->reason, "needless-dead-letter") ||
           is_equal(violation->reason, "database-forgotten");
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

static bool lacks_rows(const struct wg_result_violation *violation) {
    return is_equal(violation->reason, "acked-entity-lost") ||
           is_equal(violation->reason, "lines-missing") ||
           is_equal(violation->invariant, "ack-soundness");
}

/* Whether a defect that needs no fault accounts for this damage too. */
static bool explains_damage(const struct kit_mark *earlier, const struct kit_mark *mark,
                            struct kit_inputs inputs) {
    const struct wg_result_violation *known = kit_mark_violation(earlier);
    const struct wg_result_violation *damage = kit_mark_violation(mark);
    if (is_equal(known->reason, "partitions-collide")) {
        return inputs.needs_partitions && agree(known->table, damage->table) &&
               (lacks_rows(damage) || is_equal(damage->reason, "partition-order"));
    }
    if (earlier->cause.inputs.has_faults || known->table == NULL ||
        !is_equal(known->table, damage->table)) {
        return false;
    }
    return (known->column != NULL && is_equal(known->column, damage->column)) ||
           (is_equal(known->reason, "incomplete") && is_equal(damage->reason, "acked-entity-lost"));
}

/* The fault that has provoked it does not matter, nor the checker that has noticed it. Without a
 * fault, another table usually means another statement. */
static bool has_same_fate(const struct kit_mark *mark, const struct kit_mark *earlier) {
    const struct wg_evidence *seen = kit_mark_evidence(mark), *before = kit_mark_evidence(earlier);
    const struct kit_steps *own = &mark->cause.steps, *other = &earlier->cause.steps;
    const struct wg_result_violation *damage = kit_mark_violation(mark);
    const struct wg_result_violation *known = kit_mark_violation(earlier);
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

static bool has_same_cause(const struct kit_mark *mark, struct kit_inputs inputs,
                           const struct kit_mark *earlier) {
    const struct kit_steps *own = &mark->cause.steps, *other = &earlier->cause.steps;
    const struct wg_evidence *seen = kit_mark_evidence(mark), *before = kit_mark_evidence(earlier);
    if (stall_names_cause(seen) && stall_names_cause(before)) {
        return is_same_stall(seen, before);
    }
    if (explains_damage(earlier, mark, inputs) || has_same_fate(mark, earlier)) {
        return true;
    }
    if (!wg_same_symptom(&mark->job.result, &earlier->job.result) || inputs.has_history) {
        return false;
    }
    if (earlier->name == kit_case_at(0)->name || names_its_cause(kit_mark_violation(mark)) ||
        kit_mixes_any(mark->name, earlier->name)) {
        return true;
    }
    if (fails_on_redelivery(mark) && fails_on_redelivery(earlier)) {
        return true;
    }
    struct kit_inputs known = earlier->cause.inputs;
    uint64_t error = error_of(&mark->job.result), known_error = error_of(&earlier->job.result);
    if (!inputs.has_faults && !known.has_faults && (error | known_error) != 0) {
        return error == known_error;
    }
    if (inputs.has_faults && known.has_faults && own->handler != NULL && other->handler != NULL) {
        return kit_steps_share_handler(own, other) && inputs.hits_broker == known.hits_broker;
    }
    return inputs.hash == known.hash;
}

bool kit_join_group(const struct kit_card *card, struct kit_mark *mark, struct kit_inputs inputs) {
    for (const struct kit_mark *each = card->marks; each < mark; each++) {
        if (each->verdict == WG_FAILED && has_same_cause(mark, inputs, each)) {
            mark->cause.first = each->cause.first != NULL ? each->cause.first : each;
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
static bool lacks_situation(const struct kit_mark *mark, const struct kit_target *target,
                            const struct cli_job *small) {
    const struct sim_scenario *whole = mark->job.scenario;
    const struct kit_condition first[KIT_CONDITIONS_MAX] = {mark->situation};
    if (mark->points > 0 && whole->fault_count > 0) {
        const struct sim_fault_options *last = &whole->faults[whole->fault_count - 1];
        return last->counts_from == SIM_FROM_RECOVERY ? small->scenario->fault_count == 0
                                                      : !has_fault(small->scenario, last->kind);
    }
    return (is_ordinary(small->scenario) && !is_ordinary(whole)) ||
           (small->done && kit_first_unmet(first, target, &mark->job.result) == NULL &&
            kit_first_unmet(first, target, &small->result) != NULL);
}

/* In the run itself: a probe makes no reference runs. */
static bool is_explained_stall(const struct cli_job *job) {
    return wg_is_stall(wg_failure_cause(&job->result)) &&
           wg_evidence_of(&job->result, kit_main_violation(&job->result))->stall != WG_STALL_NONE;
}

/* Only a run that has waited in real time is too slow for the default budget, so the load of the
 * machine decides nothing. */
static bool is_too_slow(const struct cli_bench *bench, const struct cli_job *job) {
    const struct wg_result_violation *cause = wg_failure_cause(&job->result);
    int64_t wall_ns = job->result.wall_ns;
    if (!bench->counts_shrinking) {
        return wall_ns >= MAX(bench->run_timeout_ns, bench->shrink_ns / FEWEST_USEFUL_RUNS);
    }
    return cause != NULL && wall_ns >= bench->run_timeout_ns &&
           (is_equal(cause->invariant, "plugin-hang") || is_equal(cause->invariant, "liveness") ||
            is_equal(cause->reason, WG_REASON_NO_TIMEOUT));
}

static uint32_t most_runs(const struct kit_test *test) {
    const struct cli_bench *bench = test->bench;
    if (!test->is_search) {
        bool saves_runs = bench->counts_shrinking && bench->is_quick && test->shrink_runs > 0;
        return saves_runs ? RUNS_FOR_LATER_QUICK_CASE : RUNS_FOR_CASE;
    }
    return !bench->counts_shrinking                ? UINT32_MAX
           : bench->target.exporter->isolated != 0 ? RUNS_FOR_ISOLATED_SEARCH
                                                   : RUNS_FOR_SEARCH;
}

/* A saved finding could never pass with a needless fault that waits for an event in vain. */
static bool can_shrink(const struct kit_test *test, const struct cli_job *job) {
    const struct cli_bench *bench = test->bench;
    bool is_quick =
        is_explained_stall(job) || (job->time_verdict == CLI_IN_TIME && !is_too_slow(bench, job));
    bool suits_card = kit_target_can_repeat(&bench->target) && test->shrink_runs < RUNS_FOR_CARD &&
                      job->result.exported < LONGEST_LOG && !kit_has_history(job->scenario) &&
                      job->scenario->contract_check != SIM_CHECK_CONCURRENCY;
    return !bench->debug && !wg_is_flaky(&job->result) && (test->is_search || suits_card) &&
           shrink_obstacle(job->scenario, &job->result) == NULL &&
           ((is_quick && bench->shrink_ns > 0) || bench->save != NULL);
}

void kit_read_steps(const char *card_folder, struct kit_mark *mark) {
    char *folder = cli_run_dir_of_run(card_folder, &mark->job.result);
    kit_steps_done(&mark->cause.steps);
    /* Otherwise the file would be that of an earlier card, or about other records. */
    if (mark->job.has_sequence && !mark->cause.inputs.has_history) {
        mark->cause.steps =
            kit_steps_read(folder, kit_mark_violation(mark), kit_mark_evidence(mark));
    }
    free(folder);
}

void kit_describe_cause(const struct cli_bench *bench, struct kit_mark *mark) {
    free(mark->cause.needs);
    mark->cause.needs = kit_needs_of(mark->job.scenario, true);
    mark->cause.inputs = inputs_of(bench, mark->job.scenario);
    kit_read_steps(bench->folder, mark);
}

bool kit_belongs_to_finding(const struct kit_test *test, struct cli_job *job) {
    struct kit_mark mark = {.name = job->scenario->name, .job = *job, .verdict = WG_FAILED};
    char *folder = cli_run_dir_of_run(test->bench->folder, &job->result);
    char *from = cli_text("%s" CLI_WORKER_SEQUENCE, job->scenario->path);
    char *to = cli_text("%s/" SIM_SEQUENCE_FILE, folder);
    bool belongs = false;
    mark.job.has_sequence = cli_make_folders(folder) && rename(from, to) == 0;
    kit_describe_cause(test->bench, &mark);
    /* An exporter in Waggle's own process would only fail in exactly the same way again. */
    bool is_described = mark.job.has_sequence || !sim_scenario_is_isolated(job->scenario);
    for (uint32_t i = 0; is_described && i < test->printed; i++) {
        const struct kit_mark *earlier = &test->card.marks[i];
        belongs |=
            earlier->verdict == WG_FAILED && has_same_cause(&mark, mark.cause.inputs, earlier);
    }
    job->has_sequence |= belongs && mark.job.has_sequence;
    mark.job = (struct cli_job){0};
    kit_mark_done(&mark);
    free(to);
    free(from);
    free(folder);
    return belongs;
}

/* The worker's file stays, because its case may still need it. */
void kit_describe_first_sight(const struct cli_bench *bench, struct kit_mark *mark) {
    char *folder = cli_run_dir_of_run(bench->folder, &mark->job.result);
    char *from = cli_text("%s" CLI_WORKER_SEQUENCE, mark->job.scenario->path);
    char *to = cli_text("%s/" SIM_SEQUENCE_FILE, folder);
    bool is_linked = !mark->job.has_sequence && access(from, F_OK) == 0 &&
                     cli_make_folders(folder) && link(from, to) == 0;
    mark->job.has_sequence |= is_linked;
    kit_describe_cause(bench, mark);
    if (is_linked) {
        unlink(to);
    }
    free(to);
    free(from);
    free(folder);
}

/* Later cases still need the figures of the whole run. */
static void adopt(const struct cli_bench *bench, struct kit_mark *mark, struct cli_job *small) {
    wg_run_result_done(&mark->repetition);
    mark->repetition = mark->job.result;
    mark->job.result = (struct wg_run_result){0};
    kit_mark_take(mark, small);
    kit_describe_cause(bench, mark);
}

static void shrink(struct kit_test *test, struct kit_mark *mark) {
    struct kit_shrinking shrinking = {
        .bench = test->bench,
        .passes = test->is_search ? SHRINK_INPUTS_THEN_THOROUGH : SHRINK_INPUTS,
        .least_runs =
            test->bench->save != NULL ? 1 + RUNS_FOR_FAULT * mark->job.scenario->fault_count : 0,
        .uses_probes = is_explained_stall(&mark->job),
        .most_runs = most_runs(test)};
    struct cli_job small = {0};
    enum sim_purpose phase = sim_work_set_phase(SIM_FOR_SHRINKING);
    bool is_smaller = kit_shrink(&shrinking, &mark->job, &small);
    test->shrink_runs += shrinking.runs;
    mark->cause.is_minimal = shrinking.output.is_minimal && !is_smaller;
    if (is_smaller && !kit_join_group(&test->card, mark, inputs_of(test->bench, small.scenario)) &&
        test->bench->stopped == 0) {
        small.is_probe = kit_probe_can_confirm(&mark->job);
        small = kit_repeat_job(test->bench, &small);
    }
    sim_work_set_phase(phase);
    bool is_confirmed = wg_same_symptom(&mark->job.result, &small.result);
    mark->cause.is_unrelated =
        !test->is_search && (is_confirmed || mark->cause.first != NULL) &&
        (shrinking.output.ignores_values || lacks_situation(mark, &test->bench->target, &small));
    if (is_confirmed) {
        mark->cause.is_minimal = shrinking.output.is_minimal;
        adopt(test->bench, mark, &small);
    }
    if (!is_smaller || is_confirmed) { /* otherwise the probes may have chased another failure */
        kit_culprit_move(&shrinking.culprit, &mark->job.result);
    }
    kit_culprit_done(&shrinking.culprit);
    cli_bench_job_done(&small, false);
}

/* The failed run may have no passing part, for example if its first batch is damaged. */
static void contrast_with(const struct cli_job *steady, struct wg_run_result *failed) {
    if (steady == NULL || steady->result.verdict != WG_PASSED || failed->evidence == NULL) {
        return;
    }
    for (uint32_t i = 0; i < steady->result.log_count; i++) {
        const struct wg_result_log *line = &steady->result.logs[i];
        if (strcmp(line->level, "error") == 0 || strcmp(line->level, "warn") == 0) {
            wg_evidence_add_usual(failed->evidence, line->text);
        }
    }
}

void kit_find_cause(struct kit_test *test, struct kit_mark *mark) {
    kit_describe_cause(test->bench, mark);
    if (!kit_join_group(&test->card, mark, mark->cause.inputs) && !mark->is_unconfirmed &&
        can_shrink(test, &mark->job)) {
        shrink(test, mark);
    }
    contrast_with(test->steady, &mark->job.result);
    mark->cause.inputs.needs_partitions =
        mark->job.scenario->cluster.partitions > 1 &&
        (mark->cause.is_minimal || !mark->cause.inputs.has_faults);
    if (mark->cause.first == NULL) { /* the smaller run may have shown more */
        kit_join_group(&test->card, mark, mark->cause.inputs);
    }
    if (mark->cause.first == NULL && mark->job.has_sequence) {
        mark->cause.page = cli_page_of_run(test->bench->folder, &mark->job.result);
    }
}
