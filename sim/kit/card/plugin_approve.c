/* `waggle plugin approve`: runs the case `approved-state` on a folder that has only the records,
 * and installs the state that this run proposes. */
#include "reports/findings/traits.h"
#include "reports/text.h"
#include "sim/base/verbose.h"
#include "sim/storage_checks/approved_check.h"
#include "sim/storage_checks/approved_file.h"
#include "sim/storage_checks/difference.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/baselines/baselines.h"
#include "sim/kit/cases/baselines/history.h"
#include "sim/kit/summary/story.h"
#include "sim/kit/card/trials.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir.h"
#include "sim/kit/card/single_runs.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

enum { CHANGES_SHOWN = 10, HEAD_BYTES = 400, BLOCK_BYTES = 1 << 16 };

struct approval {
    struct kit_command *command;
    char *state, *records; /* in the approved folder */
    char *new_records;     /* in the command's folder */
    bool keeps_records;
};

/* The destination is the old file or the new one, never a part. */
static int copy_file(const char *from, const char *to) {
    char block[BLOCK_BYTES], *partial = cli_text("%s.%ld.tmp", to, (long)getpid());
    FILE *in = fopen(from, "re");
    FILE *out = in != NULL && cli_make_parent_folders(to) ? fopen(partial, "wxe") : NULL;
    bool good = out != NULL;
    while (good && !feof(in)) {
        size_t len = fread(block, 1, sizeof block, in);
        good = !ferror(in) && fwrite(block, 1, len, out) == len;
    }
    good = out != NULL && fclose(out) == 0 && good && rename(partial, to) == 0;
    if (!good) {
        cli_usage_error("cannot copy %s to %s: %s", from, to, strerror(errno));
        remove(partial);
    }
    if (in != NULL) {
        fclose(in);
    }
    free(partial);
    return good ? CLI_OK : CLI_USAGE;
}

static bool have_same_bytes(const char *one, const char *other) {
    FILE *files[] = {fopen(one, "re"), fopen(other, "re")};
    bool is_same = files[0] != NULL && files[1] != NULL;
    for (int byte = 0; is_same && byte != EOF;) {
        byte = getc_unlocked(files[0]);
        is_same = byte == getc_unlocked(files[1]);
    }
    for (size_t i = 0; i < KIT_COUNT(files); i++) {
        if (files[i] != NULL) {
            fclose(files[i]);
        }
    }
    return is_same;
}

/* The records are never replaced, because the team may have redacted them. */
static int check_ownership(const struct approval *a) {
    size_t len;
    char *head = sim_read_text_head(a->state, HEAD_BYTES, &len);
    bool is_ours = head != NULL && strstr(head, SIM_APPROVED_FORMAT) != NULL;
    free(head);
    if (!is_ours && access(a->state, F_OK) == 0) {
        return cli_usage_error("%s is not part of an approved state, and is not replaced",
                               a->state);
    }
    if (a->keeps_records && a->command->history[0] != NULL &&
        !have_same_bytes(a->records, a->command->target.history)) {
        return cli_usage_error("%s differs from --history; delete that file to replace it, or "
                               "leave out --history to keep it",
                               a->records);
    }
    return CLI_OK;
}

static int provide_records(const struct approval *a) {
    if (!cli_make_parent_folders(a->new_records)) {
        return cli_usage_error("cannot write %s: %s", a->new_records, strerror(errno));
    }
    return a->keeps_records                 ? copy_file(a->records, a->new_records)
           : a->command->history[0] != NULL ? copy_file(a->command->target.history, a->new_records)
                                            : kit_simulate_history(a->command, a->new_records);
}

static void print_line(const char *label, text_view line) {
    char *copy = sim_must(strndup(line.ptr, line.len));
    printf("%s: ", label);
    wg_print_safe(copy, stdout);
    fputc('\n', stdout);
    free(copy);
}

/* Returns their number. */
static size_t print_changes(const struct sim_rowset *before, const struct sim_rowset *now) {
    struct sim_difference changes = sim_rows_compare(before, now, SIM_MATCH_EQUAL);
    size_t count = sim_difference_count(&changes);
    struct text list = {0};
    sim_difference_list(&changes, (struct sim_wording){.expectation = "before"}, &list);
    text_view rest = text_all(&list);
    for (size_t i = 0; i < count && i < CHANGES_SHOWN; i++) {
        print_line("changed", text_cut(&rest, '\n'));
    }
    if (count > CHANGES_SHOWN) {
        printf("changed: %zu more\n", count - CHANGES_SHOWN);
    }
    text_free(&list);
    sim_difference_done(&changes);
    return count;
}

/* After an error, the folder has the files that it had before. */
static int write_files(const struct approval *a, const char *proposal) {
    int status = a->keeps_records ? CLI_OK : copy_file(a->new_records, a->records);
    if (status == CLI_OK) {
        status = copy_file(proposal, a->state);
        if (status != CLI_OK && !a->keeps_records) {
            remove(a->records);
        }
    }
    return status;
}

static int install(const struct approval *a, const char *proposal) {
    struct sim_approved before = {0}, now;
    char why[512];
    bool had_state = a->keeps_records && sim_approved_load(a->state, &before, why, sizeof why);
    int status = sim_approved_load(proposal, &now, why, sizeof why) ? write_files(a, proposal)
                                                                    : cli_usage_error("%s", why);
    if (status == CLI_OK) {
        size_t changes = had_state ? print_changes(&before.rows, &now.rows) : 0;
        const char *column;
        json_t *unused;
        json_object_foreach(now.generated, column, unused) {
            print_line("generated, and left out", text_of(column));
        }
        printf("approved %zu rows for %" PRIu64 " records: %s %s\n", now.rows.count, now.records,
               had_state && changes == 0 && before.version == now.version ? "nothing has changed in"
                                                                          : "review and commit",
               a->command->target.approved);
    }
    if (status == CLI_OK && a->command->history[0] != NULL) {
        kit_warn_of_production_data(a->command->target.approved);
    }
    sim_approved_done(&before);
    sim_approved_done(&now);
    return status;
}

static void print_failure(const struct kit_command *command, struct kit_case_result *result) {
    struct kit_naming naming = kit_naming_of(&command->given, &command->target);
    struct wg_overview summary = {.verdict = WG_OVERVIEW_FAILED};
    char *headline = kit_story_headline(&naming, result);
    result->remedy = kit_word_options(wg_advice(kit_result_violation(result)),
                                      kit_target_is_scenario(&command->given));
    kit_set_verbose_hint(&summary);
    wg_overview_set_subject(&summary, "nothing was approved");
    wg_overview_set_answer(&summary, "%s", headline);
    kit_story_add(&summary, &naming, result, NULL, true);
    if (sim_is_verbose()) {
        print_line("violation", text_of(result->happened));
    }
    wg_overview_print(&summary, WG_LINES_STORY, stdout);
    wg_overview_done(&summary);
    free(headline);
}

static int conclude(const struct approval *a, struct kit_case_result *result) {
    struct kit_command *command = a->command;
    kit_result_outcome(result);
    const struct wg_result_violation *violation = kit_result_violation(result);
    if (violation == NULL || result->job.result.verdict == WG_ERROR) {
        return cli_usage_error("nothing was approved: %s", result->happened);
    }
    if (!wg_has_reason(violation, REASON_NOT_APPROVED)) {
        kit_approved_case->diagnose(&(struct kit_test){.command = command}, kit_approved_case,
                                    result, &kit_reruns);
        print_failure(command, result);
        return CLI_FAILED;
    }
    char *folder = cli_run_dir_of_run(command->folder, &result->job.result);
    char *proposal = cli_text(SIM_PROPOSAL_FILE, folder, command->target.exporter->id);
    int status = install(a, proposal);
    free(proposal);
    free(folder);
    return status;
}

static int export_records(const struct approval *a, const char *folder) {
    struct kit_command *command = a->command;
    struct kit_case_result result = kit_new_case_result("approve", "");
    struct kit_plan plan = kit_case_plan(kit_approved_case, &command->target);
    json_t *setup = kit_setup_with_history(command, folder, NULL);
    plan.exporter = setup;
    plan.seed = command->seed;
    if (kit_command_job(command, &plan, result.name, true, &result.job)) {
        struct cli_sweep sweep = {.jobs = &result.job, .job_count = 1};
        sweep.worker.run_dir = command->folder;
        result.job.foreign = true;
        kit_command_run(command, &sweep);
    }
    int status = command->stopped != 0 ? command->stopped : conclude(a, &result);
    kit_result_done(&result);
    kit_plan_done(&plan);
    json_decref(setup);
    return status;
}

int cli_plugin_approve(struct kit_command *command) {
    const char *approved = command->target.approved;
    if (approved == NULL) {
        return cli_usage_error("plugin approve needs --approved DIR, or `sink.approved`");
    }
    char folder[PATH_MAX];
    kit_command_path(command, "to-approve", folder);
    if (!kit_command_claim(command, "to-approve")) {
        return CLI_USAGE;
    }
    struct approval a = {command, cli_text(SIM_APPROVED_STATE, approved),
                         cli_text(SIM_APPROVED_RECORDS, approved),
                         cli_text(SIM_APPROVED_RECORDS, folder), false};
    a.keeps_records = access(a.records, F_OK) == 0;
    int status = check_ownership(&a);
    status = status == CLI_OK ? provide_records(&a) : status;
    status = status == CLI_OK ? export_records(&a, folder) : status;
    free(a.state);
    free(a.records);
    free(a.new_records);
    return status;
}
