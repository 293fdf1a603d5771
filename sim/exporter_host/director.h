/* Drives one exporter without a cluster: one instance for each partition, their timers, and a
 * virtual clock. The caller chooses the records, their order and the pauses between them. */
#ifndef SIM_EXPORTER_HOST_DIRECTOR_H
#define SIM_EXPORTER_HOST_DIRECTOR_H

#include "sim/exporter_host/plugin_port.h"

/* The caller sets the first group of members and zeroes the rest. The exporter is the first one of
 * the port, and runs on broker 0. Partitions count from 1. */
struct sim_director {
    struct sim_plugin_port *port;  /* borrowed */
    struct sim_services *services; /* borrowed; NULL unless the port has them */
    uint32_t partition_count;
    wg_time now;               /* advances with calls, timers and pauses */
    int64_t wall_offset_ms;    /* added to the exporter's wall clock */
    void (*before_call)(void *ctx); /* may be NULL */
    void *ctx;

    /* A call never returned or a timer failed; no more timers fire and nothing is retried. The
     * caller may set it too. */
    bool has_failed;
    bool must_reopen; /* the latest call has asked for that, which is up to the caller */
    wg_position replay_after; /* it has asked for the records after that; else WG_POSITION_NONE */

    /* Private. */
    struct sim_director_instance *instances;
    struct sim_director_timer *timers;
    size_t timer_count, timer_capacity;
    uint64_t calls;
    bool is_woken;
};

/* Starts the broker, which loads and validates the exporter. Call this first, and only once. */
bool sim_director_start(struct sim_director *d);
/* Frees the instances' positions and timers. Free the port first, because it may still wake. */
void sim_director_done(struct sim_director *d);

int64_t sim_director_wall_ms(const struct sim_director *d);
/* Of the exporter's slow timers (flush_timers.h), or 0. */
wg_time sim_director_longest_delay(const struct sim_director *d);
/* The highest acknowledged position, or WG_POSITION_NONE. */
wg_position sim_director_acknowledged(const struct sim_director *d, wg_partition_id partition);
/* Whether the instance's filter would let a broker pass the record on. */
bool sim_director_accepts(const struct sim_director *d, wg_partition_id partition,
                          const struct wg_record *record);

/* --- single steps ----------------------------------------------------------------------------- */

/* Makes one call and applies its actions. `request` needs only its kind, its partition and, for
 * EXPORT, its record. */
enum wg_plugin_result sim_director_call(struct sim_director *d, struct wg_plugin_call request);
/* Fires the earliest timer, and among equal ones the first that was set. False if none is due by
 * `limit`. */
bool sim_director_fire_timer(struct sim_director *d, wg_time limit);
/* The time until the next timer that is not due yet, but at most `most`. */
wg_time sim_director_next_delay(const struct sim_director *d, wg_time most);
/* Offers a record once, and waits for a pending result. Returns OK, FILTERED or FAILED. */
enum wg_plugin_result sim_director_try_export(struct sim_director *d, wg_partition_id partition,
                                              const struct wg_record *record);
/* After the caller has closed the instance: ends its timers and any failure. */
void sim_director_note_close(struct sim_director *d, wg_partition_id partition);
/* The next instance starts as on a broker without a snapshot. */
void sim_director_forget_position(struct sim_director *d, wg_partition_id partition);

/* --- sequences of steps, with a bounded number of retries ------------------------------------- */

/* Configures and opens the partition's instance. */
bool sim_director_open(struct sim_director *d, wg_partition_id partition);
/* Exports a record and waits for a pending result. Returns OK, FILTERED or FAILED. */
enum wg_plugin_result sim_director_export(struct sim_director *d, wg_partition_id partition,
                                          const struct wg_record *record);
/* Advances the clock, firing the timers of all partitions. */
void sim_director_pause(struct sim_director *d, wg_time duration);
/* Fires timers until `position` is acknowledged, for about half an hour of virtual time at most. */
void sim_director_await(struct sim_director *d, wg_partition_id partition, wg_position position);

/* --- hooks that a caller with services forwards ----------------------------------------------- */

/* `wake` of struct sim_plugin_port_options. */
void sim_director_wake(struct sim_director *d, const struct wg_plugin_call *waiting,
                       const uint32_t *timer);
/* `set_timer` of struct sim_services_ports. */
void sim_director_set_service_timer(struct sim_director *d, wg_time at, uint32_t what,
                                    uint64_t which);

#endif
