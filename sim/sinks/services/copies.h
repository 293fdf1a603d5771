/* Lets a service tell the checkers why it holds a record twice. */
#ifndef SIM_SERVICES_COPIES_H
#define SIM_SERVICES_COPIES_H

#include "sim/sinks/services/service.h"

/* Whether the service holds exactly one copy of the record. Never in a reference run. */
bool sim_service_holds_once(const struct sim_service *service,
                            const struct sim_held_record *record);
/* The second copy has the ID of the first, but had to go to another index: that of another
 * version of Zeebe, or else the successor of an index that was rolled over. */
void sim_service_note_other_index(struct sim_service *service, const struct sim_held_record *record,
                                  bool has_other_version);

#endif
