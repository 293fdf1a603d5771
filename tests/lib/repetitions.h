/* How often a C test repeats itself with other seeds. */
#ifndef TESTS_LIB_REPETITIONS_H
#define TESTS_LIB_REPETITIONS_H

#include <stdint.h>
#include <stdlib.h>

/* `script/search sizes` runs all of them, and a regression test the first quarter. */
static inline uint32_t test_repetitions(uint32_t in_a_campaign) {
    return getenv("WAGGLE_CAMPAIGN") == NULL ? in_a_campaign / 4 : in_a_campaign;
}

#endif
