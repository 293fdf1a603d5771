/* Collects what a failed run has printed, and gives only the advice that the run supports. */
#include "sim/kit/evidence.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/kit/advice.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

enum { TAIL_BYTES = 64 << 10, LINE_BYTES = 400 };

/* --- what was printed ------------------------------------------------------------------------- */

/* To be freed; empty if there is no such file. */
static char *read_tail(const char *path) {
    char *tail = sim_must_zeros(TAIL_BYTES + 1);
    FILE *in = fopen(path, "re");
    if (in != NULL) {
        if (fseek(in, -TAIL_BYTES, SEEK_END) != 0) {
            fseek(in, 0, SEEK_SET);
        }
        tail[fread(tail, 1, TAIL_BYTES, in)] = '\0';
        fclose(in);
    }
    return tail;
}

static text_view last_line_of(const char *text) {
    text_view last = {"", 0};
    for (const char *at = text; *at != '\0'; at += strspn(at, "\r\n")) {
        last = (text_view){at, strcspn(at, "\r\n")};
        at += last.len;
    }
    return last;
}

static char *find_line(const char *path, text_view (*find)(const char *text)) {
    char *tail = read_tail(path);
    text_view line = find(tail);
    size_t len = line.len < LINE_BYTES ? line.len : LINE_BYTES;
    char *copy = len == 0 ? NULL : sim_must(strndup(line.ptr, len));
    free(tail);
    return copy;
}

/* An earlier card may have left files in the same folder. */
static bool is_newer(const char *path, const char *other) {
    struct stat a, b;
    return stat(path, &a) == 0 && stat(other, &b) == 0 &&
           (a.st_mtim.tv_sec != b.st_mtim.tv_sec ? a.st_mtim.tv_sec > b.st_mtim.tv_sec
                                                 : a.st_mtim.tv_nsec >= b.st_mtim.tv_nsec);
}

/* Java and Python print this for an exception that nobody has caught. */
static text_view ended_thread_in(const char *output) {
    const char *found = strstr(output, "Exception in thread ");
    return found != NULL ? text_of(found) : TEXT_NONE;
}

/* In what the exporter printed in a run whose files were kept. To be freed; may be NULL. */
static char *find_printed(const struct cli_job *job, const struct cli_bench *bench,
                          text_view (*find)(const char *text)) {
    char *path = cli_text("%s/runs/%s/%" PRIu64 "/exporters.txt", bench->folder,
                          job->scenario->name, job->seed);
    char *line = is_newer(path, job->scenario->path) ? find_line(path, find) : NULL;
    free(path);
    return line;
}

/* The C library and sanitizers explain on standard error why they end a process. All workers
 * share that stream, so the line may belong to another case. */
static char *last_words_of(const struct cli_job *job, const struct cli_bench *bench) {
    static const char death[] = "the process ";
    char path[PATH_MAX];
    cli_bench_path(bench, CLI_BENCH_OUTPUT, path);
    bool has_died =
        job->result.error != NULL && strncmp(job->result.error, death, sizeof death - 1) == 0;
    char *line = has_died ? find_line(path, last_line_of) : NULL;
    char *words = line == NULL ? NULL : cli_text("%s (the last line of all cases' output)", line);
    free(line);
    return words;
}

/* --- advice ----------------------------------------------------------------------------------- */

/* A case's own advice assumes that its situation has caused the violation. */
static bool is_caused_by_case(const struct kit_mark *mark, const struct kit_card *card) {
    const struct wg_result_violation *violation = kit_mark_violation(mark);
    const struct wg_run_result *run = &mark->job.result;
    bool precedes_faults = run->hit_count > 0 && violation->at_ns < run->hits[0].at_ns;
    bool occurs_anyway = mark->name != kit_case_at(0)->name &&
                         strcmp(violation->invariant, card->steady_invariant) == 0;
    return !wg_advice_stands_alone(violation) && !precedes_faults && !occurs_anyway &&
           !mark->cause.is_unrelated;
}

/* Without another explanation, the general advice on a standstill is only a guess. */
static const char *general_advice(const struct kit_mark *mark, const struct cli_bench *bench) {
    const struct wg_result_violation *violation = kit_mark_violation(mark);
    if (mark->printed == NULL || !wg_advice_is_guess(violation)) {
        return wg_advice(violation);
    }
    char *thread = find_printed(&mark->job, bench, ended_thread_in);
    bool has_ended = thread != NULL;
    free(thread);
    return has_ended ? "Start with the exception that the exporter printed: it has ended a thread, "
                       "and nothing does that thread's work any more."
                     : "Start with the exception that the exporter printed.";
}

static char *advice_for(const struct kit_mark *mark, const struct kit_card *card,
                        const struct cli_bench *bench) {
    /* A failure that needs no threads has been replaced by its run without them. */
    if (mark->job.scenario->contract_check == SIM_CHECK_CONCURRENCY &&
        !kit_fails_as_steady(card, &mark->job)) {
        return sim_must_copy(mark->advice);
    }
    const char *general = general_advice(mark, bench);
    if (mark->advice == NULL || !is_caused_by_case(mark, card)) {
        return sim_must_copy(general);
    }
    const char *only_c = strstr(mark->advice, KIT_IN_C);
    bool is_c = bench->target.exporter->program_json == NULL;
    size_t len = only_c == NULL || is_c ? strlen(mark->advice) : (size_t)(only_c - mark->advice);
    return cli_text("%s %.*s", general, (int)len, mark->advice);
}

static void reword(char **text, const struct kit_card *card) {
    char *old = *text;
    *text = old == NULL ? NULL : kit_word_options(old, card->is_scenario);
    free(old);
}

void kit_mark_explain(struct kit_mark *mark, const struct kit_card *card,
                      const struct cli_bench *bench) {
    if (mark->verdict == WG_FAILED) {
        mark->printed = find_printed(&mark->job, bench, sim_exception_in);
        mark->remedy = advice_for(mark, card, bench);
    } else if (mark->verdict == WG_ERROR) {
        mark->printed = last_words_of(&mark->job, bench);
    } else if (mark->option != NULL) {
        mark->remedy = sim_must_copy(mark->option);
    }
    reword(&mark->happened, card);
    reword(&mark->remedy, card);
    mark->option = mark->option == NULL ? NULL : mark->remedy;
}
