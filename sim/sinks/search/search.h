/* The service `search`, for the member `search` of struct sim_services_ports. */
#ifndef SIM_SINKS_SEARCH_SEARCH_H
#define SIM_SINKS_SEARCH_SEARCH_H

#include "sim/sinks/services/service.h"

extern const struct sim_service_type sim_search_service;
extern const struct sim_service_type sim_unchecked_search_service; /* for runs without checkers */

#endif
