/* Tells a new kind of file operation from a repetition, so that a sample of fault points can
 * include the rare ones, such as the rotation of a log. */
#ifndef SIM_EXPORTER_HOST_OPERATION_KINDS_H
#define SIM_EXPORTER_HOST_OPERATION_KINDS_H

#include <stdbool.h>
#include <stdint.h>

#define SIM_OPERATION_KINDS_MAX 128u /* random file names make every operation a new kind */

struct sim_operation_kinds {
    uint64_t seen[SIM_OPERATION_KINDS_MAX];
    uint32_t count;
};

/* A kind is the description of an operation and that of its predecessor, without their digits.
 * True if this is the first of its kind. `previous` belongs to one exporter instance, from 0. */
bool sim_operation_kinds_add(struct sim_operation_kinds *kinds, uint64_t *previous,
                             const char *description);

#endif
