/* From which position on the capped streams and lists of a database are complete. */
#ifndef SIM_DATABASE_CAPS_H
#define SIM_DATABASE_CAPS_H

#include "sim/sinks/database/driver.h"

#include <jansson.h>

/* `caps` is an object, at first an empty one. Records come in the order of their rows. */
void sim_db_caps_add(json_t *caps, const struct sim_db_cell *cells, size_t count, int64_t partition,
                     int64_t position);
/* Earlier records of the partition may have been removed; 0 = none. `caps` may be NULL. */
int64_t sim_db_caps_oldest(json_t *caps, int64_t partition);

#endif
