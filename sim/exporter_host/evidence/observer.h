/* Follows what a user's exporter does in a run, to explain a failure (reports/findings/evidence.h).
 * The functions that report something to it accept NULL, which stands for a built-in exporter. */
#ifndef SIM_EXPORTER_HOST_OBSERVER_H
#define SIM_EXPORTER_HOST_OBSERVER_H

#include "sim/base/text.h"
#include "waggle/node.h"

struct sim_file_operation;
struct sim_observer;
struct sim_secrets;
struct wg_evidence;
struct wg_result_violation;

/* Everything is borrowed. */
struct sim_observer_options {
    const char *exporter;
    uint32_t index;       /* among the scenario's exporters; UINT32_MAX in a reference run */
    const char *database; /* its `sink.database`, or NULL */
    uint32_t partitions;
    const wg_time *now, *t0;
    const struct sim_secrets *secrets;
    bool is_probe; /* see struct sim_run_options */
    /* Reports what another process has seen, before each call, return, acknowledgement and line of
     * the log. May be NULL. */
    void (*catch_up)(void);
};

struct sim_observer *sim_observer_new(struct sim_observer_options options);
void sim_observer_free(struct sim_observer *observer);

void sim_observe_call(struct sim_observer *observer, wg_node_id broker,
                      const struct wg_plugin_call *call);
/* A call that has waited continues. */
void sim_observe_resumption(struct sim_observer *observer, wg_node_id broker,
                            const struct wg_plugin_call *call);
void sim_observe_return(struct sim_observer *observer, const struct wg_plugin_call *call,
                        const struct wg_plugin_return *returned);
void sim_observe_acknowledgement(struct sim_observer *observer, wg_partition_id partition,
                                 wg_position position);
/* Returns whether the line is only a note of the Java host or of the Python hook. */
bool sim_observe_log(struct sim_observer *observer, int32_t level, text_view line);

enum sim_request_kind {
    SIM_REQUEST_OTHER, /* such as a login or a query */
    SIM_REQUEST_WRITE,
    SIM_REQUEST_COMMIT,
    SIM_REQUEST_BYTES /* on a TCP connection; ignored once its protocol is known */
};
void sim_observe_request(struct sim_observer *observer, enum sim_request_kind kind,
                         const char *request);
/* Bytes that are on their way to the sink, before the requests in them are reported. */
void sim_observe_payload(struct sim_observer *observer, text_view bytes);
/* `folder` is that of the run. */
void sim_observe_file(struct sim_observer *observer, const struct sim_file_operation *operation,
                      const char *folder, const char *description);
/* A power loss undoes the file's last writes, or else its creation or renaming. */
void sim_observe_unsynced(struct sim_observer *observer, const char *path, bool is_name);
/* `protocol`: the name of a wire protocol, or NULL. `request` is NULL if it is unknown. */
void sim_observe_rejection(struct sim_observer *observer, const char *protocol, const char *request,
                           text_view response);
/* The same for a write on a connection whose server is no longer the primary. */
void sim_observe_demotion(struct sim_observer *observer, const char *protocol, const char *request,
                          text_view response);
/* A failure of the latest request is a rejection, also that of one item in a bulk response. */
void sim_observe_http_response(struct sim_observer *observer, const char *request, uint32_t status,
                               text_view body);
void sim_observe_fault(struct sim_observer *observer, const char *fault);
/* Takes over both, which may be NULL: a line for each waiting thread, and the whole stacks. */
void sim_observe_threads(struct sim_observer *observer, char *waiting, char *stacks);
/* Takes it over: what the exporter may leak, or NULL. */
void sim_observe_growth(struct sim_observer *observer, char *growth);

/* In the order in which they explain each other. Recordings hold these numbers. */
enum sim_damage_kind : uint8_t { SIM_UNDAMAGED, SIM_MISSING, SIM_STORED_TWICE, SIM_CHANGED };
struct sim_damage {
    enum sim_damage_kind kind;
    wg_partition_id partition;
    wg_position position; /* 0 without a key: it is about totals, which no record stands for */
    wg_key key;           /* if not 0, it is about the entity with this key instead */
};
/* What the checks have found in the sink. */
void sim_observe_damage(struct sim_observer *observer, struct sim_damage damage);

/* --- conclusions ------------------------------------------------------------------------------ */

/* A fault, a failed call, an error of its sink, or one that it has reported. */
bool sim_observer_has_seen_trouble(const struct sim_observer *observer);
/* Including a restart or a new leader. Accepts NULL. */
bool sim_observer_has_seen_fault(const struct sim_observer *observer);

/* The state of the partition in which it has owed an acknowledgement for the longest time. */
struct sim_standstill {
    wg_time duration;      /* since the last acknowledgement or fault; 0 = it owes none */
    wg_time longest_delay; /* of its timers */
    uint32_t errors;       /* in that time, with the same signature */
    uint32_t rejections;   /* likewise */
    bool is_sending;       /* it has written during the last three quarters of that time */
    bool had_fault;        /* at any time of the run */
};
struct sim_standstill sim_observer_standstill(const struct sim_observer *observer);
/* After each return from a timer. If that has failed as hundreds before it, without a fault or an
 * acknowledgement in between, returns the least delay for the timers that it has scheduled; else 0.
 * The exporter then has as much time to recover as before, but needs far fewer calls to use it. */
wg_time sim_observer_back_off(struct sim_observer *observer);
/* `violation`: NULL for a stall that is still going on. */
struct wg_evidence *sim_observer_evidence(struct sim_observer *observer,
                                          const struct wg_result_violation *violation);
/* For a reference run, which gives up after a few attempts: only the error and its record. */
struct wg_evidence *sim_observer_last_failure(const struct sim_observer *observer);

#endif
