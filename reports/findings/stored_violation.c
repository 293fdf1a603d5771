/* The only code that parses the message of a violation. The phrases are those that older builds
 * wrote: do not update them when messages are reworded. */
#include "reports/findings/stored_violation.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"

#include <stdlib.h>
#include <string.h>

/* The first positive number that follows `phrase`; 0 = none. */
static int64_t number_after(const char *message, const char *phrase) {
    int64_t number = 0;
    for (const char *at = message; number <= 0 && (at = strstr(at, phrase)) != NULL;) {
        at += strlen(phrase);
        number = strtoll(at, NULL, 10);
    }
    return number > 0 ? number : 0;
}

static int64_t position_in(const char *message) {
    static const char *const phrases[] = {"while record ", "has position ", "record ", "position "};
    int64_t position = 0;
    for (size_t i = 0; i < sizeof phrases / sizeof *phrases && position == 0; i++) {
        position = number_after(message, phrases[i]);
    }
    return position;
}

static const char *liveness_reason(const char *message) {
    static const struct {
        const char *words;
        enum sim_reason_code reason;
    } rows[] = {{"never acknowledges", REASON_NEVER_ACKNOWLEDGES},
                {"it refuses record", REASON_RECORD_REJECTED},
                {"has not completed", REASON_RECORD_PENDING},
                {"call fails", REASON_CALL_FAILS}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (strstr(message, rows[i].words) != NULL) {
            return sim_reason_name(rows[i].reason);
        }
    }
    return "unknown";
}

/* "file:line" of "file:line: condition", or NULL. */
static char *location_in(const char *message) {
    const char *end = strstr(message, ": ");
    return end == NULL ? NULL : sim_must(strndup(message, (size_t)(end - message)));
}

void wg_violation_derive_fields(struct wg_result_violation *violation) {
    static const char unlisted[] = " further violations";
    const char *message = violation->message == NULL ? "" : violation->message;
    enum sim_invariant_code invariant = sim_invariant_named(violation->invariant);
    const char *reason = "unknown";
    char *rest;
    uint64_t count = strtoull(message, &rest, 10);
    if (strncmp(rest, unlisted, sizeof unlisted - 1) == 0) {
        reason = sim_reason_name(REASON_UNLISTED);
        violation->count = count;
    } else if (invariant == INVARIANT_LIVENESS) {
        reason = liveness_reason(message);
    } else if (invariant == INVARIANT_ASSERTION) {
        reason = sim_reason_name(REASON_ASSERTION_FAILED);
        violation->location = location_in(message);
    } else if (invariant == INVARIANT_EXPECTATION || invariant == INVARIANT_FAULT_TARGET) {
        violation->line = (uint32_t)number_after(message, " in line ");
    }
    violation->reason = sim_must_copy(reason);
    violation->position = position_in(message);
    violation->index = number_after(message, "entry ");
}
