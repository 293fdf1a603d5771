/* The sink of one worker, in its keeper: a folder, a database behind a proxy, or an HTTP server. */
#ifndef SIM_KIT_GUIDED_SINK_SERVER_H
#define SIM_KIT_GUIDED_SINK_SERVER_H

#include "sim/exporter_host/sink_access/reach.h"
#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"

struct kit_sink_server;

/* Sets the worker's args, folder and ports. These two leave the cause of a failure in its
 * `problem`, and the server must be closed in any case. */
bool kit_sink_server_open(const struct kit_target *target, struct kit_worker *worker,
                          struct kit_sink_server **ret_server);
bool kit_sink_server_empty(struct kit_sink_server *server);
/* For any request but KIT_EMPTY_SINK; see sink_reader.h. */
void kit_sink_server_read(struct kit_sink_server *server, enum kit_request request);
/* What the plugin may reach now. */
struct sim_reach *kit_sink_server_reach(struct kit_sink_server *server);
/* The plugin is about to connect to any address. The sink's port may then refuse it. */
void kit_sink_server_admit(struct kit_sink_server *server, const struct sockaddr_storage *address);
/* Whether a life can leave anything in it. */
bool kit_sink_server_keeps_data(const struct kit_sink_server *server);
/* It is readable when there is something to serve; -1 = never. */
int kit_sink_server_descriptor(const struct kit_sink_server *server);
void kit_sink_server_serve(struct kit_sink_server *server);
void kit_sink_server_close(struct kit_sink_server *server);

#endif
