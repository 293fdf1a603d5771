/* See guided.h. Each round has new processes, which begin by running the corpus. */
#include "sim/kit/fuzzer/libfuzzer/guided.h"

#include "sim/base/verbose.h"
#include "sim/kit/cases/baselines/baselines.h"
#include "sim/kit/fuzzer/libfuzzer/cluster_plan.h"
#include "sim/kit/fuzzer/libfuzzer/corpus.h"
#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/os/real_time.h"
#include "sim/sweep/progress.h"

#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#define STATUS_EVERY (250 * WG_MS)
#define NEWS_EVERY (10 * WG_SECOND)
enum { LIVES_OF_PLAN = 4 };
enum { LEAST_OF_LOADING = 4 }; /* a round mutates so many times as long as its corpus took */

static bool claim_log(struct kit_keepers *keepers, uint32_t worker, enum kit_task task) {
    kit_keepers_assign(keepers, worker, task, "", 0, 0);
    char *log = kit_keepers_log(keepers, &keepers->board->workers[worker]);
    bool good = sim_own_claim(log);
    free(log);
    return good;
}

/* Before the search, so that no finding is lost to a file that is in its way. */
static bool claim_files(struct kit_keepers *keepers) {
    const struct kit_command *command = keepers->command;
    bool searches = command->replay == NULL;
    bool good = claim_log(keepers, 0, KIT_REPLAY) &&
                kit_command_claim(command, KIT_FINDING_REPORT) &&
                kit_command_claim(command, KIT_UNREACHED_FILE);
    for (uint32_t i = 0; good && searches && i < keepers->board->worker_count; i++) {
        good = claim_log(keepers, i, KIT_FUZZ);
    }
    return good && (!searches || (kit_command_claim(command, KIT_FINDING_FILE) &&
                                  kit_command_claim(command, KIT_QUEUE_FOLDER)));
}

bool kit_guided_open(struct kit_guided *guided, struct kit_command *command) {
    kit_keepers_init(&guided->keepers, command);
    guided->told_ns = cli_monotonic_ns();
    if (!claim_files(&guided->keepers)) {
        return false;
    }
    if (command->replay != NULL) {
        return true;
    }
    char *saved = guided->saved.folder;
    kit_command_path(command, KIT_QUEUE_FOLDER "/all", guided->corpus);
    kit_command_path(command, "corpus", saved);
    if (command->corpus != NULL) {
        snprintf(saved, PATH_MAX, "%s", command->corpus);
    }
    snprintf(guided->keepers.board->saved_corpus, PATH_MAX, "%s", saved);
    if (command->corpus != NULL && command->target.history != NULL) {
        kit_warn_of_production_data(command->corpus);
    }
    return kit_saved_corpus_open(&guided->saved, &command->target) &&
           kit_seed_corpus(command, guided->corpus);
}

static void show_progress(struct kit_guided *guided, int64_t now) {
    const struct kit_board *board = guided->keepers.board;
    bool has_status_line = isatty(STDERR_FILENO) == 1 && !sim_is_verbose();
    uint64_t inputs = guided->inputs;
    if (now - guided->told_ns < (has_status_line ? STATUS_EVERY : NEWS_EVERY)) {
        return;
    }
    for (uint32_t i = 0; i < board->worker_count; i++) {
        inputs += board->workers[i].inputs;
    }
    struct wg_phrase line =
        wg_phrase("%s so far, %s with new coverage, %s of the plugin reached",
                  wg_counted(inputs, "input").text, wg_count(board->queued).text,
                  wg_counted(board->edges_reached, "edge").text);
    guided->told_ns = now;
    if (has_status_line) {
        cli_progress_status(line.text);
    } else {
        cli_progress_say("%s", line.text);
    }
}

static void tick(void *ctx) {
    struct kit_guided *guided = ctx;
    struct kit_board *board = guided->keepers.board;
    int64_t now = cli_monotonic_ns();
    if (!board->workers[0].is_mutating) {
        guided->mutating_since_ns = now;
    }
    int64_t loading_ns = guided->mutating_since_ns - guided->started_ns;
    bool has_begun = guided->inputs + board->workers[0].inputs > 0;
    if ((has_begun && now >= guided->deadline_ns) ||
        now - guided->mutating_since_ns >= MAX(guided->round_ns, LEAST_OF_LOADING * loading_ns)) {
        for (uint32_t i = 0; i < board->worker_count; i++) {
            board->workers[i].must_stop = true;
        }
    }
    show_progress(guided, now);
}

static void add_counts(struct kit_input_counts *sum, const struct kit_input_counts *more) {
    sum->with_failures += more->with_failures;
    sum->caught_up += more->caught_up;
    sum->undecided += more->undecided;
    sum->compared += more->compared;
}

static bool run_workers(struct kit_guided *guided, uint32_t count) {
    struct kit_keepers *keepers = &guided->keepers;
    const struct kit_worker *failed = kit_keepers_run(keepers, count);
    keepers->tick = NULL;
    keepers->debugs = false;
    cli_progress_clear();
    for (uint32_t i = 0; i < count; i++) {
        guided->inputs += keepers->board->workers[i].inputs;
        guided->peak_bytes = MAX(guided->peak_bytes, keepers->board->workers[i].peak_bytes);
        guided->exports += keepers->board->workers[i].exports;
        add_counts(&guided->counts, &keepers->board->workers[i].counts);
        if (keepers->board->workers[i].slow_clock.text[0] != '\0') {
            guided->slow_clock = keepers->board->workers[i].slow_clock;
        }
    }
    if (failed == NULL) {
        return false;
    }
    kit_life_finding_done(&guided->finding);
    if (kit_examine_ending(keepers, failed, &guided->finding)) {
        return true;
    }
    kit_life_finding_done(&guided->finding);
    keepers->needs_new_sessions = true;
    return false;
}

static char *queued_path(const struct kit_guided *guided, uint32_t number) {
    return cli_text("%s/" KIT_QUEUE_FOLDER "/%u", guided->keepers.command->folder, number);
}

/* libFuzzer runs its corpus in the order of size, so the queue has the smallest inputs. */
static void save_corpus(struct kit_guided *guided, bool has_failed) {
    const struct kit_board *board = guided->keepers.board;
    struct kit_command *command = guided->keepers.command;
    bool is_saved = true;
    while (is_saved && guided->saved_count < board->queued) {
        char *path = queued_path(guided, guided->saved_count++);
        is_saved = kit_saved_corpus_keep(&guided->saved, path);
        free(path);
    }
    if (!is_saved && !has_failed) {
        command->stopped = CLI_USAGE;
    }
}

bool kit_guided_fuzz(struct kit_guided *guided, int64_t ns, int64_t deadline_ns,
                     uint64_t most_inputs) {
    struct kit_keepers *keepers = &guided->keepers;
    uint32_t all = keepers->board->worker_count;
    uint32_t count = most_inputs < all ? (uint32_t)most_inputs : all;
    uint64_t seed = wg_hash_mix(keepers->command->seed, guided->rounds++);
    for (uint32_t i = 0; i < all; i++) {
        kit_keepers_assign(keepers, i, KIT_FUZZ, guided->corpus, wg_hash_mix(seed, i),
                           most_inputs / count + (i < most_inputs % count));
    }
    guided->round_ns = ns;
    guided->deadline_ns = deadline_ns;
    guided->started_ns = guided->mutating_since_ns = cli_monotonic_ns();
    keepers->tick = tick;
    keepers->ctx = guided;
    bool has_failed = run_workers(guided, count);
    save_corpus(guided, has_failed);
    return has_failed;
}

bool kit_guided_replay(struct kit_guided *guided) {
    struct kit_keepers *keepers = &guided->keepers;
    /* What happens in the debugger decides nothing. */
    if (keepers->command->debugs_replay && guided->inputs == 0) {
        kit_keepers_assign(keepers, 0, KIT_REPLAY, keepers->command->replay, 0, UINT64_MAX);
        keepers->debugs = true;
        kit_keepers_run(keepers, 1);
        keepers->debugs = false;
    }
    kit_keepers_assign(keepers, 0, KIT_TRY, keepers->command->replay, 0, UINT64_MAX);
    keepers->board->workers[0].skipped_inputs = guided->inputs;
    return keepers->command->stopped == 0 && run_workers(guided, 1);
}

bool kit_guided_next_plan(struct kit_guided *guided, struct kit_plan *ret_plan) {
    const struct kit_command *command = guided->keepers.command;
    uint32_t added = 0;
    *ret_plan = kit_plan_for_lives(&command->target, ++guided->plans);
    while (added < LIVES_OF_PLAN && guided->dequeued < guided->keepers.board->queued) {
        char *path = queued_path(guided, guided->dequeued++);
        char why[KIT_LIFE_WHY_BYTES];
        struct kit_life life;
        size_t len = 0;
        char *text = cli_file_bytes(path, &len);
        added += text != NULL && kit_life_parse((text_view){text, len}, &life, why) &&
                 kit_plan_add_life(ret_plan, &command->target, &life);
        free(text);
        free(path);
    }
    guided->inputs_in_cluster += added;
    if (added == 0) {
        kit_plan_done(ret_plan);
    }
    return added > 0;
}

void kit_guided_measure(struct kit_guided *guided) {
    if (kit_guided_has_played(guided)) {
        guided->lines =
            kit_count_lines(guided->keepers.board, guided->keepers.command->target.exporter->path);
    }
}

void kit_guided_close(struct kit_guided *guided) {
    char queue[PATH_MAX];
    if (guided->keepers.board == NULL) {
        return;
    }
    if (guided->corpus[0] != '\0') { /* it has claimed that folder */
        kit_command_path(guided->keepers.command, KIT_QUEUE_FOLDER, queue);
        cli_remove_folder(queue);
    }
    kit_saved_corpus_close(&guided->saved);
    kit_life_finding_done(&guided->finding);
    kit_keepers_done(&guided->keepers);
}
