/* The IDs of the simulated clients' requests. */
#ifndef SIM_BASE_REQUEST_IDS_H
#define SIM_BASE_REQUEST_IDS_H

#include <stdint.h>

#define REQUEST_SLOT_BITS 16u /* of a request's ID */

/* Requests are numbered consecutively from 1, in the order in which they are sent. */
static inline uint64_t sim_request_number(uint64_t id) { return id >> REQUEST_SLOT_BITS; }

#endif
