/* See result.h. Results are freed in result_parts.c. */
#include "reports/result.h"

#include <stdlib.h>

bool wg_violation_counts(const struct wg_result_violation *violation) {
    return !violation->expected && violation->tolerated == NULL;
}

void wg_result_answer_done(struct wg_result_answer *answer) {
    free(answer->action);
    free(answer->request);
    free(answer->body);
}
