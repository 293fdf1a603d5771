/* `services:`, and the keys by which the rest of a scenario refers to a service or a real sink. */
#ifndef SIM_SCENARIO_LOAD_SERVICES_H
#define SIM_SCENARIO_LOAD_SERVICES_H

#include "sim/scenario/loader.h"

extern const struct sim_table sim_service_keys;

SIM_READER(sim_read_services);
/* The id of a service to its index + 1 (uint32_t). */
SIM_READER(sim_read_service);
/* The address of a real sink (char *). */
SIM_READER(sim_read_url);

/* Whether a service of that kind has the key. */
bool sim_service_has_key(uint32_t kind, const char *key);
/* After the keys of an exporter were read: checks its sink, and gives a built-in exporter that
 * needs a service and names none the first that fits, or a new one. */
void sim_load_sink(struct sim_loader *loader, const struct sim_yaml_node *node,
                   struct sim_exporter_options *exporter);
/* An error at `node` if fault `kind` is one of services and can hit none; `service` 0 = any. */
void sim_check_service_fault(struct sim_loader *loader, const struct sim_yaml_node *node,
                             uint32_t kind, uint32_t service);
void sim_service_options_done(struct sim_service_options *service);
/* The index + 1 of the service of that kind with the rank `nth`, from 0; it is added if there is
 * none. 0 after an error. */
uint32_t sim_provide_service(struct sim_loader *loader, const struct sim_yaml_node *node,
                             uint32_t kind, uint32_t nth);

#endif
