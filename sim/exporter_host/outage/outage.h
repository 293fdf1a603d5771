/* The checks that a scenario selects with its key `outage` (docs/reference/outages.md). They apply
 * to the first exporter. */
#ifndef SIM_EXPORTER_HOST_OUTAGE_H
#define SIM_EXPORTER_HOST_OUTAGE_H

#include "sim/base/text.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/world/spec/outage_check.h"

/* Numbers by which a retried batch is recognised in the requests of any protocol. */
enum sim_retry_mark {
    SIM_MARK_POSITION, /* of the record that the broker retries */
    SIM_MARK_KEY,
    SIM_MARK_EARLIER, /* the position of a record inside the batch */
    SIM_MARK_COUNT
};

struct sim_retry_copies {
    uint32_t retries;
    uint32_t copies[SIM_MARK_COUNT];
};

enum { SIM_BACKLOG_STEPS = 4 }; /* between samples, while the backlog doubles */

struct sim_backlog_sample {
    int64_t records, bytes; /* bytes <= 0: not measured */
    bool is_heap;           /* else resident memory */
};

/* Of a run; all zero at its start. */
struct sim_outage {
    struct sim_outage_counters counters;
    wg_time overtaken; /* by which clocks were moved after an attempt, or at the outage's end */
    struct sim_outage_clocks {
        bool is_down;
        bool is_stack_bounded, is_recursive;
        uint32_t depth; /* of the recursion, at the latest sample in this call */
        wg_time began, client_began, real_began;
        uint64_t call; /* of the latest failed attempt */
        uint32_t attempts;
        wg_time attempt_at, client_attempt_at;
    } clocks;
    struct sim_outage_copies {
        uint64_t call;
        int64_t marks[SIM_MARK_COUNT], previous;
        bool is_readable;
        struct sim_retry_copies current, suspected;
    } copies;
    struct sim_backlog_sample samples[SIM_BACKLOG_STEPS + 1]; /* the latest is last */
    struct sim_outage_stall {
        bool is_rejecting; /* or the latest record is pending */
        int32_t partition; /* of that record */
        wg_position position;
        wg_time since, busy_until;
    } stall;
};

/* --- notes.c: what a replay cannot observe again ---------------------------------------------- */

struct sim_outage_note {
    wg_time delay;          /* virtual time that passes in the call */
    enum sim_breach breach; /* if there is a text */
    uint16_t counted, with_copies;
    uint8_t was_retried, is_readable, was_too_slow;
    char text[320];
};
void sim_outage_apply(struct wg_exporter_ctx *ctx, const struct sim_outage_note *note);
bool sim_outage_replay_next(struct wg_exporter_ctx *ctx);
/* Whether that check applies to the instance's current call. */
bool sim_outage_checks(const struct wg_exporter_ctx *ctx, enum sim_outage_check check);

/* --- library_clocks.c ------------------------------------------------------------------------- */

void sim_outage_set_down(struct sim_plugin_port *port, bool is_down, wg_time now);
/* At any time in a call: moves the clocks of libraries up to virtual time. */
void sim_outage_catch_up(struct wg_exporter_ctx *ctx);
/* After a failed attempt: lets virtual time pass as the client's does. If the result is false, the
 * usual delays apply (retries.h). */
bool sim_outage_pace_attempt(struct wg_exporter_ctx *ctx);

/* --- retry_copies.c --------------------------------------------------------------------------- */

/* At any time in a call. */
void sim_outage_follow_retries(struct wg_exporter_ctx *ctx);
/* Takes the bytes that reach the server. `self` is the run's `copies`. */
void sim_outage_count_copies(void *self, text_view bytes);
/* Whether the copies follow the number of retries in two outages of different lengths. */
bool sim_copies_follow_retries(struct sim_retry_copies shorter, struct sim_retry_copies longer);

/* --- backlog_memory.c ------------------------------------------------------------------------- */

/* After a call has returned, or has begun to wait. */
void sim_outage_note_call(struct wg_exporter_ctx *ctx, const struct sim_plugin_outcome *outcome);
/* After a pending record was accepted. */
void sim_outage_note_completion(struct wg_exporter_ctx *ctx);
/* For how long the exporter has been blocking or rejecting records; 0 if it only gets none. */
wg_time sim_outage_time_not_accepting(const struct sim_outage *outage, wg_time now);
/* After an export call that accepted its record. */
bool sim_outage_wants_memory(const struct wg_exporter_ctx *ctx);
void sim_outage_note_memory(struct wg_exporter_ctx *ctx, int64_t bytes, bool is_heap);
enum sim_backlog_memory
sim_backlog_memory_of(const struct sim_backlog_sample samples[static SIM_BACKLOG_STEPS + 1]);

#endif
