/* What a simulated service is made of: a request goes in, an answer comes out, at one moment of
 * virtual time. The way there and back, and all that can go wrong on it, is not its concern.
 *
 * A service tells which records it holds, and the judges decide on that. A record is held from the
 * moment at which the service answers for it, for an exporter can know no more. What is durable the
 * service keeps track of itself, and tells SIM_HOLD_FORGOTTEN of the rest when it restarts. */
#ifndef SIM_SERVICES_SERVICE_H
#define SIM_SERVICES_SERVICE_H

#include "sim/base/facts.h"
#include "sim/base/text.h"
#include "sim/judges/judge.h"
#include "sim/sinks/services/listed_documents.h"
#include "sim/world/spec/scenario.h"

#include <stddef.h>

struct sim_service;
struct search_hooks;
struct wg_record_filter;

/* All of it is valid during `serve` only; texts end with NUL, also the body. */
struct sim_service_request {
    const char *method;
    const char *path;    /* begins with "/"; as it was sent, not decoded */
    const char *query;   /* behind the "?"; "" = none */
    const char *headers; /* lines of "Name: value" */
    const char *body;
    size_t body_bytes;
    uint32_t exporter; /* who asks */
    wg_partition_id partition;
    const int64_t *positions; /* what it says that the request stores (exporter.h) */
    size_t position_count;
    /* Of sink_flush: the body is the documents of `positions`, each of that size. Else NULL. */
    const size_t *document_bytes;
    uint32_t period; /* of the instance that sent it, for sim_service_origin */
    const struct sim_exporter_options *build; /* of that instance; NULL in a purge */
    wg_time opened_at;                        /* when its latest `open` began */
    wg_position acknowledged; /* sim_service_acknowledged when it was sent */
    const char *records_path; /* where the records are in the body; NULL = not configured */
    bool is_purge;            /* it comes from an exporter's purge */
};

/* A request as it leaves the exporter, before any fault. */
struct sim_outgoing_request {
    wg_node_id node;
    wg_partition_id partition;
    uint32_t exporter;
    const struct sim_exporter_options *build;
    uint8_t call_kind; /* enum wg_plugin_call_kind of the call that sends it */
    wg_time leaves_at, timeout;
    text_view path, body; /* the path without its query; the body as it was sent */
};

/* The value of that header, without the space around it; `ptr` is NULL if there is none. */
text_view sim_http_header(const char *headers, const char *name);

#define SIM_REASON_MAX 200

/* Begins as 200 without a body. */
struct sim_service_answer {
    uint32_t status;
    wg_time work;     /* how much later than usual the answer leaves */
    struct text body; /* JSON; written by the functions below */
    char reason[SIM_REASON_MAX]; /* of an error */
    const char *content_type;    /* NULL = application/json */
    wg_time retry_after;         /* for the header; 0 = none */
    /* The first part of the request that was rejected only because it is not simulated, or "". */
    char not_simulated[SIM_REASON_MAX];
    bool is_full;       /* the service has reached its `diskSize` */
    bool has_invalid_document; /* a write got the status 400 */
    uint32_t documents; /* in the request, as far as the service has read it */
    /* Of a bulk: how many items failed; the number of the first, from 1, and its status. */
    uint32_t failed_items, first_failed_item, item_status;
};
void sim_answer_append(struct sim_service_answer *answer, const char *bytes, size_t len);
void sim_answer_printf(struct sim_service_answer *answer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Instead of what was written: {"error":{"type":...,"reason":...},"status":...}. */
void sim_answer_error(struct sim_service_answer *answer, uint32_t status, const char *type,
                      const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Faults that last. Each has a chance, and some a value and an option. */
enum sim_trouble : uint32_t {
    /* On the way, for all services alike. */
    SIM_TROUBLE_REFUSED,
    SIM_TROUBLE_RESET,
    SIM_TROUBLE_BLACK_HOLE,
    SIM_TROUBLE_SLOW,        /* value: ns */
    SIM_TROUBLE_ANSWER_LOSS, /* value: 1 = the connection does not break */
    SIM_TROUBLE_BUSY,        /* option: ns of Retry-After */
    SIM_TROUBLE_TOO_LARGE,   /* value: bytes */
    SIM_TROUBLE_ERROR,       /* value: status; option: ns of Retry-After */
    SIM_TROUBLE_DENIED,      /* value: status */
    SIM_TROUBLE_TRUNCATED,   /* value: as for SIM_TROUBLE_ANSWER_LOSS */
    /* A service asks for these itself, where they would strike. */
    SIM_TROUBLE_ITEM_BUSY,        /* an item of a bulk: 429 */
    SIM_TROUBLE_ITEM_ERROR,       /* an item of a bulk: 503, its shard is away */
    SIM_TROUBLE_MAPPING,          /* sim_service_is_poison */
    SIM_TROUBLE_READ_ONLY,        /* a write */
    SIM_TROUBLE_NO_AUTO_CREATE,   /* a write to an index that does not exist: 404 */
    SIM_TROUBLE_DOCUMENT_MISSING, /* an update: 404 */
    SIM_TROUBLE_VERSION_CONFLICT, /* an update: 409 */
    SIM_TROUBLE_TEMPLATE_REFUSED, /* 400 */
    SIM_TROUBLE_NOT_ACKNOWLEDGED, /* a change of the schema is made, but "acknowledged": false */
    SIM_TROUBLE_LATE_REFRESH,     /* value: ns more until searches see a write */
    SIM_TROUBLE_PARTIAL_FAILURE,  /* an item or shard of a request for several; the status is 200 */
    SIM_TROUBLE_UNEVEN_REFRESH,   /* value: ns by which some shards refresh later than the others */
    /* On the way again. They come last because the numbers select random draws. */
    SIM_TROUBLE_REDIRECT,  /* value: status; option: the page (gateway.c) */
    SIM_TROUBLE_GATEWAY,   /* value: status; option: 1 = after an interim response */
    SIM_TROUBLE_MALFORMED, /* value: enum sim_malformation */
    SIM_TROUBLE_COUNT
};

/* Faults that strike at one moment. */
enum sim_blow {
    SIM_BLOW_RESTART,       /* what was not synced is gone */
    SIM_BLOW_COPY,          /* no harm yet: the copy is made that the next RESTORE goes back to */
    SIM_BLOW_RESTORE,       /* all is as it was at the last COPY */
    SIM_BLOW_TEMPLATE_LOSS, /* templates are gone, indices stay */
    SIM_BLOW_EXPIRE,        /* the oldest index is deleted while it is needed */
    SIM_BLOW_ROLLOVER       /* as after an upgrade: the same writes go to new indices from now on */
};

/* A kind of service. `self` is what create made; functions behind `serve` may be NULL. */
struct sim_service_type {
    void *(*create)(struct sim_service *service, const struct sim_service_options *options);
    void (*destroy)(void *self);
    void (*serve)(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer);
    void (*wake)(void *self);                      /* sim_service_wake_at */
    bool (*strike)(void *self, enum sim_blow blow); /* whether it had an effect */
    /* The engine's truth: a committed record is handed to an exporter of this service, for the
     * first time or again. */
    void (*witness)(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record);
    /* That build of an exporter of this service has set its filter. */
    void (*filters)(void *self, uint32_t exporter, const struct sim_exporter_options *build,
                    const struct wg_record_filter *filter);
    /* The facts PLUGIN_CALL, PLUGIN_ACK and PLUGIN_RETURN, also of other services' exporters. */
    void (*call)(void *self, const struct sim_fact *fact);
    void (*sending)(void *self, const struct sim_outgoing_request *request);
    /* The exporter learns how it has ended. `status`: that of the first failed item, if there is
     * one; 0 = there was no response. */
    void (*ended)(void *self, const struct sim_outgoing_request *request, uint32_t status);
    /* The scenario is over, and Waggle's own load may follow: the time for sim_service_figure. */
    void (*measure)(void *self);
    /* The run is over: the time for sim_service_violate. A figure that only these checks yield must
     * leave out the records for which sim_service_is_added holds. */
    void (*finish)(void *self);
    void (*start)(void *self); /* warm-up is over */
    /* All else has converged; whether the run is to wait for something that goes on here. The
     * service must limit that time itself. */
    bool (*is_settling)(void *self);
    void (*acknowledged)(void *self, uint32_t exporter, wg_partition_id partition,
                         wg_position position, text_view metadata);
    /* For `dumpSinks`, and for a restore that goes back to the last dump. Both or neither. */
    void (*dump)(void *self);
    void (*load_dump)(void *self);
    /* For `copySink`: replaces its contents with those of another service of its type.
     * `heirs[e]` is the exporter that takes over the documents of exporter e. */
    void (*copy)(void *self, void *source, const uint32_t *heirs);
    /* For sim_services_compare; may be NULL. */
    bool (*compare)(const void *self, const void *other, uint64_t *ret_different);
    /* For sim_services_list; may be NULL. */
    enum sim_listing_state (*list)(void *self, bool with_records, struct text *out);
    /* The cluster was restored or purged: each log continues after sim_service_last_position.
     * `from_dump`: the service went back too, and has no record of the discarded log. */
    void (*restored)(void *self, bool from_dump);
    /* For purges, which are not simulated without the first two: how many documents it holds of an
     * exporter; deleting them; and the news that the cluster begins again with empty logs. */
    uint64_t (*count)(void *self, uint32_t exporter);
    void (*clear)(void *self, uint32_t exporter);
    void (*purged)(void *self);
};

extern const struct sim_service_type sim_table_service, sim_topic_service, sim_ring_service,
    sim_receiver_service, sim_database_service;

/* --- what a service may ask of the world ------------------------------------------------------ */

wg_time sim_service_now(const struct sim_service *service);
int64_t sim_service_wall_ms(const struct sim_service *service);
const struct sim_scenario *sim_service_scenario(const struct sim_service *service);
const struct search_hooks *sim_service_search_hooks(const struct sim_service *service);
/* Whether the load and the faults of the scenario are over. */
bool sim_service_is_healed(const struct sim_service *service);
/* Since when no fault, operator, election or long call has held up the exporter in that partition;
 * WG_TIME_NEVER = something does now. A leader that started without the exporter lacks it until
 * its next restart, which may be long after the fault has ended. */
wg_time sim_service_calm_since(const struct sim_service *service, uint32_t exporter,
                               wg_partition_id partition);
/* Of the committed log. */
wg_position sim_service_last_position(const struct sim_service *service, wg_partition_id partition);
/* Whether the record was written after the scenario's end, and so belongs to Waggle's own load. */
bool sim_service_is_added(const struct sim_service *service, uint32_t exporter,
                          wg_partition_id partition, wg_position position);
bool sim_service_may_be_restored(const struct sim_service *service);
/* One call of `wake` for each call of this. */
void sim_service_wake_at(struct sim_service *service, wg_time at);
/* A number in [0, bound) from the service's own stream; 0 is the dullest. */
uint32_t sim_service_choose(struct sim_service *service, uint32_t bound);
/* The highest position that an exporter has acknowledged, -1 = none. Records behind it may still be
 * on their way when the run ends. */
wg_position sim_service_acknowledged(const struct sim_service *service, uint32_t exporter,
                                     wg_partition_id partition);
/* The same for the instance on the current leader, which may have started further back. */
wg_position sim_service_leader_position(const struct sim_service *service, uint32_t exporter,
                                        wg_partition_id partition);
/* The exporter must store every record after this position: 0 unless an operator has left a gap,
 * WG_POSITION_MAX while it is disabled. */
wg_position sim_service_owed_after(const struct sim_service *service, uint32_t exporter,
                                   wg_partition_id partition);
/* Up to this position, an operator's mistake may have left gaps in the exporter's records. */
wg_position sim_service_written_off_to(const struct sim_service *service, uint32_t exporter,
                                       wg_partition_id partition);
/* The argument `index` of the `elasticsearch` exporter that runs on that broker, if it has filters
 * by variable or process ID; else empty. */
text_view sim_service_value_filters(const struct sim_service *service, wg_node_id node,
                                    uint32_t exporter);
/* Whether the scenario may lose committed records on purpose. */
bool sim_service_exceeds_budget(const struct sim_service *service);
/* As judge_weigh; `rule` is an enum judge_rule_number. */
void sim_service_weigh(struct sim_service *service, uint32_t rule);
/* As sim_judges_not_checked. */
void sim_service_not_checked(struct sim_service *service, enum sim_unchecked code,
                             uint32_t exporter, const char *reason, uint64_t count);
/* As sim_judges_excused. */
void sim_service_excused(struct sim_service *service, const char *invariant, const char *reason,
                         uint64_t count);

/* Whether that fault strikes here and now; it is counted as felt then. Cheap while none holds. */
bool sim_service_suffers(struct sim_service *service, enum sim_trouble trouble);
/* The value with which it has just struck. */
uint64_t sim_service_trouble_value(const struct sim_service *service, enum sim_trouble trouble);
/* Whether a document does not fit the mapping by a fault: the first that is asked for while the
 * fault holds, and that one each time. `identity`: a hash of its id. */
bool sim_service_is_poison(struct sim_service *service, uint64_t identity);

struct sim_held_record {
    uint32_t exporter;
    wg_partition_id partition;
    wg_position position;
    uint64_t hash; /* of its document; 0 = it has none of its own, as when records are merged */
};
/* Hands the document of a record to the content check. `replaced`: the document with other content
 * that it overwrites, if the service has kept that; else empty. */
void sim_service_show_document(struct sim_service *service, const struct sim_held_record *record,
                               struct wg_exporter_str text, struct wg_exporter_str replaced);
/* The exporter has written a document that is no record. */
void sim_service_note_other_document(struct sim_service *service, uint32_t exporter);
/* Whether a document in that index stands for the record whose partition and position it has. If
 * not, it is a row that later records may change, and only the storage checks look at it.
 * `is_whole`: the document also has a `valueType`. */
bool sim_service_index_holds_records(const struct sim_service *service, uint32_t exporter,
                                     text_view index, bool is_whole);
/* What is known about the writer of a document. */
struct sim_origin {
    uint32_t numbering; /* equal if the writers' counters continue each other */
    bool is_acknowledged; /* by a writer with that numbering */
    bool is_discarded;    /* a restore has since removed its record from the log */
};
/* `period`: that of the request that wrote it. */
struct sim_origin sim_service_origin(const struct sim_service *service,
                                     const struct sim_held_record *record, uint32_t period);
/* Notes a write of a document with a sequence number. Returns whether every earlier write of that
 * record must have had the same number. */
bool sim_service_note_numbered(struct sim_service *service, const struct sim_held_record *record,
                               uint32_t period);
/* A document shows the effect of that record. sim_service_holds implies it. */
void sim_service_note_written(struct sim_service *service, uint32_t exporter,
                              wg_partition_id partition, wg_position position);
/* Tells the judges. Records of partitions that do not exist are passed over. */
void sim_service_holds(struct sim_service *service, const struct sim_held_record *record,
                       enum sim_holding how);
/* The alert for that record never came. */
void sim_service_missed_alert(struct sim_service *service, const struct sim_held_record *record);
/* Why something of the request being served was refused though its status is 2xx, as a phrase. The
 * verdict on an exporter that gets no further quotes it; sim_answer_error is quoted anyway. */
void sim_service_refuses(struct sim_service *service, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* `invariant`: an id of sim/judges/invariants.c. `partition` may be 0, `exporter` -1. */
bool sim_service_violate(struct sim_service *service, const char *invariant,
                         struct sim_reason reason, enum sim_blame blame, wg_partition_id partition,
                         int32_t exporter, const char *format, ...)
    __attribute__((format(printf, 7, 8)));
/* Sets the counter `service.ID.NAME` of the result; `name` is a literal in camelCase. */
void sim_service_figure(struct sim_service *service, const char *name, uint64_t value);

#endif
