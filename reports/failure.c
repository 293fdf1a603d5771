/* Compares causes. One judge has several things to say (liveness: no leader, or a stuck exporter),
 * and its messages hold numbers and names that differ from run to run: so words are compared. */
#include "reports/failure.h"

#include <stdlib.h>
#include <string.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyz"

const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run) {
    for (uint32_t i = 0; run->verdict == WG_FAILED && i < run->violation_count; i++) {
        if (wg_violation_counts(&run->violations[i])) {
            return &run->violations[i];
        }
    }
    return NULL;
}

static const char *or_empty(const char *text) {
    return text == NULL ? "" : text;
}

uint32_t wg_violation_line(const struct wg_result_violation *violation) {
    static const char before[] = " in line ";
    const char *found = strstr(or_empty(violation->message), before);
    bool names_one = strcmp(violation->invariant, "expectation") == 0 ||
                     strcmp(violation->invariant, "fault-target") == 0;
    return names_one && found != NULL ? (uint32_t)strtoul(found + sizeof before - 1, NULL, 10) : 0;
}

/* Moves to the beginning of the next word; its length, 0 at the end. */
static size_t next_word(const char **text) {
    *text += strcspn(*text, LETTERS);
    return strspn(*text, LETTERS);
}

static bool has_word(const char *text, const char *word, size_t length) {
    for (size_t n; (n = next_word(&text)) > 0; text += n) {
        if (n == length && memcmp(text, word, n) == 0) {
            return true;
        }
    }
    return false;
}

/* Three of four words of `a` are in `b`. */
static bool is_mostly_in(const char *a, const char *b) {
    uint32_t words = 0, shared = 0;
    for (size_t n; (n = next_word(&a)) > 0; a += n) {
        words++;
        shared += has_word(b, a, n);
    }
    return 4 * shared >= 3 * words;
}

static const char *after_colon(const char *message) {
    const char *colon = strchr(message, ':');
    return colon == NULL ? message : colon;
}

static bool worded_alike(const char *invariant, const char *a, const char *b) {
    if (strcmp(invariant, "assertion") == 0) { /* "file:line: what" */
        return strncmp(a, b, strcspn(a, " ")) == 0;
    }
    if (strcmp(invariant, "liveness") == 0) { /* all begin with the same sentence */
        a = after_colon(a);
        b = after_colon(b);
    }
    return is_mostly_in(a, b) || is_mostly_in(b, a);
}

bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b) {
    const struct wg_result_violation *x = wg_failure_cause(a), *y = wg_failure_cause(b);
    return x != NULL && y != NULL && strcmp(x->invariant, y->invariant) == 0 &&
           strcmp(x->blame, y->blame) == 0 &&
           (strcmp(x->blame, "engine") == 0 ||
            strcmp(or_empty(x->exporter), or_empty(y->exporter)) == 0) &&
           worded_alike(x->invariant, or_empty(x->message), or_empty(y->message));
}
