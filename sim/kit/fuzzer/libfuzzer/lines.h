/* The coverage of a fuzzed plugin in lines of its source. The branches that a sanitizer adds are
 * left out, because only a bug reaches them. */
#ifndef SIM_KIT_GUIDED_LINES_H
#define SIM_KIT_GUIDED_LINES_H

#include "sim/kit/fuzzer/libfuzzer/board.h"

/* Only lines on which a branch or a function begins count. Both are 0 if none is known. */
struct kit_lines {
    uint32_t reached, count;
};

/* Lists the others in KIT_UNREACHED_FILE, in the board's folder. */
struct kit_lines kit_count_lines(const struct kit_board *board, const char *plugin);

#endif
