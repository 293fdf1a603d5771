/* What an observer has collected. Only the files of this folder use it. */
#ifndef SIM_EXPORTER_HOST_OBSERVATIONS_H
#define SIM_EXPORTER_HOST_OBSERVATIONS_H

#include "reports/findings/evidence.h"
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
    SIM_SAW_REPLACEMENT = 1024,   /* of a file, or its removal */
    SIM_SAW_FORMER_LEADER = 2048, /* it begins to write after its successor has written */
    SIM_SAW_DEMOTION = 4096,      /* a write is rejected on a connection to a former primary */
    SIM_SAW_UNSYNCED = 8192,      /* a power loss undoes a file's writes, or its name */
    SIM_SAW_ANY_REQUEST = SIM_SAW_REQUEST | SIM_SAW_WRITE | SIM_SAW_COMMIT | SIM_SAW_REPLACEMENT,
    SIM_SAW_ANY_ERROR = SIM_SAW_CAUGHT | SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR | SIM_SAW_THREAD_DEATH
};
/* The texts of such faults. */
#define SIM_RESTART "restart"
#define SIM_NEW_LEADER "new leader"
/* Precedes the file in the text of SIM_SAW_UNSYNCED, if its contents are not what is undone. */
#define SIM_UNSYNCED_NAME "the name of "

struct sim_observed_event {
    enum sim_event_kind kind;
    uint32_t times; /* in a row; errors are listed one by one */
    wg_time at;
    uint64_t tick;             /* orders events, deliveries and payloads */
    bool is_usual;             /* the passing part of the run has this error too */
    bool follows_omission;     /* events before it were dropped */
    uint64_t call;             /* the number of the latest call, ... */
    uint8_t call_kind;         /* ... its kind, ... */
    wg_partition_id partition; /* ... and its partition */
    wg_position position;      /* that was acknowledged, or else offered last */
    uint64_t signature;
    int64_t bytes; /* of writes to a file */
    bool syncs;    /* its file, or all files */
    uint64_t last_sync_tick; /* of SQLite, at a power loss */
    char *text;
    char *place;   /* of an error, or the former name of a file, or NULL */
    char *subject; /* the rejected request, the dead thread or the file, or NULL */
};

struct sim_trail_record {
    wg_position position;
    wg_key key;
    uint64_t received, acknowledged, received_again; /* ticks; 0 = never */
    uint32_t bytes;                                  /* of its value */
    uint8_t record_type, value_type, intent;
    enum sim_damage_kind damage;
    bool is_filtered;
    bool is_of_entity; /* that is damaged, possibly by another of its events */
};

/* A number in a request that may be a position or a key. */
struct sim_mention {
    int64_t number;
    uint64_t tick, call;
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
    uint64_t opened_tick;
    struct sim_failing_timers { /* with the same error, since the last fault or acknowledgement */
        uint64_t signature, first_tick;
        wg_time since;
        uint32_t count;
    } failing;
    wg_node_id leader; /* the broker that has opened it last */
    bool has_leader_written, is_former_leader_writing;
    struct sim_trail_record *trail; /* all records, by position */
    size_t trail_count, trail_capacity, trail_acknowledged;
    struct sim_mention *mentions;
    size_t mention_count, mention_capacity;
    uint64_t mentions_end; /* the tick at which they reached their limit, or 0 */
};

struct sim_observer {
    struct sim_observer_options options;
    /* Those around faults and errors, and the latest ones. */
    struct sim_observed_event *events;
    size_t event_count, event_capacity;
    size_t kept;      /* the events before this index stay */
    bool has_trouble; /* since the last acknowledgement */
    bool had_trouble; /* at any time; also a failed call */
    uint64_t writes;
    uint64_t calls, ticks;
    uint8_t call_kind;
    wg_node_id caller;                          /* the broker */
    uint64_t last_fault_tick, transaction_tick; /* the latter: when SQLite began its last one */
    uint64_t last_sync_tick;                    /* of one of SQLite's files */
    char sqlite_file[64];                       /* empty if none was seen */
    struct sim_observed_stream *current;
    wg_time last_fault_at, last_write_at, longest_delay;
    bool knows_protocol;
    enum sim_damage_kind damage_of_totals;
    const char *server;
    char *waiting, *stacks;
    char *growth; /* see sim_observe_growth */
    uint64_t acknowledged_intents[UINT8_MAX + 1]; /* by value type */
    struct sim_observed_stream streams[];
};

static inline uint64_t sim_intent_bit(const struct wg_record *record) {
    return UINT64_C(1) << record->intent % 64;
}

static inline bool sim_undoes_name(const struct sim_observed_event *event) {
    return strncmp(event->text, SIM_UNSYNCED_NAME, strlen(SIM_UNSYNCED_NAME)) == 0;
}

static inline bool sim_is_new_instance(const struct sim_observed_event *event) {
    return strcmp(event->text, SIM_RESTART) == 0 || strcmp(event->text, SIM_NEW_LEADER) == 0;
}

/* events.c */
struct sim_observed_event *sim_events_add(struct sim_observer *observer, enum sim_event_kind kind,
                                          text_view text);
void sim_events_note_write(struct sim_observer *observer);
void sim_events_remove(struct sim_observer *observer, size_t from, size_t end);
/* The first or the last unusual event of these kinds from that time on, or NULL. */
const struct sim_observed_event *sim_events_first(const struct sim_observer *observer,
                                                  uint32_t kinds, wg_time since);
const struct sim_observed_event *sim_events_last(const struct sim_observer *observer,
                                                 uint32_t kinds, wg_time since);
/* Copies an error or a rejection, which may be NULL, into the evidence. */
void sim_events_quote(const struct sim_observer *observer, const struct sim_observed_event *event,
                      struct wg_evidence *evidence);

/* operations.c */

/* The unusual events of one partition between two indexes. */
struct sim_episode {
    const struct sim_observer *observer;
    wg_partition_id partition;
    size_t start, end; /* `end` is the index after the last one */
};
/* To the next acknowledgement; the second also reaches back to the previous one. */
struct sim_episode sim_episode_from(const struct sim_observer *observer,
                                    const struct sim_observed_event *first);
struct sim_episode sim_episode_around(const struct sim_observer *observer,
                                      const struct sim_observed_event *event);
bool sim_episode_has(struct sim_episode episode, size_t index, uint32_t kinds);
const struct sim_observed_event *sim_episode_first(struct sim_episode episode, uint32_t kinds);
const struct sim_observed_event *sim_episode_last(struct sim_episode episode, uint32_t kinds);
/* The first error of these kinds. A library may log a remark in the same call, so an exception that
 * has passed through the exporter's own code in that call comes first. */
const struct sim_observed_event *sim_episode_error(struct sim_episode episode, uint32_t kinds);
/* Continues the line with the operations near `focus`, the first failures, and the last ones. */
void sim_episode_put(struct sim_episode episode, const struct sim_observed_event *focus,
                     struct text *out);
/* The operations with which a stall began. To be freed; may be NULL. */
char *sim_operations_before_stall(const struct sim_observer *observer,
                                  const struct sim_observed_stream *stream);

/* trail.c */
void sim_trail_add(struct sim_observer *observer, const struct wg_record *record);
void sim_trail_acknowledge(struct sim_observed_stream *stream, wg_position position, uint64_t tick);
struct sim_trail_record *sim_trail_find(const struct sim_observed_stream *stream,
                                        wg_position position);
bool sim_trail_is_same_kind(const struct sim_trail_record *one,
                            const struct sim_trail_record *other);
struct wg_phrase sim_trail_kind(const struct sim_trail_record *record);
/* The record's position or key, if the requests show the undamaged records of its kind by that.
 * Otherwise 0: they may be compressed or encrypted, or only update a total. */
int64_t sim_trail_number(const struct sim_observed_stream *stream,
                         const struct sim_trail_record *record, bool by_key);
/* The last one between two ticks, or NULL. */
const struct sim_mention *sim_trail_mention(const struct sim_observed_stream *stream,
                                            int64_t number, uint64_t from, uint64_t end);

/* files.c */

/* The event that has discarded a file which the batch wrote to, or NULL. */
const struct sim_observed_event *sim_files_replacement(struct sim_episode batch);
/* The power loss that has undone the batch's file before any sync of it, or NULL. */
const struct sim_observed_event *sim_files_unsynced(struct sim_episode batch);

/* removals.c */

/* Not in SQL, where a failed statement may take its transaction with it. */
bool sim_only_removes(const char *request);
struct sim_removal {
    const struct sim_observed_event *event; /* NULL = none */
    bool names_record;                      /* by its position or key */
};
/* A successful request after the record's delivery that removes data. `table` may be NULL. */
struct sim_removal sim_find_removal(const struct sim_observer *observer,
                                    const struct sim_observed_stream *stream,
                                    const struct sim_trail_record *record, const char *table);

/* contrast.c */
enum sim_passing_part {
    SIM_ONLY_OPEN_PASSED, /* any batch may have done the damage */
    SIM_UNDAMAGED_PASSED,
    SIM_PASSED_UNTIL_STALL
};
/* Sets `is_usual` of the events until the second is called, and lists those errors. */
void sim_contrast_mark(struct sim_observer *observer, enum sim_passing_part part,
                       struct wg_evidence *evidence);
/* Also marks the rejections of requests that only remove data, which explain no missing record. */
void sim_contrast_mark_clean_ups(struct sim_observer *observer, struct wg_evidence *evidence);
void sim_contrast_clear(struct sim_observer *observer);

/* fate.c */
struct sim_fate {
    enum wg_fate kind;
    const struct sim_observed_event *event; /* that has led to it, or NULL */
    struct wg_phrase words;                 /* may be empty */
    bool is_given_up;                       /* nothing was written after the error */
};
struct sim_fate sim_fate_of(const struct sim_observer *observer,
                            const struct sim_observed_stream *stream,
                            const struct sim_trail_record *record,
                            const struct wg_result_violation *violation);
/* From the record's delivery to its acknowledgement. */
struct sim_episode sim_batch_of(const struct sim_observer *observer,
                                const struct sim_observed_stream *stream,
                                const struct sim_trail_record *record);

/* distinction.c */

/* Says what the damaged records have that no intact one has, if anything. */
void sim_explain_distinction(const struct sim_observer *observer,
                             const struct sim_trail_record *subject, bool met_fault,
                             struct wg_evidence *evidence);

/* retry.c */

/* The request with which a failed write was repeated without its body, or NULL. */
const struct sim_observed_event *sim_empty_retry(struct sim_episode episode);
/* Says what the requests after the episode's first failure had. `record` is lost, or NULL. */
void sim_explain_retry(struct sim_episode episode, const struct sim_trail_record *record,
                       struct wg_evidence *evidence);

/* damage.c */
void sim_explain_damage(struct sim_observer *observer, const struct wg_result_violation *violation,
                        struct wg_evidence *evidence);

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
