/* Collects what a failed run has printed, and gives only the advice that the run supports. */
#include "sim/kit/findings/evidence.h"

#include "sim/base/junit_caller.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/kit/target/advice.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#define ADVICE_ON_RACES                                                                            \
    "This fails only if the instances of several partitions run at once, as in a broker. The "     \
    "repeat command may need several attempts to fail."

enum { LINE_BYTES = 400 };

/* --- what was printed ------------------------------------------------------------------------- */

static text_view last_line_of(const char *text) {
    text_view last = {"", 0};
    for (const char *at = text; *at != '\0'; at += strspn(at, "\r\n")) {
        last = (text_view){at, strcspn(at, "\r\n")};
        at += last.len;
    }
    return last;
}

static char *find_line(const char *path, text_view (*find)(const char *text)) {
    char *tail = sim_read_tail(path);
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

/* In what the exporter printed in a run whose files were kept. To be freed; may be NULL. */
static char *find_printed(const struct cli_job *job, const struct kit_command *command,
                          text_view (*find)(const char *text)) {
    char *path = cli_text("%s/runs/%s/%" PRIu64 "/exporters.txt", command->folder,
                          job->scenario->name, job->seed);
    char *line = is_newer(path, job->scenario->path) ? find_line(path, find) : NULL;
    free(path);
    return line;
}

/* The C library and sanitizers explain on standard error why they end a process. All workers
 * share that stream, so the line may belong to another case. */
static char *last_words_of(const struct cli_job *job, const struct kit_command *command) {
    static const char death[] = "the process ";
    char path[PATH_MAX];
    kit_command_path(command, KIT_COMMAND_OUTPUT, path);
    bool has_died =
        job->result.error != NULL && strncmp(job->result.error, death, sizeof death - 1) == 0;
    char *line = has_died ? find_line(path, last_line_of) : NULL;
    char *words = line == NULL ? NULL : cli_text("%s (the last line of all cases' output)", line);
    free(line);
    return words;
}

/* --- advice ----------------------------------------------------------------------------------- */

static char *advice_for(const struct kit_case_result *result, const struct kit_card *card) {
    /* A failure that needs no threads has been replaced by its run without them. */
    if (result->job.scenario->contract_check == SIM_CHECK_CONCURRENCY &&
        !kit_fails_as_steady(card, &result->job)) {
        return sim_must_copy(ADVICE_ON_RACES);
    }
    const struct wg_result_violation *violation = kit_result_violation(result);
    enum wg_option_style style = kit_option_style(card->is_scenario);
    return cli_text("%s%s", wg_finding_advice(&result->job.result, violation),
                    wg_finding_declaration(&result->job.result, violation, style).text);
}

static void reword(char **text, const struct kit_card *card) {
    char *old = *text;
    *text = old == NULL ? NULL : kit_word_options(old, card->is_scenario);
    free(old);
}

void kit_result_explain(struct kit_case_result *result, const struct kit_card *card,
                        const struct kit_command *command) {
    if (result->verdict == WG_FAILED) {
        result->printed = find_printed(&result->job, command, sim_exception_in);
        result->remedy = advice_for(result, card);
    } else if (result->verdict == WG_ERROR) {
        result->printed = last_words_of(&result->job, command);
    } else if (result->option != NULL) {
        result->remedy = sim_must_copy(result->option);
    }
    reword(&result->happened, card);
    reword(&result->message, card);
    reword(&result->remedy, card);
    result->option = result->option == NULL ? NULL : result->remedy;
}
