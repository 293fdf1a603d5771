/* A report is a heading, followed by stack traces that each have a caption. Before an abort, the
 * C or C++ library prints its reason, which is a better error than the heading that follows. */
#include "sim/exporter_host/evidence/native_report.h"

#include "exporters/process/crash_report.h"
#include "reports/findings/evidence.h"
#include "sim/exporter_host/evidence/native_frames.h"
#include "sim/exporter_host/evidence/native_panic.h"
#include "sim/os/files.h"

#include <fnmatch.h>
#include <stdlib.h>

#define UBSAN_MARK ": runtime error: "

enum { REPORT_BYTES = 48 << 10, STACK_BYTES = 8 << 10, ERROR_BYTES = 400, SHOWN_CALLERS = 3 };

struct line {
    char text[4096]; /* an assertion in a C++ template comes after all of its types */
};

static struct line take_line(text_view *rest) {
    struct line line;
    text_view view = text_cut(rest, '\n');
    snprintf(line.text, sizeof line.text, "%.*s", TEXT_ARG(view));
    return line;
}

static bool matches(const char *text, const char *pattern) {
    return fnmatch(pattern, text, 0) == 0;
}

/* What follows the first `part`, or NULL. */
static const char *after(const char *text, const char *part) {
    const char *found = strstr(text, part);
    return found != NULL ? found + strlen(part) : NULL;
}

/* --- where a report begins and ends ----------------------------------------------------------- */

static bool is_marked_heading(const char *line) {
    return matches(line, "*==[0-9]*==*ERROR: *Sanitizer: *") ||
           matches(line, "*==[0-9]*==*ERROR: libFuzzer: *") ||
           matches(line, "*==[0-9]*==ERROR: Waggle: *") ||
           matches(line, "*WARNING: ThreadSanitizer: *");
}

/* UBSan does not name itself in its heading, and interpreters and loggers print the same words. So
 * the line counts only with UBSan's stack trace or summary, which may follow a few notes. */
static bool is_heading_of_ubsan(const char *line, text_view rest) {
    enum { MOST_NOTE_LINES = 12 };
    struct sim_frame frame;
    if (!matches(line, "*:[0-9]*:[0-9]*" UBSAN_MARK "*")) {
        return false;
    }
    for (int i = 0; i <= MOST_NOTE_LINES && rest.len > 0; i++) {
        struct line next = take_line(&rest);
        if (sim_frame_parse(text_of(next.text), &frame) ||
            matches(next.text, "SUMMARY: UndefinedBehaviorSanitizer: *")) {
            return true;
        }
        if (!matches(next.text, "*: note: *") && next.text[0] != ' ' && next.text[0] != '<') {
            break;
        }
    }
    return false;
}

/* `rest` follows the line. */
static bool is_heading(const char *line, text_view rest) {
    return is_marked_heading(line) || is_heading_of_ubsan(line, rest);
}

/* The allocator's reasons begin in lower case, unlike those of a plugin's `perror("malloc()")`. */
static bool is_reason_to_abort(const char *line) {
    static const char *const patterns[] = {"*:[0-9]*: *Assertion [`']*' failed.",
                                           "terminate called *",
                                           "pure virtual method called",
                                           "[*][*][*] * detected [*][*][*]: terminated",
                                           "double free or corruption (*)",
                                           "corrupted double-linked list*",
                                           "corrupted size vs. prev_size*",
                                           "free(): [[:lower:]]*",
                                           "malloc(): [[:lower:]]*",
                                           "realloc(): [[:lower:]]*",
                                           "munmap_chunk(): *",
                                           "malloc_consolidate(): *"};
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        if (matches(line, patterns[i])) {
            return true;
        }
    }
    return false;
}

const char *sim_native_report_in(const char *output) {
    for (text_view rest = text_of(output); rest.len > 0;) {
        const char *start = rest.ptr;
        struct line line = take_line(&rest);
        if (is_heading(line.text, rest) || is_reason_to_abort(line.text)) {
            return start;
        }
    }
    return NULL;
}

/* Up to its summary or the next heading. */
static text_view extent_of(const char *start) {
    text_view rest = {start, strnlen(start, REPORT_BYTES)};
    const char *end = start;
    bool has_heading = false;
    while (rest.len > 0) {
        size_t left = rest.len;
        struct line line = take_line(&rest);
        if (has_heading && is_heading(line.text, rest)) {
            break;
        }
        has_heading = has_heading || is_heading(line.text, rest);
        end += left - rest.len;
        if (matches(line.text, "SUMMARY: *")) {
            break;
        }
    }
    return text_between(start, end);
}

/* --- the error -------------------------------------------------------------------------------- */

/* Replaces addresses, which differ between processes. */
static char *without_addresses(const char *text) {
    enum { SHORTEST_ADDRESS = 9 };
    struct text out = {0};
    while (*text != '\0') {
        size_t digits = strncmp(text, "0x", 2) == 0 ? strspn(text + 2, "0123456789abcdef") : 0;
        bool is_address = digits >= SHORTEST_ADDRESS;
        text_put(&out, is_address ? text_of("0x...") : (text_view){text, 1});
        text += is_address ? 2 + digits : 1;
    }
    return text_terminate(&out);
}

static char *error_of_heading(const char *heading, const char *report) {
    static const char *const details[] = {
        " on address", " on unknown address", " on 0x",      " (pc ",
        " (pid=",      ": memory ranges",     " in thread T"};
    if (!is_marked_heading(heading)) {
        return cli_text("UndefinedBehaviorSanitizer: %s", after(heading, UBSAN_MARK));
    }
    const char *what = after(heading, "ERROR: Waggle: ");
    what = what != NULL ? what : after(heading, "ERROR: ");
    what = what != NULL ? what : after(heading, "WARNING: ");
    size_t len = strlen(what);
    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        const char *detail = strstr(what, details[i]);
        len = detail != NULL && (size_t)(detail - what) < len ? (size_t)(detail - what) : len;
    }
    const char *access = strstr(report, "\nREAD of size ") != NULL           ? " (read)"
                         : strstr(report, "\nWRITE of size ") != NULL        ? " (write)"
                         : strstr(report, "points to the zero page") != NULL ? " (null pointer)"
                                                                             : "";
    return cli_text("%.*s%s", (int)len, what, access);
}

static char *error_of(const char *report) {
    text_view rest = text_of(report);
    struct line first = take_line(&rest);
    bool has_heading = is_heading(first.text, rest);
    struct line second = take_line(&rest);
    const char *type = after(first.text, "after throwing an instance of '");
    const char *assertion = after(first.text, "Assertion ");
    const char *message = after(second.text, "  what():  ");
    if (has_heading) {
        return error_of_heading(first.text, report);
    }
    if (type != NULL) {
        return cli_text("uncaught %.*s%s%s", (int)strcspn(type, "'"), type,
                        message != NULL ? ": " : "", message != NULL ? message : "");
    }
    return assertion != NULL ? cli_text("assertion %s", assertion) : sim_must_copy(first.text);
}

/* --- places ----------------------------------------------------------------------------------- */

/* The first own frame of the stack trace that `rest` begins with, which is consumed. The next ones
 * go to `callers`, without the repetitions of a recursion. */
static char *take_place(text_view *rest, const char *plugin, struct text *callers) {
    struct sim_frame frame;
    char *place = NULL;
    uint32_t count = 0;
    for (text_view next = *rest; next.len > 0 && sim_frame_parse(text_cut(&next, '\n'), &frame);) {
        *rest = next;
        char *own = sim_frame_is_own(&frame, plugin) ? sim_frame_place(&frame, plugin) : NULL;
        if (place == NULL) {
            place = own;
            continue;
        }
        if (own != NULL && frame.line != 0 && count < SHOWN_CALLERS && strcmp(own, place) != 0 &&
            strstr(text_terminate(callers), own) == NULL) {
            text_format(callers, "%s%s", count++ > 0 ? ", from " : "", own);
        }
        free(own);
    }
    return place;
}

static void replace(char **text, char *by) {
    free(*text);
    *text = by;
}

/* Files a stack trace under its caption. Takes over `place`, which may be NULL. */
static void add_place(struct wg_evidence *evidence, const char *caption, char *place,
                      bool is_first) {
    if (matches(caption, "*irect leak of * allocated from:")) {
        if (evidence->place == NULL && (place != NULL || is_first)) {
            const char *amount = after(caption, "leak of ");
            replace(&evidence->error,
                    cli_text(WG_LEAK_ERROR "%.*s", (int)(strstr(amount, " allocated") - amount),
                             amount));
            evidence->place = place;
            return;
        }
    } else if (is_first) {
        evidence->place = place;
        return;
    } else if (matches(caption, "freed by thread *")) {
        replace(&evidence->released, place);
        return;
    } else if (matches(caption, "*allocated by *thread*") || matches(caption, "* in frame")) {
        replace(&evidence->allocated, place);
        return;
    } else if (matches(caption, "  Previous * of size *") && place != NULL) {
        replace(&evidence->error, cli_text("%s with %s", evidence->error, place));
    }
    free(place);
}

/* Whether Waggle's program has called `free`. `callers` begins with the second frame. */
static bool is_recall_of_loan(const char *caption, text_view callers) {
    struct sim_frame frame;
    return matches(caption, "freed by thread *") &&
           sim_frame_parse(text_cut(&callers, '\n'), &frame) &&
           (strcmp(frame.function, "wg_loans_recall") == 0 || matches(frame.module, "*/waggle"));
}

static void add_places(struct wg_evidence *evidence, const char *report, const char *plugin) {
    struct line caption = {""};
    struct sim_frame frame;
    bool is_first = true;
    for (text_view rest = text_of(report); rest.len > 0;) {
        text_view next = rest;
        if (sim_frame_parse(text_cut(&next, '\n'), &frame)) {
            bool is_recall = is_recall_of_loan(caption.text, next);
            bool had_place = evidence->place != NULL;
            struct text callers = {0};
            add_place(evidence, caption.text, take_place(&rest, plugin, &callers), is_first);
            if (!had_place && evidence->place != NULL && callers.len > 0) {
                evidence->callers = sim_must_copy(text_terminate(&callers));
            }
            text_free(&callers);
            if (is_recall) {
                replace(&evidence->released, sim_must_copy(WG_RELEASED_BY_HOST));
            }
            is_first = false;
        } else {
            caption = take_line(&rest);
        }
    }
}

/* An assertion and UBSan name their place even without a stack trace. */
static char *place_in_first_line(const char *report) {
    text_view rest = text_of(report);
    struct line first = take_line(&rest);
    for (char *words = first.text, *word; (word = strsep(&words, " ")) != NULL;) {
        char file[200], number[12];
        if (sscanf(basename(word), "%199[^:]:%11[0-9]", file, number) == 2) {
            return cli_text("%s:%s", file, number);
        }
    }
    return NULL;
}

/* A panic that was caught is not the cause of another kind of crash. */
static char *panic_behind(const char *error, text_view earlier_output) {
    bool is_abort = matches(error, "SIGABRT: *") || matches(error, "SIGILL: *") ||
                    matches(error, "*Sanitizer: ABRT") || matches(error, "*Sanitizer: ILL");
    return is_abort ? sim_last_panic(earlier_output) : NULL;
}

bool sim_evidence_add_native(struct wg_evidence *evidence, const char *output, const char *plugin) {
    const char *start = sim_native_report_in(output);
    if (start == NULL) {
        return false;
    }
    char *report = sim_frames_symbolize(extent_of(start), plugin), *error = error_of(report);
    error[strnlen(error, ERROR_BYTES)] = '\0';
    char *panic = panic_behind(error, text_between(output, start));
    replace(&evidence->error, without_addresses(panic != NULL ? panic : error));
    replace(&evidence->place, NULL);
    replace(&evidence->callers, NULL);
    replace(&evidence->allocated, NULL);
    replace(&evidence->released, NULL);
    add_places(evidence, report, plugin);
    if (evidence->place == NULL) {
        evidence->place = place_in_first_line(report);
    }
    replace(&evidence->signature, cli_text("%s at %s", wg_error_signature(evidence->error).text,
                                           evidence->place != NULL ? evidence->place : "?"));
    replace(&evidence->stacks, sim_must(strndup(report, STACK_BYTES)));
    if (strcmp(evidence->error, WG_BORROWED_ERROR) == 0) {
        replace(&evidence->released, sim_must_copy(WG_RELEASED_BY_HOST));
    }
    evidence->is_native = true;
    free(panic);
    free(error);
    free(report);
    return true;
}
