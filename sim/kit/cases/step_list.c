/* See step_list.h. */
#include "sim/kit/cases/step_list.h"

#include <stdlib.h>

void kit_steps_done(struct kit_steps *steps) {
    free(steps->handler);
    free(steps->file);
    free(steps->items);
    *steps = (struct kit_steps){0};
}
