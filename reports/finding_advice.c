/* Derives the advice for a finding from its evidence (advice.h). */
#include "reports/advice.h"

#include "reports/evidence.h"

#include <string.h>

#define DUPLICATE_KEY                                                                              \
    "The sink has this key already. Make the key unique for each record, and treat a record that " \
    "is written again as stored."

/* Responses that have one cause. */
static const struct {
    const char *part, *advice;
} responses[] = {
    {"25P02 ", "Roll back after a failed statement, or close the connection."},
    {"no partition of relation",
     "Add a default partition. If the tables hold only the present by design, use --skip "
     "new-year,odd-numbers."},
    {"NOSCRIPT ", "Load the script again: the server forgets it when it restarts."},
    {"23505 duplicate key", DUPLICATE_KEY},
    {"1062 Duplicate entry", DUPLICATE_KEY},
    {"E11000 duplicate key", DUPLICATE_KEY},
    {"document already exists", DUPLICATE_KEY},
};

static const char *advice_on_error(const struct wg_evidence *evidence) {
    const char *response = evidence->response != NULL ? evidence->response : "";
    for (size_t i = 0; i < sizeof responses / sizeof *responses; i++) {
        if (strstr(response, responses[i].part) != NULL) {
            return responses[i].advice;
        }
    }
    return evidence->passes_without_value
               ? "Handle this value. No retry can succeed with it, and it blocks the partition."
               : "";
}

static const char *advice_on_stall(const struct wg_evidence *evidence) {
    switch (evidence->stall) {
    case WG_STALL_REQUEST_REJECTED:
    case WG_STALL_KEEPS_FAILING:
        return advice_on_error(evidence);
    case WG_STALL_THREAD_DIED:
        return "Handle this exception where it occurs: nothing restarts the work that it ended.";
    case WG_STALL_NO_TASK:
        return "Keep a task scheduled that flushes and acknowledges. A task runs only once, so "
               "it must schedule the next one on every path.";
    case WG_STALL_IGNORES_RECORDS:
        return "Acknowledge ignored records too, or exclude them with a record filter. Until then, "
               "the broker cannot compact its log.";
    default:
        return "";
    }
}

struct wg_phrase wg_declaration(const struct wg_result_violation *violation,
                                enum wg_option_style style) {
    static const char *const forms[][2] = {
        [WG_AS_KEY] = {"set `sink.contentIgnore: ['", "']`"},
        [WG_AS_OPTION] = {"pass `--content-ignore '", "'`"},
        [WG_AS_JUNIT_CALL] = {"call `options(\"--content-ignore\", \"", "\")`"}};
    struct wg_phrase pattern = {""};
    if (violation->field == NULL || strcmp(violation->reason, "wrong-copy") != 0) {
        return pattern;
    }
    for (const char *at = violation->field; *at != '\0'; at++) { /* a dot needs no escaping */
        wg_phrase_add(&pattern, "%c", strchr("[](){}*+?|^$\\'\"`", *at) != NULL ? '.' : *at);
    }
    return wg_phrase("If the exporter changes this field on purpose, %s^%s$%s.", forms[style][0],
                     pattern.text, forms[style][1]);
}

const char *wg_finding_advice(const struct wg_run_result *run,
                              const struct wg_result_violation *violation) {
    const struct wg_evidence *evidence = wg_evidence_of(run, violation);
    bool is_loss = strcmp(violation->invariant, "ack-soundness") == 0 ||
                   strcmp(violation->invariant, "export-at-least-once") == 0;
    if (evidence->stall != WG_STALL_NONE) {
        return advice_on_stall(evidence);
    }
    if (wg_declaration(violation, WG_AS_KEY).text[0] != '\0') {
        return "";
    }
    if (evidence->repeated_committed_write && !is_loss && !wg_advice_stands_alone(violation)) {
        return "A part of the batch was committed before the fault, and the retry wrote it again. "
               "Commit the whole batch in one transaction, or make that write idempotent.";
    }
    if (evidence->acknowledged_after_failure && !wg_advice_stands_alone(violation)) {
        return "After the error, the exporter acknowledged without writing again. Keep a batch "
               "until the sink has confirmed it.";
    }
    return evidence->exporter != NULL && wg_advice_is_guess(violation) ? "" : wg_advice(violation);
}
