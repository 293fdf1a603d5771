/* See assertion.h. */
#include "reports/findings/assertion.h"

#include "reports/findings/traits.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#define BECAUSE " because" /* it would end a known failure */
enum { LABEL_MAX = 50 };

bool wg_is_user_assertion(const struct wg_result_violation *violation) {
    return wg_has_reason(violation, REASON_ASSERTION) && violation->message != NULL;
}

/* Without numbers and quotation marks. The user's own text follows the first colon. */
static text_view longest_phrase(const char *message) {
    text_view longest = text_of("");
    for (const char *at = message + strcspn(message, ":"); *at != '\0'; at++) {
        size_t len = isalpha((unsigned char)*at) ? strcspn(at, "0123456789'\"\\") : 0;
        const char *because = len == 0 ? NULL : strstr(at - 1, BECAUSE);
        if (because != NULL && because < at + len) {
            len = because > at ? (size_t)(because - at) : 0;
        }
        while (len > LABEL_MAX || (len > 0 && !isalpha((unsigned char)at[len - 1]))) {
            len--;
        }
        longest = len > longest.len ? (text_view){at, len} : longest;
    }
    return longest;
}

text_view wg_assertion_label(const struct wg_result_violation *violation) {
    const char *place = strrchr(violation->message, '('); /* such as (Test.java:17) */
    return place != NULL && fnmatch("(*.*:[0-9]*)", place, 0) == 0
               ? text_of(place)
               : longest_phrase(violation->message);
}

bool wg_assertions_differ(const struct wg_result_violation *a,
                          const struct wg_result_violation *b) {
    return wg_is_user_assertion(a) && wg_is_user_assertion(b)
               ? !text_equal(wg_assertion_label(a), wg_assertion_label(b))
               : wg_is_user_assertion(a) || wg_is_user_assertion(b);
}
