/* Characters that only look like YAML's, as in text that was copied from a web page. Lines and
 * columns count from 1. Each function returns NULL if it finds none. */
#ifndef SIM_BASE_LOOKALIKES_H
#define SIM_BASE_LOOKALIKES_H

#include <stdint.h>

struct sim_lookalike {
    const char *bytes, *name, *remedy;
    const char *behind; /* it can break the syntax after these characters, and at the start of a
                           line; NULL: anywhere */
};

const struct sim_lookalike *sim_lookalike_at(const char *text);
/* Searches the line of a syntax error and the one before, and moves the position to the match. */
const struct sim_lookalike *sim_lookalike_near(const char *text, uint32_t *line, uint32_t *column);
/* Searches the word that begins at that position, and moves `column` to the match. */
const struct sim_lookalike *sim_lookalike_in_word(const char *text, uint32_t line,
                                                  uint32_t *column);

#endif
