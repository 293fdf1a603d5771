/* With `close: check`, close must return even if the sink stays down. */
#ifndef SIM_EXPORTER_HOST_CLOSE_LIMIT_H
#define SIM_EXPORTER_HOST_CLOSE_LIMIT_H

#include "waggle/exporter.h"
#include "waggle/ids.h"

struct sim_plugin_port;

/* Of the close call that is in progress. */
struct sim_close_watch {
    bool is_on, is_overdue;
    uint64_t call_id;
    int64_t began; /* real milliseconds if the exporter is isolated, otherwise virtual time */
    wg_time skipped; /* the instance's total when it began */
    wg_time withheld; /* likewise that of the run (clock/jumps.h) */
    wg_time slept;   /* in virtual time, by a program */
    uint32_t failures; /* of its operations on the sink */
};

/* While a call to an isolated exporter is waited for. Its client sleeps and times out in real
 * time, so its limit is `sink.stallLimit`, or longer with clock jumps. --debug has none. */
void sim_close_limit_watch(struct wg_exporter_ctx *ctx);
void sim_close_limit_note_sleep(struct wg_exporter_ctx *ctx, wg_time span);
/* sim_retry_delay, unless the heal phase waits for this call: more virtual time would then not end
 * its outage. */
wg_time sim_close_limit_retry_delay(const struct wg_exporter_ctx *ctx, uint32_t earlier);
/* In a replay: false unless the next recorded entry is an overdue close. */
bool sim_close_limit_replay_next(struct wg_exporter_ctx *ctx);
/* Whether the faults must stay, because some close is able to run, but has neither returned nor
 * exceeded its limit. */
bool sim_close_limit_is_pending(struct sim_plugin_port *port, wg_time now);

#endif
