/* What an observer has collected. Only the files of this folder use it. */
#ifndef SIM_EXPORTER_HOST_OBSERVATIONS_H
#define SIM_EXPORTER_HOST_OBSERVATIONS_H

#include "reports/evidence.h"
#include "sim/exporter_host/evidence/observer.h"

/* Bits, so that a search can name several. */
enum sim_event_kind {
    SIM_SAW_REQUEST = 1,
    SIM_SAW_WRITE = 2,
    SIM_SAW_COMMIT = 4,
    SIM_SAW_ACKNOWLEDGEMENT = 8,
    SIM_SAW_FAULT = 16, /* or a restart */
    SIM_SAW_REJECTION = 32,
    SIM_SAW_CAUGHT = 64,        /* an exception reached one of its handlers */
    SIM_SAW_ERROR = 128,        /* it reported an error or a warning */
    SIM_SAW_EXPORT_ERROR = 256, /* an error in export, which may only mean that a buffer is full */
    SIM_SAW_THREAD_DEATH = 512,
    SIM_SAW_ANY_REQUEST = SIM_SAW_REQUEST | SIM_SAW_WRITE | SIM_SAW_COMMIT,
    SIM_SAW_ANY_ERROR = SIM_SAW_CAUGHT | SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR | SIM_SAW_THREAD_DEATH
};
#define SIM_RESTART "restart" /* the text of such a fault */

struct sim_observed_event {
    enum sim_event_kind kind;
    uint32_t times; /* in a row; errors are listed one by one */
    wg_time at;
    uint64_t call;             /* the number of the latest call, ... */
    uint8_t call_kind;         /* ... its kind, ... */
    wg_partition_id partition; /* ... and its partition */
    wg_position position;      /* that was acknowledged, or else offered last */
    uint64_t signature;
    char *text;
    char *place;   /* of an error, or NULL */
    char *subject; /* the rejected request or the dead thread, or NULL */
};

struct sim_pending_record {
    struct wg_record record; /* owns its value, which is empty if too much is pending */
    wg_time at;
};

struct sim_pending_timer {
    uint32_t id;
    wg_time due;
};

/* The exporter in one partition. */
struct sim_observed_stream {
    wg_partition_id partition;
    wg_position offered, acknowledged;
    wg_time opened_at; /* 0 = never */
    wg_time since;     /* its last acknowledgement, or the first record after it */
    bool is_in_call, rejects_record, fails_to_open, has_acknowledged;
    struct sim_pending_record *records; /* the first unacknowledged ones, and a rejected one */
    size_t record_count, record_capacity, record_bytes;
    uint64_t writes;               /* of the exporter, at its last acknowledgement here */
    wg_position written;           /* the last one that it acknowledged after a write */
    wg_position gap_from, gap_end; /* the longest stretch between two writes that needed none */
    struct sim_pending_timer *timers;
    size_t timer_count, timer_capacity;
    wg_time last_timer_at; /* 0 = none has run since open */
};

struct sim_observer {
    struct sim_observer_options options;
    /* Those around faults and errors, and the latest ones. */
    struct sim_observed_event *events;
    size_t event_count, event_capacity;
    size_t kept;      /* the events before this index stay */
    bool has_trouble; /* since the last acknowledgement */
    uint64_t writes;
    uint64_t calls;
    uint8_t call_kind;
    struct sim_observed_stream *current;
    wg_time last_fault_at, last_write_at, longest_delay;
    bool knows_protocol;
    const char *server;
    char *waiting, *stacks;
    uint64_t acknowledged_intents[UINT8_MAX + 1]; /* by value type */
    struct sim_observed_stream streams[];
};

static inline uint64_t sim_intent_bit(const struct wg_record *record) {
    return UINT64_C(1) << record->intent % 64;
}

/* events.c */
struct sim_observed_event *sim_events_add(struct sim_observer *observer, enum sim_event_kind kind,
                                          text_view text);
void sim_events_remove(struct sim_observer *observer, size_t from, size_t end);
/* The first or the last event of these kinds from that time on, or NULL. */
const struct sim_observed_event *sim_events_first(const struct sim_observer *observer,
                                                  uint32_t kinds, wg_time since);
const struct sim_observed_event *sim_events_last(const struct sim_observer *observer,
                                                 uint32_t kinds, wg_time since);
/* Copies an error or a rejection, which may be NULL, into the evidence. */
void sim_events_quote(const struct sim_observer *observer, const struct sim_observed_event *event,
                      struct wg_evidence *evidence);

/* operations.c */
void sim_explain_damage(const struct sim_observer *observer,
                        const struct wg_result_violation *violation, struct wg_evidence *evidence);
/* The operations with which a stall began. To be freed; may be NULL. */
char *sim_operations_before_stall(const struct sim_observer *observer,
                                  const struct sim_observed_stream *stream);

/* pending_records.c */
void sim_pending_add(struct sim_observed_stream *stream, const struct wg_record *record,
                     wg_time now);
void sim_pending_remove(struct sim_observed_stream *stream, size_t from, size_t end);
size_t sim_pending_accepted(const struct sim_observed_stream *stream);
struct wg_phrase sim_pending_describe(const struct sim_observed_stream *stream);
/* Looks among the records up to `last_suspect` for the one that causes the evidence's error. */
void sim_pending_find_suspect(const struct sim_observed_stream *stream,
                              struct wg_evidence *evidence);
/* To be freed; NULL if it was not kept. */
char *sim_pending_last_json(const struct sim_observed_stream *stream);

#endif
