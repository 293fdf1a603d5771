/* Stores and compares evidence (evidence.h). */
#include "reports/findings/evidence.h"

#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/result_json.h"
#include "reports/verdict/actions.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>

enum type { STRING, NUMBER, FLAG };

#define FIELD(name, type)                                                                          \
    { #name, offsetof(struct wg_evidence, name), type }
static const struct field {
    const char *key;
    size_t offset;
    enum type type;
} fields[] = {
    FIELD(exporter, STRING),
    FIELD(attempts, NUMBER),
    FIELD(signature, STRING),
    FIELD(error, STRING),
    FIELD(place, STRING),
    FIELD(callers, STRING),
    FIELD(allocated, STRING),
    FIELD(released, STRING),
    FIELD(call, STRING),
    FIELD(first_error, STRING),
    FIELD(server, STRING),
    FIELD(request, STRING),
    FIELD(response, STRING),
    FIELD(thread, STRING),
    FIELD(tasks, STRING),
    FIELD(unacknowledged, STRING),
    FIELD(growth, STRING),
    FIELD(operations, STRING),
    FIELD(stacks, STRING),
    FIELD(is_native, FLAG),
    FIELD(record, STRING),
    FIELD(field, STRING),
    FIELD(value, STRING),
    FIELD(passes_without_value, FLAG),
    FIELD(usual_errors, STRING),
    FIELD(observed, STRING),
    FIELD(distinction, STRING),
    FIELD(retry, STRING),
    FIELD(logged, STRING),
    FIELD(history, STRING),
    FIELD(set_aside_in, STRING),
    FIELD(partition, NUMBER),
    FIELD(position, NUMBER),
    FIELD(began_at_ns, NUMBER),
    FIELD(is_one_of_several, FLAG),
    FIELD(uses_sqlite, FLAG),
    FIELD(acknowledged_after_failure, FLAG),
    FIELD(retry_lacks_records, FLAG),
    FIELD(is_oversized, FLAG),
    FIELD(repeated_committed_write, FLAG),
    FIELD(first_suspect, NUMBER),
    FIELD(last_suspect, NUMBER),
    FIELD(likely_suspect, NUMBER),
    FIELD(last_record, STRING),
};
#define FIELDS_END (fields + sizeof fields / sizeof *fields)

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

char **wg_evidence_next_string(struct wg_evidence *evidence, size_t *index) {
    while (evidence != NULL && fields + *index < FIELDS_END) {
        const struct field *each = &fields[(*index)++];
        void *member = (char *)evidence + each->offset;
        if (each->type == STRING && *(char **)member != NULL) {
            return member;
        }
    }
    return NULL;
}

void wg_evidence_edit(struct wg_evidence *evidence, void (*edit)(const void *ctx, char *text),
                      const void *ctx) {
    size_t index = 0;
    for (char **text; (text = wg_evidence_next_string(evidence, &index)) != NULL;) {
        edit(ctx, *text);
    }
}

struct wg_evidence *wg_evidence_copy(const struct wg_evidence *evidence) {
    struct wg_evidence *copy = sim_must_alloc(sizeof *copy);
    size_t index = 0;
    *copy = *evidence;
    for (char **text; (text = wg_evidence_next_string(copy, &index)) != NULL;) {
        *text = sim_must_copy(*text);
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
    json_t *object = sim_must(json_pack("{ss*ss*}", "stall", stall_names[evidence->stall], "fate",
                                        fate_names[evidence->fate]));
    for (const struct field *each = fields; each < FIELDS_END; each++) {
        const void *member = (const char *)evidence + each->offset;
        if (each->type == STRING && *(char *const *)member != NULL) {
            json_object_set_new(object, each->key, wg_json_text(*(char *const *)member));
        } else if (each->type == NUMBER && *(const int64_t *)member != 0) {
            json_object_set_new(object, each->key, json_integer(*(const int64_t *)member));
        } else if (each->type == FLAG && *(const bool *)member) {
            json_object_set_new(object, each->key, json_true());
        }
    }
    return object;
}

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

struct wg_evidence *wg_evidence_from_json(const json_t *object) {
    if (!json_is_string(json_object_get(object, "exporter"))) {
        return NULL;
    }
    struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
    for (enum wg_stall stall = WG_STALL_NONE; stall < WG_STALL_KINDS; stall++) {
        if (is_same(stall_names[stall], json_string_value(json_object_get(object, "stall")))) {
            evidence->stall = stall;
        }
    }
    for (enum wg_fate fate = WG_FATE_UNKNOWN; fate < WG_FATES; fate++) {
        if (is_same(fate_names[fate], json_string_value(json_object_get(object, "fate")))) {
            evidence->fate = fate;
        }
    }
    for (const struct field *each = fields; each < FIELDS_END; each++) {
        void *member = (char *)evidence + each->offset;
        const json_t *value = json_object_get(object, each->key);
        if (each->type == STRING && json_is_string(value)) {
            *(char **)member = sim_must_copy(json_string_value(value));
        } else if (each->type == NUMBER) {
            *(int64_t *)member = json_integer_value(value);
        } else if (each->type == FLAG) {
            *(bool *)member = json_is_true(value);
        }
    }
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
