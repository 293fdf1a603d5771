/* All that exporters of one run write to over HTTP, and the way there, as the rest of the run sees
 * it. service.h is the view from inside a service. */
#ifndef SIM_SERVICES_SERVICES_H
#define SIM_SERVICES_SERVICES_H

#include "sim/sinks/services/service.h"
#include "sim/world/kernel/choice.h"
#include "waggle/exporter.h"

/* What `${sink.url}` stands for where no socket is needed; no such host can exist. */
#define SIM_SINK_URL "http://sink.invalid"
#define SIM_HTTP_TIMEOUT (30 * WG_SECOND)

/* Texts are from malloc and end with NUL. */
struct sim_http_request {
    char *method, *url, *headers, *user, *password, *body;
    size_t body_bytes;
    bool follows_redirects;
    bool is_refused_connection; /* a real client has sent nothing, as it could not connect */
    wg_time timeout;
    int64_t *positions;
    size_t *document_bytes; /* as in struct sim_service_request */
    size_t position_count;
};

struct sim_http_response {
    int32_t outcome; /* WG_EXPORTER_HTTP_... */
    uint32_t status;
    char *headers, *body; /* from malloc, or NULL; unless it is answered the body says why */
    size_t body_bytes;
    size_t missing_bytes; /* that a fault has cut off the body */
    /* If not empty, an exporter's own client receives exactly this. Its connection then ends,
     * unless the response is silenced. */
    struct text raw;
    bool is_reset;    /* its connection; any other without a response is closed in order */
    bool is_silenced; /* it timed out because a fault of the service withheld the response */
};
void sim_http_response_done(struct sim_http_response *response);
/* A copy from malloc with a NUL behind it. */
void *sim_http_copy(const void *bytes, size_t len);

struct sim_exchange_caller;

struct sim_services_ports {
    const struct sim_scenario *scenario;
    struct sim_choices *choices;
    struct sim_judges *judges; /* NULL in a reference run, whose only service is a search engine */
    bool has_any_service;      /* although it has no `judges`; but no relational database */
    /* Both are needed if the scenario has a search engine; without `judges`, only the first. */
    const struct sim_service_type *search;
    const struct search_hooks *search_hooks;
    const wg_time *now;
    void *ctx;
    int64_t (*wall_ms)(void *ctx);
    void (*fact)(void *ctx, const struct sim_fact *fact);
    /* See sim_service_show_document. May be NULL. */
    void (*document)(void *ctx, const struct sim_held_record *record, struct wg_exporter_str text,
                     struct wg_exporter_str replaced);
    /* See sim_service_index_holds_records. May be NULL. */
    bool (*holds_records)(void *ctx, uint32_t exporter, text_view index, bool is_whole);
    /* Call sim_services_due with the same numbers then. */
    void (*set_timer)(void *ctx, wg_time at, uint32_t what, uint64_t which);
    bool (*is_cut)(void *ctx, wg_node_id node, bool outwards);
    /* How many export calls `exporter.error` has failed so far. */
    uint64_t (*injected_errors)(void *ctx);
    /* Carries out a request of an exporter whose sink is a real address. */
    void (*ask_real)(void *ctx, uint32_t exporter, const struct sim_http_request *request,
                     struct sim_http_response *ret_response);
    /* That trouble hits the request with that ordinal. Counts the hit against its fault's `times`,
     * which may change the troubles, and returns the fault's name. */
    const char *(*take_hit)(void *ctx, uint32_t service, enum sim_trouble trouble,
                            uint64_t ordinal);
    /* An exchange that the fault has hit is over. */
    void (*report_hit)(void *ctx, const char *fault, const struct sim_exchange_caller *caller,
                       const char *description);
    /* Called when sim_services_not_simulated has a new result for that exporter. */
    void (*not_simulated)(void *ctx, uint32_t exporter, const char *what);
};

struct sim_services;

struct sim_services *sim_services_new(const struct sim_services_ports *ports);
void sim_services_free(struct sim_services *services);
void sim_services_due(struct sim_services *services, uint32_t what, uint64_t which);
/* Whether the request that was sent last is the first with its method and path. */
bool sim_services_sent_new_kind(const struct sim_services *services);
/* Hears of phases, and of what exporters are handed and acknowledge. */
void sim_services_fact(struct sim_services *services, const struct sim_fact *fact);

/* --- exchanges -------------------------------------------------------------------------------- */

struct sim_exchange;

struct sim_exchange_caller {
    wg_node_id node;
    wg_partition_id partition;
    uint32_t exporter;
    uint8_t call_kind;    /* enum wg_plugin_call_kind of the call that sends it, ... */
    wg_position exported; /* ... and the position of an export call's record */
    wg_time leaves_at;
    bool has_hung_up; /* a real client, which will not read the response */
    bool is_refused; /* by a fault of this exporter's sink, ... */
    wg_time delay;   /* ... or slowed */
    /* Called once, and never from within sim_exchange_begin; takes over the response. */
    void (*ended)(void *ctx, struct sim_http_response response);
    void *ctx;
};

/* Takes over the request. The exchange is valid until it has ended or is left. */
struct sim_exchange *sim_exchange_begin(struct sim_services *services,
                                        const struct sim_exchange_caller *caller,
                                        struct sim_http_request request);
/* The caller is gone. A request that has left goes on without it. */
void sim_exchange_leave(struct sim_exchange *exchange);

/* Serves a request of partition 1 without time or faults. Takes over the request. */
struct sim_http_response sim_exchange_at_once(struct sim_services *services, uint32_t exporter,
                                              struct sim_http_request request);

/* --- purges: they take no time and meet no faults --------------------------------------------- */

/* Whether the next three functions may be called for that exporter. */
bool sim_services_can_purge(const struct sim_services *services, uint32_t exporter);
/* Takes over the request, and returns the response. */
struct sim_http_response sim_exchange_for_purge(struct sim_services *services, uint32_t exporter,
                                                struct sim_http_request request);
/* How many documents its service holds of that exporter. */
uint64_t sim_services_count(const struct sim_services *services, uint32_t exporter);
void sim_services_clear(struct sim_services *services, uint32_t exporter);
/* Whether a request may still arrive. */
bool sim_services_are_busy(const struct sim_services *services);
/* All exporters have been purged, and the cluster begins again with empty logs. */
void sim_services_purged(struct sim_services *services);

/* --- dumps ------------------------------------------------------------------------------------ */

/* Whether the exporter writes to a service that is part of a dump. */
bool sim_services_can_dump(const struct sim_services *services, uint32_t exporter);
void sim_services_dump(struct sim_services *services);
/* The highest positions at the last dump; records between the two may be missing from it. */
struct sim_dumped_positions {
    wg_position written, acknowledged;
};
struct sim_dumped_positions sim_services_dumped(const struct sim_services *services,
                                                uint32_t exporter, wg_partition_id partition);
/* Goes back to the last dump. RESTORED must follow, which resets requests that are under way. */
void sim_services_load_dump(struct sim_services *services);

/* The position up to which the exporter's service takes records for duplicates of those that it
 * holds; -1 if it never does. `services` may be NULL. */
wg_position sim_services_deduplicate_to(const struct sim_services *services, uint32_t exporter,
                                        wg_partition_id partition);

/* --- copies ----------------------------------------------------------------------------------- */

/* Whether a fault makes the exporter's service refuse connections. */
bool sim_services_refuse(const struct sim_services *services, uint32_t exporter);
/* Whether a fault lets no request reach the exporter's service. */
bool sim_services_are_unreachable(const struct sim_services *services, uint32_t exporter);
/* Replaces the contents of one exporter's service with those of another's, without telling the
 * checkers of the log. `heirs`: from sim_sink_heirs. */
void sim_services_copy(struct sim_services *services, uint32_t exporter, uint32_t source,
                       const uint32_t *heirs);
/* Counts the documents that one of the two exporters' services has and the other lacks, or has with
 * other contents, in the direction that has more. False if they cannot be expected to be equal, or
 * cannot be compared. */
bool sim_services_compare(struct sim_services *services, uint32_t exporter, uint32_t other,
                          uint64_t *ret_different);

/* Appends the documents of the exporter's search engine, for sim_listed_next. */
enum sim_listing_state sim_services_list(const struct sim_services *services, uint32_t exporter,
                                         bool with_records, struct text *out);
/* If the exporter's service is a topic, passes on its records there, from the oldest. */
void sim_services_read_topic(const struct sim_services *services, uint32_t exporter,
                             void (*take)(void *ctx, wg_partition_id partition,
                                          wg_position position),
                             void *ctx);

/* --- relational databases; `services` may be NULL if the scenario has none -------------------- */

/* Whether the exporter stores its position in a database. */
bool sim_services_has_position(const struct sim_services *services, uint32_t exporter);
/* That position, now or in the last dump; -1 = none. */
wg_position sim_services_position(const struct sim_services *services, uint32_t exporter,
                                  wg_partition_id partition, bool of_dump);
/* The longest time for which an exporter is configured to wait for replicas. */
wg_time sim_services_ack_delay(const struct sim_services *services);

/* --- faults; `service` is an index, and the one behind the last stands for real addresses ----- */

struct sim_troubles {
    uint32_t chance[SIM_TROUBLE_COUNT]; /* per million */
    uint64_t value[SIM_TROUBLE_COUNT], option[SIM_TROUBLE_COUNT];
    /* Of faults with `times` that began at an event of a request: its ordinal. Requests sent before
     * it are spared, and while `is_reserved` later ones too, until it is over. 0 = none is. */
    uint64_t first_request[SIM_TROUBLE_COUNT];
    bool is_reserved[SIM_TROUBLE_COUNT];
};
/* Requests have ordinals from 1 in the order in which they are sent. That of the request whose
 * event has just been reported; 0 = there is none at this moment. */
uint64_t sim_services_latest_request(const struct sim_services *services);
void sim_services_set_troubles(struct sim_services *services, uint32_t service,
                               const struct sim_troubles *troubles);
/* Whether it had an effect. */
bool sim_services_strike(struct sim_services *services, uint32_t service, enum sim_blow blow);
uint64_t sim_services_felt(const struct sim_services *services, enum sim_trouble trouble);

/* --- for verdict and result ------------------------------------------------------------------- */

/* How many records a ring has got, and how many have left it. false for any other service. */
bool sim_services_ring_counts(const struct sim_services *services, uint32_t service,
                              uint64_t *ret_written, uint64_t *ret_read);
/* The id of a service for which the end of the run is to wait; NULL = none. */
const char *sim_services_settling(const struct sim_services *services);
/* Why the last request of that exporter and partition was refused; "" = it was not. */
const char *sim_services_refusal(const struct sim_services *services, uint32_t exporter,
                                 wg_partition_id partition);

/* Whether calls in that partition are slow only because they repeat an oversized request. */
bool sim_services_throttle(const struct sim_services *services, wg_partition_id partition);
/* The last request of that exporter that was rejected only because something in it is not
 * simulated, as a phrase; "" = none. What goes wrong afterwards is not the exporter's fault. */
const char *sim_services_not_simulated(const struct sim_services *services, uint32_t exporter);
/* Whether the last request of that exporter found the disk of its service full. */
bool sim_services_found_full(const struct sim_services *services, uint32_t exporter);
/* Whether its search engine has ever rejected one of its documents as invalid. */
bool sim_services_rejected_document(const struct sim_services *services, uint32_t exporter);

/* Takes the figures, before Waggle adds its own load. Only the first call has an effect. */
void sim_services_end_scenario(struct sim_services *services);

struct sim_figure {
    const char *name;
    uint64_t value;
};
/* Passes on the figures that a service has so far, and changes nothing. Those of a search engine's
 * indices, and those that need the whole run, are left out. */
void sim_services_peek(struct sim_services *services, uint32_t service,
                       void (*take)(void *ctx, const struct sim_figure *figure), void *ctx);
/* Figure `i` of a service once the run is over; NULL behind the last. */
const struct sim_figure *sim_services_figure(const struct sim_services *services, uint32_t service,
                                             uint32_t i);

#endif
