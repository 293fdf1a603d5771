/* Requests at a loopback port that a silent service never answers. Their connections stay open
 * until the client's own timeout, which counts client time, closes one; a client that still waits
 * after sim_jumps_limit violates `plugin-contract`. Once either is known of an exporter, further
 * such silences of the run close the connection at once; those after the headers count apart. A
 * client that leaves the connection open has given up when it has acknowledged the records that it
 * had, and has sent again or got the headers. */
#ifndef SIM_EXPORTER_HOST_SILENCE_H
#define SIM_EXPORTER_HOST_SILENCE_H

#include "sim/world/spec/scenario.h"
#include "waggle/exporter.h"

/* Of one port. All zero: no response is withheld. */
struct sim_silence {
    bool is_on;
    bool has_headers;         /* only the rest of the body is withheld */
    bool has_sent_again;      /* a request has come since the last response was withheld */
    wg_time began_at;         /* virtual time of that */
    wg_time failed_at;        /* ... and of the last request that failed */
    wg_time call_at;          /* tells the current call from the next */
    int64_t waiting_since_ms; /* client time, moved forward by what does not count as waiting */
    int64_t watched_ms;       /* client time of the last check */
};

/* Of one instance. */
struct sim_silence_backlog {
    wg_position offered;
    wg_position before_silence; /* `offered` when the silence began ... */
    wg_time began_at;           /* ... that has this time */
};

/* Withholds the response to the current request of the instance's port, except for `start`. false:
 * it is not withheld, as nothing more can be learned from that. */
bool sim_silence_begin(struct wg_exporter_ctx *ctx, struct wg_exporter_str start);
void sim_silence_note_request(struct wg_exporter_ctx *ctx, bool has_failed);
/* To be called before and regularly during each call. May wait for the client's timeout. */
void sim_silence_watch(struct wg_exporter_ctx *ctx);
/* In a replay: repeats the violation if that is the next recorded entry. */
bool sim_silence_replay_next(struct wg_exporter_ctx *ctx);

#endif
