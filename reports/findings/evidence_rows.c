/* Evidence as the headline and the first rows of a finding (evidence.h). */
#include "reports/findings/evidence.h"

#include "reports/overview/overview.h"
#include "reports/findings/replay_line.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"

/* Of a longer one, a headline has only half as much, because a row repeats it. */
constexpr size_t HEADLINE_ERROR_BYTES = 160;

static const char *or_else(const char *text, const char *otherwise) {
    return text != NULL ? text : otherwise;
}

struct wg_phrase wg_error_excerpt(const char *error) {
    size_t len = strlen(error);
    if (len <= HEADLINE_ERROR_BYTES) {
        return wg_phrase("%s", error);
    }
    len = wg_utf8_cut(error, len, HEADLINE_ERROR_BYTES / 2);
    return wg_phrase("%.*s ...", (int)len, error);
}

/* The one that keeps the exporter stuck, or NULL. */
static const char *error_of_stall(const struct wg_evidence *evidence) {
    bool is_own =
        evidence->stall == WG_STALL_KEEPS_FAILING || evidence->stall == WG_STALL_THREAD_DIED;
    return evidence->stall == WG_STALL_REQUEST_REJECTED ? evidence->response
           : is_own                                     ? evidence->error
                                                        : NULL;
}

static bool is_whole_in_headline(const struct wg_evidence *evidence, const char *error) {
    return error != NULL && error == error_of_stall(evidence) &&
           strlen(error) <= HEADLINE_ERROR_BYTES;
}

static struct wg_phrase describe_stall(const struct wg_evidence *evidence) {
    struct wg_phrase attempts = wg_counted((uint64_t)evidence->attempts, "attempt");
    switch (evidence->stall) {
    case WG_STALL_REQUEST_REJECTED:
        return wg_phrase("%s rejects %s on every retry (%s)", or_else(evidence->server, "its sink"),
                         or_else(evidence->request, "a request"), attempts.text);
    case WG_STALL_KEEPS_FAILING:
        return wg_phrase("%s fails in the same way on every retry (%s)",
                         or_else(evidence->call, "it"), attempts.text);
    case WG_STALL_THREAD_DIED:
        return wg_phrase("%s has died", or_else(evidence->thread, "a thread"));
    case WG_STALL_THREAD_WAITS:
        return wg_phrase("its requests have stopped, and a thread is waiting");
    case WG_STALL_NO_TASK:
        return wg_phrase("it has unacknowledged records, but no task scheduled");
    case WG_STALL_IGNORES_RECORDS:
        return wg_phrase("it neither stores nor acknowledges some kinds of record");
    case WG_STALL_PARTIAL_ACK:
        return wg_phrase("after its last write, it acknowledged only a part of its records");
    case WG_STALL_KEEPS_SENDING:
        return wg_phrase("it keeps sending requests, but acknowledges nothing more");
    default:
        return wg_phrase("it leaves records unacknowledged");
    }
}

struct wg_phrase wg_stall_phrase(const struct wg_evidence *evidence) {
    struct wg_phrase text = describe_stall(evidence);
    if (error_of_stall(evidence) != NULL) {
        wg_phrase_add(&text, ": %s", wg_error_excerpt(error_of_stall(evidence)).text);
    }
    return text;
}

static void add(struct wg_overview *overview, const char *label, const char *lines, int priority) {
    for (text_view rest = text_of(or_else(lines, "")); rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        wg_overview_add(overview, WG_ROW_STEP, label, "%.*s", TEXT_ARG(line))->priority = priority;
    }
}

/* Both begin with a code or a class, which the other one may spell differently. */
static bool quotes(const char *text, const char *error) {
    enum { COMPARED = 20 };
    if (text == NULL || error == NULL) {
        return false;
    }
    const char *message = or_else(strchr(error, ' '), error);
    message += strspn(message, " ");
    return strstr(text, wg_phrase("%.*s", COMPARED, message).text) != NULL;
}

void wg_add_errors(struct wg_overview *overview, const struct wg_evidence *evidence, int priority) {
    bool is_in_headline = evidence->stall == WG_STALL_REQUEST_REJECTED;
    if (evidence->response != NULL && !is_whole_in_headline(evidence, evidence->response)) {
        struct wg_phrase origin =
            wg_phrase(" (the response of %s to %s)", or_else(evidence->server, "its sink"),
                      or_else(evidence->request, "a request"));
        wg_overview_add(overview, WG_ROW_STEP, "error", "%s%s", evidence->response,
                        is_in_headline ? "" : origin.text)
            ->priority = priority;
    }
    if (!quotes(evidence->error, evidence->response) &&
        !is_whole_in_headline(evidence, evidence->error)) {
        add(overview, evidence->response != NULL ? "reported" : "error", evidence->error, priority);
    }
    add(overview, "at", evidence->place, priority);
    add(overview, "called by", evidence->callers, priority);
    add(overview, "freed", evidence->released, priority);
    add(overview, "allocated", evidence->allocated, priority);
    add(overview, "began with", evidence->first_error, priority);
}

void wg_add_evidence(struct wg_overview *overview, const struct wg_evidence *evidence,
                     int priority) {
    if (evidence->stall != WG_STALL_THREAD_DIED) {
        add(overview, "waiting", evidence->thread, priority);
    }
    add(overview, "history", evidence->history, priority);
    add(overview, "observed", evidence->observed, priority);
    add(overview, "differs", evidence->distinction, priority);
    wg_add_errors(overview, evidence, priority);
    add(overview, "retry", evidence->retry, priority);
    if (!quotes(evidence->logged, evidence->error)) {
        add(overview, "logged", evidence->logged, priority);
    }
    if (evidence->record != NULL) {
        struct wg_phrase text = wg_phrase("%s", evidence->record);
        if (evidence->field != NULL && evidence->value != NULL) {
            wg_phrase_add(&text, " with %s %s; %s that value", evidence->field, evidence->value,
                          evidence->passes_without_value ? "passes without" : "the error quotes");
        }
        add(overview, "record", text.text, priority);
    }
    add(overview, "tasks", evidence->tasks, priority);
    add(overview, "may leak", evidence->growth, priority);
    add(overview, "pending", evidence->unacknowledged, priority);
}

void wg_add_operations(struct wg_overview *overview, const struct wg_evidence *evidence,
                       int priority) {
    add(overview, "sequence", evidence->operations, priority);
    if (evidence->is_one_of_several) {
        add(overview, "note", "this fault is only one of several, and may be harmless", priority);
    }
}

void wg_add_debug_command(struct wg_overview *overview, const struct wg_evidence *evidence,
                          const char *repeat, int priority) {
    const char *run = strstr(or_else(repeat, ""), " run ");
    const char *replay = strstr(or_else(repeat, ""), " replay ");
    const char *verb = run != NULL && (replay == NULL || run < replay) ? run : replay;
    if (!evidence->is_native || verb == NULL ||
        strncmp(or_else(evidence->error, ""), WG_LEAK_ERROR, strlen(WG_LEAK_ERROR)) == 0) {
        return;
    }
    const char *rest = strchr(verb + 1, ' ');
    const char *end = or_else(strstr(rest, WG_ANSWERS_OPTION), rest + strlen(rest));
    wg_overview_add(overview, WG_ROW_COMMAND, "debug", "%.*s run%.*s --debug", (int)(verb - repeat),
                    repeat, (int)(end - rest), rest)
        ->priority = priority;
}

bool wg_lies_in_record(const struct wg_evidence *evidence) {
    return evidence->distinction != NULL && evidence->began_at_ns == 0;
}

bool wg_evidence_covers(const struct wg_evidence *evidence, const char *line) {
    return quotes(line, evidence->error) || quotes(line, evidence->response) ||
           quotes(line, evidence->logged) || (line != NULL && wg_is_usual_error(evidence, line)) ||
           (evidence->stall != WG_STALL_NONE && evidence->error != NULL);
}
