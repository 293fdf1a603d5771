/* Messages between brokers, requests of clients and replies to them. */
#ifndef SIM_CLUSTER_TRANSPORT_H
#define SIM_CLUSTER_TRANSPORT_H

#include "waggle/node.h"

struct sim_actor;
struct sim_broker;
struct sim_cluster;
struct sim_item;

/* A job of `from` sends it; takes over the reference. */
void sim_transport_send(struct sim_cluster *c, const struct sim_actor *from,
                        struct wg_message *message);
/* The current step of `actor` has handled a command from another partition. */
void sim_transport_command_handled(const struct sim_actor *actor, const struct wg_message *message);
/* A fault holds or drops the item: marks it, if it is a message, request or response. */
void sim_transport_mark(struct sim_cluster *c, const struct sim_item *item);
/* A client sends it; copied. `ctx` = the cluster. */
void sim_transport_request(void *ctx, wg_node_id node, const struct wg_request *request);
/* A broker answers a client; takes over the reference on its value. */
void sim_transport_reply(struct sim_cluster *c, const struct sim_broker *from,
                         struct wg_reply *reply);

/* SIM_ITEM_MESSAGE, _REQUEST and _REPLY: arrive, or are dropped when the run is over. */
void sim_transport_message_arrives(struct sim_cluster *c, const struct sim_item *item);
void sim_transport_request_arrives(struct sim_cluster *c, const struct sim_item *item);
void sim_transport_reply_arrives(struct sim_cluster *c, const struct sim_item *item);
void sim_transport_drop_message(void *message);
void sim_transport_drop_reply(void *reply);

#endif
