/* What `${sink.url}` stands for. An isolated exporter may have an HTTP client of its own, so it is
 * given a port on the loopback interface, one for each process of its broker. What comes in there
 * during a call takes the same way as a request by host->http. */
#ifndef SIM_WORLD_PLUGIN_DOOR_H
#define SIM_WORLD_PLUGIN_DOOR_H

#include "sim/base/text.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/sink_access/silence.h"
#include "sim/exporter_host/sink_access/watchers.h"

/* Of one exporter on one broker. All-zero is closed. */
struct sim_plugin_door {
    char url[32];
    uint16_t proxy_port; /* 0 = it has no TCP proxy */
    uint16_t http_port;  /* 0 = it has no HTTP listener */
    char *args_json, *program_json; /* with the URL in them; NULL where the exporter has none */
    struct http_door *server;       /* NULL = nobody listens */
    struct sim_watcher watcher;     /* of the server, ... */
    struct sim_watchers *watchers;  /* ... in this list */
    struct sim_silence silence;
    struct text last_request; /* as it was recorded */
    bool client_has_left;     /* of the request that is about to be sent */
    bool is_exposed;          /* to faults, which spare calls such as `configure` */
    uint32_t refusals;        /* of connections, that no call has reported yet */
};

/* false: `message` says why not. */
bool sim_door_open(struct sim_plugin_door *door, const struct sim_plugin_port_options *port,
                   uint32_t exporter, char *message, size_t size);
/* Also closes the connections. */
void sim_door_stop_listening(struct sim_plugin_door *door);
void sim_door_close(struct sim_plugin_door *door);
struct sim_plugin_door *sim_door_of(const struct wg_exporter_ctx *ctx);

/* While the answer of the exporter's process is awaited, or before it is taken from the tape:
 * carries out the requests that have come. false: the broker has died, nobody will answer. */
bool sim_door_serve(struct wg_exporter_ctx *ctx);

#endif
