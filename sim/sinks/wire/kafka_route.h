/* Lets an exporter change only the topics of the URL, which are the route's `database`. */
#ifndef SIM_WIRE_KAFKA_ROUTE_H
#define SIM_WIRE_KAFKA_ROUTE_H

#include "sim/sinks/wire/kafka_fields.h"
#include "sim/sinks/wire/wire.h"

/* `list` is separated by commas, and `*` stands for any text. Kafka's own topics are in no list. */
bool kafka_is_listed(const char *list, text_view topic);
/* Whether the request may be sent. If not, it has been refused. */
bool kafka_route_request(struct sim_wire_session *session, text_view message);
/* Notes the IDs of the listed topics, which newer requests have in place of names. */
void kafka_route_response(struct sim_wire_route *route, struct kafka_header request,
                          text_view message);

#endif
