/* Clock jumps (docs/reference/time.md): while all programs of a run sleep and no real server
 * owes them a response, their clocks move to the next deadline. They all move together, so a run
 * has one "client time": real time plus all that was skipped. */
#ifndef SIM_EXPORTER_HOST_JUMPS_H
#define SIM_EXPORTER_HOST_JUMPS_H

#include "sim/os/own_time.h"
#include "waggle/exporter.h"
#include "waggle/ids.h"

struct sim_plugin_port;
struct sim_program_clock;

/* Of a run; all zero at its start. Moments are in client time. */
struct sim_jumps {
    struct sim_program_clock *clocks;
    wg_time skipped, skipped_in_calls;
    int64_t began; /* see `run_began` in wg_clock_shared */
    wg_time lead; /* the port's `clock_lead` */
    wg_time last_jump_at;
    wg_time quiet_since; /* the latest fault or response, or the start of `close` */
    int64_t pause;       /* real time before the next attempt */
    uint32_t polls_left; /* sleeps after a response that may still be skipped */
    uint32_t idle_polls; /* such sleeps that were skipped since the last acknowledgement */
    int64_t first_poll;  /* the real time of the first of those */
    uint32_t timer_rounds; /* of library_timers.h, since the last progress */
    uint32_t virtual_rounds; /* the same, for clocks that follow */
    wg_time granted;       /* real time that it has waited instead */
    wg_time skips_until;   /* the current call's sleeps are skipped up to then, without a fault */
    wg_time followed;      /* the part of `skipped` that only keeps up with virtual time */
    uint64_t wakes;        /* of threads, for that purpose */
    uint64_t progress;     /* acknowledgements of new positions */
    uint64_t offers;       /* of records, without the retries */
    uint64_t faults, file_errors, responses, opens;
    bool had_response; /* since the last jump */
    bool is_granting;  /* Waggle waits only in case a thread of the exporter needs the time */
    bool is_racing;    /* calls do not wait for threads that are at work; set by the user */
    bool is_simulated; /* what the port takes for a real HTTP server; set by the user */
    bool is_closing, has_hang, has_own_clock;
    bool is_off;       /* by the user, or for a debugger */
    bool has_late_request; /* of a thread that follows real time, in one of the timer_rounds */
    bool is_held_up;       /* the awaited process had no time at all, when it was last looked at */
    pid_t awaited;         /* that process; 0 = there was no wait in this call */
    struct sim_own_time awaited_time;
    wg_time withheld; /* real time that the machine has kept from awaited processes */
    char behind[240];      /* why a clock has fallen behind (behind.h), or empty */
};

/* Without a fault, so much of the sleeps in one call of native code is skipped. */
#define SIM_SKIPPED_IN_CALL (10 * WG_MINUTE)

/* From now on, that process jumps with the others of the run. */
void sim_jumps_join(struct sim_jumps *jumps, struct sim_program_clock *clock);
/* Before each call of a process. It may come from an earlier run. */
void sim_jumps_begin_call(struct sim_jumps *jumps, struct sim_program_clock *clock, bool is_close);
void sim_jumps_done(struct sim_jumps *jumps);
/* Waggle itself listens on that port of the loopback interface. */
void sim_jumps_note_own_port(uint16_t number);
/* So does another process of Waggle, which keeps `server` up to date. */
enum sim_server_state : int { SIM_SERVER_IDLE, SIM_SERVER_BUSY, SIM_SERVER_UNKNOWN };
struct sim_keepers_server {
    _Atomic enum sim_server_state state;
    _Atomic uint16_t silent_port; /* of a client that will get no response, or 0 */
};
void sim_jumps_note_keepers_port(uint16_t number, const struct sim_keepers_server *server);
/* An operation on the sink has met a fault, or has got its response. */
void sim_jumps_note_fault(struct wg_exporter_ctx *ctx);
void sim_jumps_note_response(struct sim_jumps *jumps);
/* The exporter has acknowledged more. */
void sim_jumps_note_progress(struct sim_jumps *jumps);
/* The real time for which the exporter has been polling in vain, if no fault and no other instance
 * can have left a lease on its server; otherwise 0. */
int64_t sim_jumps_unexplained_polling(const struct sim_jumps *jumps);
/* Waggle has ended a silence; the client may back off now. */
void sim_jumps_expect_wait(struct sim_jumps *jumps);
/* A fault still affects a connection, so the client is not merely polling its server. */
void sim_jumps_keep_going(struct sim_jumps *jumps);

/* Client time. */
wg_time sim_jumps_now(const struct sim_jumps *jumps);
/* Real time plus what was skipped while the calls of that instance were awaited. */
wg_time sim_jumps_time_of(const struct wg_exporter_ctx *ctx);
/* Brings `withheld` up to date, and returns it. */
wg_time sim_jumps_withheld(struct sim_jumps *jumps);
/* Whether the clocks have jumped within the exporter's `sink.stallLimit`. */
bool sim_jumps_are_recent(const struct sim_plugin_port *port, uint32_t exporter);
/* The client time for which the exporter may wait if the clocks jump; and as things stand. */
wg_time sim_jumps_long_limit(const struct sim_plugin_port *port, uint32_t exporter);
wg_time sim_jumps_limit(const struct sim_plugin_port *port, uint32_t exporter);
/* Whether a call that has lasted so long will never return: it has slept beyond every limit.
 * Jumps then stop until the next call. */
bool sim_jumps_show_hang(struct sim_plugin_port *port, wg_time lasted);

/* Like sim_watchers_wait, but it may ask for one move (move.h) instead of waiting. */
bool sim_jumps_wait(struct sim_plugin_port *port, struct wg_exporter_ctx *caller, int fd,
                    short events, int limit_ms);
/* For how long the instance's process will do nothing unless Waggle wakes it. Not positive if that
 * is unknown, or if a thread is running. */
wg_time sim_jumps_time_asleep(const struct wg_exporter_ctx *ctx, bool *ret_is_running);
/* Whether the run has a reason to skip a sleep that is not part of virtual time. */
bool sim_jumps_have_reason(const struct sim_plugin_port *port);
/* Whether the process may be waiting for a server that Waggle cannot see. `polls` is that of
 * sleepers.h. It may be called on any thread. */
bool sim_jumps_may_await_server(const struct sim_program_clock *clock, bool polls);
/* How much more may be skipped in this run, in order to follow virtual time or otherwise. */
wg_time sim_jumps_allowance(const struct sim_plugin_port *port, bool is_to_follow);

#endif
