/* The member `work` in the JSON of a card or a search (sim/os/work.h). */
#ifndef SIM_KIT_WORK_JSON_H
#define SIM_KIT_WORK_JSON_H

#include <jansson.h>

/* The work of this command so far. */
json_t *kit_work_json(void);
/* Adds the work of a shard to `sum`. */
void kit_work_add(json_t *sum, json_t *work);

#endif
