/* Stores and compares evidence (evidence.h). */
#include "reports/findings/evidence.h"

#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/stored/members.h"
#include "reports/verdict/actions.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>

static const char *const stall_names[WG_STALL_KINDS] = {
    NULL,      "request-rejected", "keeps-failing", "thread-died", "thread-waits",
    "no-task", "ignores-records",  "keeps-sending", "partial-ack", "idle"};

static const char *const fate_names[WG_FATES] = {NULL,
                                                 "not-sent",
                                                 "left-out",
                                                 "ignored-by-sink",
                                                 "acknowledged-early",
                                                 "not-repeated",
                                                 "skipped-after-restart",
                                                 "repeated",
                                                 "former-leader",
                                                 "file-replaced",
                                                 "demoted-primary",
                                                 "after-gap",
                                                 "lost-in-large-batch",
                                                 "deleted",
                                                 "set-aside",
                                                 "not-synced",
                                                 "removed"};

#define OWNER struct wg_evidence
const struct wg_shape wg_evidence_shape = SHAPE(
    {CHOICE("stall", stall), NAMES(stall_names), OPTIONAL},
    {CHOICE("fate", fate), NAMES(fate_names), OPTIONAL},
    {FIELD(exporter), OPTIONAL},
    {FIELD(attempts), OPTIONAL, EXACT},
    {FIELD(signature), OPTIONAL},
    {FIELD(error), OPTIONAL},
    {FIELD(place), OPTIONAL},
    {FIELD(callers), OPTIONAL},
    {FIELD(allocated), OPTIONAL},
    {FIELD(released), OPTIONAL},
    {FIELD(call), OPTIONAL},
    {FIELD(first_error), OPTIONAL},
    {FIELD(server), OPTIONAL},
    {FIELD(request), OPTIONAL},
    {FIELD(response), OPTIONAL},
    {FIELD(thread), OPTIONAL},
    {FIELD(tasks), OPTIONAL},
    {FIELD(unacknowledged), OPTIONAL},
    {FIELD(growth), OPTIONAL},
    {FIELD(operations), OPTIONAL},
    {FIELD(stacks), OPTIONAL},
    {FIELD(is_native), OPTIONAL},
    {FIELD(record), OPTIONAL},
    {FIELD(field), OPTIONAL},
    {FIELD(value), OPTIONAL},
    {FIELD(passes_without_value), OPTIONAL},
    {FIELD(usual_errors), OPTIONAL},
    {FIELD(observed), OPTIONAL},
    {FIELD(distinction), OPTIONAL},
    {FIELD(retry), OPTIONAL},
    {FIELD(logged), OPTIONAL},
    {FIELD(history), OPTIONAL},
    {FIELD(set_aside_in), OPTIONAL},
    {FIELD(partition), OPTIONAL, EXACT},
    {FIELD(position), OPTIONAL, EXACT},
    {FIELD(began_at_ns), OPTIONAL, EXACT},
    {FIELD(is_one_of_several), OPTIONAL},
    {FIELD(uses_sqlite), OPTIONAL},
    {FIELD(acknowledged_after_failure), OPTIONAL},
    {FIELD(retry_lacks_records), OPTIONAL},
    {FIELD(is_oversized), OPTIONAL},
    {FIELD(repeated_committed_write), OPTIONAL},
    {FIELD(first_suspect), OPTIONAL, EXACT},
    {FIELD(last_suspect), OPTIONAL, EXACT},
    {FIELD(likely_suspect), OPTIONAL, EXACT},
    {FIELD(last_record), OPTIONAL});
#undef OWNER

/* NULL unless that member is a string, and is set. */
static char **string_in(struct wg_evidence *evidence, const struct wg_member *member) {
    void *at = (char *)evidence + member->offset;
    return member->type == WG_MEMBER_TEXT && *(char **)at != nullptr ? at : nullptr;
}

void wg_evidence_edit(struct wg_evidence *evidence, void (*edit)(const void *ctx, char *text),
                      const void *ctx) {
    WG_FOR_MEMBERS(each, &wg_evidence_shape) {
        char **text = evidence != nullptr ? string_in(evidence, each) : nullptr;
        if (text != nullptr) {
            edit(ctx, *text);
        }
    }
}

struct wg_evidence *wg_evidence_copy(const struct wg_evidence *evidence) {
    struct wg_evidence *copy = sim_must_alloc(sizeof *copy);
    *copy = *evidence;
    WG_FOR_MEMBERS(each, &wg_evidence_shape) {
        char **text = string_in(copy, each);
        if (text != nullptr) {
            *text = sim_must_copy(*text);
        }
    }
    return copy;
}

void wg_evidence_free(struct wg_evidence *evidence) {
    wg_run_result_done(&(struct wg_run_result){.evidence = evidence});
}

json_t *wg_evidence_to_json(const struct wg_evidence *evidence) {
    if (evidence == NULL || evidence->exporter == NULL) {
        return NULL;
    }
    return wg_shape_write(&wg_evidence_shape, evidence);
}

struct wg_evidence *wg_evidence_from_json(const json_t *object) {
    if (!json_is_string(json_object_get(object, "exporter"))) {
        return NULL;
    }
    struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
    wg_shape_read(&wg_evidence_shape, object, evidence);
    return evidence;
}

char *wg_evidence_to_text(const struct wg_evidence *evidence) {
    json_t *object = wg_evidence_to_json(evidence);
    char *text = sim_must(json_dumps(object, JSON_COMPACT));
    json_decref(object);
    return text;
}

struct wg_evidence *wg_evidence_from_text(const char *text, size_t len) {
    json_t *object = json_loadb(text, len, 0, NULL);
    struct wg_evidence *evidence = wg_evidence_from_json(object);
    json_decref(object);
    return evidence;
}

/* --- comparing -------------------------------------------------------------------------------- */

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

bool wg_is_stall(const struct wg_result_violation *violation) {
    return wg_violates(violation, INVARIANT_LIVENESS) && wg_blames(violation, WG_BLAME_PLUGIN) &&
           violation->exporter != NULL && !wg_has_reason(violation, REASON_LIVENESS_NO_TIMEOUT) &&
           !wg_has_reason(violation, REASON_RECORD_PENDING);
}

const struct wg_evidence *wg_evidence_of(const struct wg_run_result *run,
                                         const struct wg_result_violation *violation) {
    static const struct wg_evidence none;
    const struct wg_evidence *evidence = run->evidence;
    if (evidence == NULL || !wg_blames(violation, WG_BLAME_PLUGIN) ||
        !is_same(violation->exporter, evidence->exporter)) {
        return &none;
    }
    bool fits = evidence->stall == WG_STALL_NONE || wg_is_stall(violation) ||
                wg_has_reason(violation, REASON_FAILS_WITHOUT_FAULTS);
    return fits ? evidence : &none;
}

/* A value may contain quotes itself. Double quotes enclose a name unless they follow a colon.
 * MySQL puts the names of columns in single quotes too. */
static const char *end_of_value(const char *start, const char *at) {
    static const char column[] = "column ";
    size_t before = (size_t)(at - start), len = strlen(column);
    bool begins_word = at == start || !isalnum((unsigned char)at[-1]);
    bool follows_colon = before >= 2 && at[-2] == ':';
    if ((!(*at == '\'' && begins_word) && !(*at == '"' && follows_colon)) ||
        (before >= len && strncasecmp(at - len, column, len) == 0)) {
        return at;
    }
    const char *last = strstr(at + 1, "' for column ");
    last = last != NULL ? last : strrchr(at, *at);
    return last > at ? last + 1 : at + strlen(at);
}

struct wg_phrase wg_error_signature(const char *error) {
    struct wg_phrase words = {""};
    for (const char *at = error; *at != '\0';) {
        const char *end = at;
        bool has_digit = false;
        for (; isalnum((unsigned char)*end) || *end == '_'; end++) {
            has_digit |= isdigit((unsigned char)*end) != 0;
        }
        bool is_code = at == error; /* such as an HTTP status */
        if (end > at && (!has_digit || is_code)) {
            wg_phrase_add(&words, "%s%.*s", words.text[0] == '\0' ? "" : " ", (int)(end - at), at);
        }
        end = end > at ? end : end_of_value(error, at);
        at = end > at ? end : at + 1;
    }
    return words;
}

/* A line of the log may have words around the error. */
bool wg_is_usual_error(const struct wg_evidence *evidence, const char *line) {
    struct wg_phrase words = wg_error_signature(line);
    text_view rest = text_of(evidence->usual_errors != NULL ? evidence->usual_errors : "");
    bool is_usual = false;
    while (rest.len > 0 && !is_usual) {
        text_view error = text_cut(&rest, '\n');
        struct wg_phrase usual = wg_error_signature(wg_phrase("%.*s", TEXT_ARG(error)).text);
        is_usual = usual.text[0] != '\0' && strstr(words.text, usual.text) != NULL;
    }
    return is_usual;
}

/* `first_error` may end with its place, and the line may have words around the error. */
static void withdraw_first_error(struct wg_evidence *evidence, const char *line) {
    const char *first = evidence->first_error;
    if (first == NULL) {
        return;
    }
    const char *place = first[0] != '\0' && first[strlen(first) - 1] == ')' ? strrchr(first, '(')
                                                                            : NULL;
    int len = (int)(place != NULL && place > first ? (size_t)(place - first) : strlen(first));
    struct wg_phrase words = wg_error_signature(wg_phrase("%.*s", len, first).text);
    if (words.text[0] != '\0' && strstr(wg_error_signature(line).text, words.text) != NULL) {
        free(evidence->first_error);
        evidence->first_error = NULL;
    }
}

void wg_evidence_add_usual(struct wg_evidence *evidence, const char *error) {
    withdraw_first_error(evidence, error);
    if (!wg_is_usual_error(evidence, error)) {
        struct text lines = {0};
        text_format(&lines, "%s%s%s", evidence->usual_errors != NULL ? evidence->usual_errors : "",
                    evidence->usual_errors != NULL ? "\n" : "", error);
        free(evidence->usual_errors);
        evidence->usual_errors = text_terminate(&lines);
    }
    if (evidence->logged != NULL && wg_is_usual_error(evidence, evidence->logged)) {
        free(evidence->logged);
        evidence->logged = NULL;
    }
    if (evidence->signature == NULL && !evidence->is_native && evidence->error != NULL &&
        is_same(wg_error_signature(evidence->error).text, wg_error_signature(error).text)) {
        free(evidence->error);
        free(evidence->place);
        evidence->error = evidence->place = NULL;
    }
}

void wg_evidence_contrast(struct wg_evidence *evidence, const struct wg_run_result *other) {
    bool has_faults = wg_action_find(other, WG_ACTION_FAULT) != NULL;
    for (uint32_t i = 0; evidence != NULL && other->verdict == WG_PASSED && i < other->log_count;
         i++) {
        const struct wg_result_log *line = &other->logs[i];
        if (is_same(line->exporter, evidence->exporter) &&
            (is_same(line->level, "error") || is_same(line->level, "warn"))) {
            (has_faults ? withdraw_first_error : wg_evidence_add_usual)(evidence, line->text);
        }
    }
}

bool wg_same_symptom(const struct wg_run_result *a, const struct wg_run_result *b) {
    const struct wg_evidence *one = wg_evidence_of(a, wg_failure_cause(a));
    const struct wg_evidence *other = wg_evidence_of(b, wg_failure_cause(b));
    if (one->stall == WG_STALL_NONE || other->stall == WG_STALL_NONE) {
        return wg_fail_alike(a, b);
    }
    return is_same(one->exporter, other->exporter) && is_same(one->signature, other->signature) &&
           (one->stall == WG_STALL_NO_TASK) == (other->stall == WG_STALL_NO_TASK);
}
