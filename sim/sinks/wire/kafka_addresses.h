/* Makes the addresses that a Kafka server advertises lead to the proxy. */
#ifndef SIM_WIRE_KAFKA_ADDRESSES_H
#define SIM_WIRE_KAFKA_ADDRESSES_H

#include "sim/sinks/wire/kafka_fields.h"
#include "sim/sinks/wire/wire.h"

/* Whether the response to this request can hold an address. */
bool kafka_advertises(struct kafka_header request);
/* Adds the response to `to_client`. It stays unchanged if it is malformed, or if the cluster has
 * several brokers: the proxy leads to only one of them. */
void kafka_pass_with_own_address(struct sim_wire_session *session, struct kafka_header request,
                                 text_view response);

#endif
