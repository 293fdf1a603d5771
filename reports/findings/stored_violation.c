/* The only code that parses the message of a violation. The phrases are those that older builds
 * wrote: do not update them when messages are reworded. */
#include "reports/findings/stored_violation.h"

#include "reports/fields.h"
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

/* "file:line" of "file:line: condition", or null. */
static json_t *location_in(const char *message) {
    const char *end = strstr(message, ": ");
    return end == NULL ? json_null() : json_stringn(message, (size_t)(end - message));
}

void wg_violation_derive_fields(json_t *violation) {
    static const char unlisted[] = " further violations";
    const char *message = wg_text_field(violation, "message");
    enum sim_invariant_code invariant = sim_invariant_named(wg_text_field(violation, "invariant"));
    const char *reason = "unknown";
    char *rest;
    json_int_t count = strtoll(message, &rest, 10);
    if (strncmp(rest, unlisted, sizeof unlisted - 1) == 0) {
        reason = sim_reason_name(REASON_UNLISTED);
        json_object_set_new(violation, "count", json_integer(count));
    } else if (invariant == INVARIANT_LIVENESS) {
        reason = liveness_reason(message);
    } else if (invariant == INVARIANT_ASSERTION) {
        reason = sim_reason_name(REASON_ASSERTION_FAILED);
        json_object_set_new(violation, "location", location_in(message));
    } else if (invariant == INVARIANT_EXPECTATION || invariant == INVARIANT_FAULT_TARGET) {
        json_object_set_new(violation, "line", json_integer(number_after(message, " in line ")));
    }
    json_object_set_new(violation, "reason", json_string(reason));
    json_object_set_new(violation, "position", json_integer(position_in(message)));
    json_object_set_new(violation, "index", json_integer(number_after(message, "entry ")));
}
