/* Remembers an exporter's first failed case from one card to the next. */
#ifndef SIM_KIT_LAST_FAILURE_H
#define SIM_KIT_LAST_FAILURE_H

#include "sim/kit/card/trials.h"

/* The name of that case; empty if there is none. */
struct wg_phrase kit_last_failure_read(const struct kit_test *test);
void kit_last_failure_write(const struct kit_test *test);

#endif
