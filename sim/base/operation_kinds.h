/* Tells a new kind of operation on a sink from a repetition, so that a sample of fault points can
 * include the rare ones, such as the rotation of a log. */
#ifndef SIM_BASE_OPERATION_KINDS_H
#define SIM_BASE_OPERATION_KINDS_H

#include "sim/base/text.h"

#include <stdint.h>

#define SIM_OPERATION_KINDS_MAX 128u /* random names make every operation a new kind */

struct sim_operation_kinds {
    uint64_t seen[SIM_OPERATION_KINDS_MAX];
    uint32_t count;
};

/* Mixes `text`, without its digits, into a kind. */
uint64_t sim_operation_kind(uint64_t kind, text_view text);
/* True if this is the first of its kind. */
bool sim_operation_kinds_add(struct sim_operation_kinds *kinds, uint64_t kind);

#endif
