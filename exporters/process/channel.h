/* Memory that a host shares with a process that runs exporters for it, and whose turn it is. Only
 * the side whose turn it is touches the rest; the other one waits. A turn costs microseconds, so
 * that a record at a time can go there and back. */
#ifndef WG_EXPORTERS_CHANNEL_H
#define WG_EXPORTERS_CHANNEL_H

#include "exporters/clock-hook/shared.h"

#include <stdint.h>

#define WG_CHANNEL_ROOM (16u << 20) /* each way; pages that nobody touches cost nothing */

enum wg_channel_turn : uint32_t { WG_TURN_HOST, WG_TURN_EXPORTERS };

struct wg_channel {
    enum wg_channel_turn turn;
    uint32_t to_exporters_len, to_host_len;
    uint32_t asleep[2]; /* by enum wg_channel_turn: that side waits and does not look */
    uint32_t waits_at_acknowledge; /* the host may kill the process there */
    uint32_t accepts_puts;         /* for certain, until the host's next turn */
    uint32_t wants_release;        /* from the tracer, for gdb; set at any time */
    struct wg_clock_shared clock;  /* used at any time too */
    uint8_t to_exporters[WG_CHANNEL_ROOM];
    uint8_t to_host[WG_CHANNEL_ROOM];
};

/* New shared memory and its descriptor, or NULL and errno. */
struct wg_channel *wg_channel_new(int *ret_fd);
/* The same memory in the other process; NULL: the descriptor is none of those. */
struct wg_channel *wg_channel_map(int fd);
void wg_channel_unmap(struct wg_channel *channel);

/* `doorbell`: a socket that wakes a host in wg_channel_poll; -1 on the side of the host. An eventfd
 * would be slower: a traced process is stopped at each write(), but not at send(). */
void wg_channel_give(struct wg_channel *channel, enum wg_channel_turn to, int doorbell);
/* Waits for the turn; false: `gone`, asked now and then, says that the other process has ended. */
bool wg_channel_wait(struct wg_channel *channel, enum wg_channel_turn mine, bool (*gone)(void *),
                     void *ctx);
/* The same for a host that also serves descriptors: `gone` itself waits, for the doorbell too. */
bool wg_channel_poll(struct wg_channel *channel, bool (*gone)(void *), void *ctx);

#endif
