/* The words that a key of a scenario can take. */
#ifndef SIM_SCENARIO_WORD_LIST_H
#define SIM_SCENARIO_WORD_LIST_H

#include <stddef.h>

#define SIM_COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

struct sim_words {
    const char *const *names; /* names[i] stands for i */
    size_t count;
};

#endif
