/* What service.c (the services) and exchange.c (the way to them) share. */
#ifndef SIM_SERVICES_INTERNAL_H
#define SIM_SERVICES_INTERNAL_H

#include "sim/base/operation_kinds.h"
#include "sim/base/grow.h"
#include "sim/sinks/services/request_contents.h"
#include "sim/sinks/services/services.h"

#define SIM_CERTAIN 1000000u /* a chance */

/* What a timer is for. */
enum sim_service_timer {
    SIM_DUE_WAKE, /* which = service; of all others the exchange */
    SIM_DUE_SEND,
    SIM_DUE_ARRIVE,
    SIM_DUE_SERVE,
    SIM_DUE_RETURN,
    SIM_DUE_TIMEOUT
};

struct sim_service {
    struct sim_services *all;
    const struct sim_service_options *options; /* NULL: it stands for real addresses */
    const struct sim_service_type *type;
    void *self;
    struct sim_stream stream;
    struct sim_troubles troubles;
    uint64_t hit_value[SIM_TROUBLE_COUNT]; /* as it was at the last hit */
    uint64_t hit_option[SIM_TROUBLE_COUNT];
    bool is_damaged; /* a fault has taken indices or templates from it */
    bool has_poison;
    uint64_t poison;
    uint32_t restarts;
    uint64_t loaded_after; /* requests up to this ordinal were sent before a restore or purge */
    bool has_loaded_dump;  /* for the restore that is under way */
    bool is_ahead;         /* of the log, after that restore */
    uint64_t requests, failed_requests;
    struct judge_deque figures; /* struct sim_figure */
};

/* One exporter on one partition. */
struct sim_writer {
    wg_position acknowledged, written; /* the highest positions */
    wg_position acknowledged_at_dump, written_at_dump;
    /* numbering.c */
    struct judge_deque periods;
    wg_position *position_on; /* by broker: where its instance started or has acknowledged since */
    uint32_t *period_on; /* by broker: that of its current instance */
    wg_time *opened_on;  /* by broker: when the latest `open` began */
    uint64_t version;    /* of the newest setting under which an instance was opened */
    bool has_one_origin; /* under that setting, the counters have started only once */
    uint64_t *filter_on; /* by broker: a hash of its instance's filter; 0 = none */
    uint64_t filter;     /* of the instance that was opened last */
    bool has_opened, has_two_filters;
    /* failed_calls.c */
    uint64_t has_cause; /* bits by broker: a request of the current call met a fault or a limit */
    char unexplained[SIM_REASON_MAX + 96]; /* the first failure without a cause */
    bool is_reported;
    /* retry_growth.c */
    struct sim_retried_request {
        uint64_t kind;
        size_t first_bytes, bytes; /* before it began to grow, and now; 0 = there is none */
        uint64_t records;          /* `new_records` at that time */
        uint32_t growths;
        struct sim_request_contents contents; /* after its latest growth */
    } retried;
    struct sim_request_kinds {
        uint64_t largest, last;
        size_t most_bytes; /* 0 = there was no request */
    } succeeded, delivering; /* since the last acknowledgement, and before it */
    wg_position offered;  /* in the latest export call */
    uint64_t new_records; /* such calls without retries; on partition 1, for the whole exporter */
    wg_time throttle; /* by which its next oversized request is delayed */
    uint64_t throttled_kind; /* of the last such request; other kinds do not end the delays */
    char refusal[SIM_REASON_MAX + 32];
    char not_simulated[SIM_REASON_MAX]; /* on partition 1, for the exporter as a whole */
    bool found_full;                    /* likewise */
    bool has_sent_invalid_document;     /* likewise */
};

struct sim_services {
    struct sim_services_ports ports;
    struct sim_service *list; /* those of the scenario, then the one for real addresses */
    struct sim_writer *writers;
    struct sim_meter *const *meters; /* by exporter, or NULL */
    const struct sim_exchange_caller *serving; /* NULL = nobody is being served */
    bool is_healed, is_measured;
    bool is_purging; /* what is deleted now is no loss, so the checkers are not told */
    uint64_t injected_errors; /* at the last failed call */
    uint64_t felt[SIM_TROUBLE_COUNT];
    struct judge_deque exchanges; /* pointers by number, NULL = over */
    uint64_t first_exchange;
    struct sim_exchange *current; /* whose moment it is; NULL = none's */
    uint64_t sent, latest_request;
    wg_time latest_at;
    struct sim_operation_kinds request_kinds;
    bool is_new_kind; /* of the request that was sent last */
};

struct sim_service *sim_service_of(const struct sim_services *services, uint32_t exporter);
struct sim_writer *sim_writer_of(const struct sim_services *services, uint32_t exporter,
                                 wg_partition_id partition);
/* The build of that exporter which the broker runs. */
const struct sim_exporter_options *sim_services_build_on(const struct sim_services *services,
                                                         wg_node_id node, uint32_t exporter);
void sim_service_note_not_simulated(struct sim_service *service, uint32_t exporter,
                                    const char *what);
void sim_numbering_init(struct sim_writer *writer, uint32_t brokers);
void sim_numbering_done(struct sim_writer *writer);
/* Handler of PLUGIN_FILTER, and of the PLUGIN_CALL that configures an instance. */
void sim_numbering_filtered(struct sim_services *services, const struct sim_fact *fact);
void sim_numbering_opened(struct sim_services *services, const struct sim_fact *fact);
void sim_numbering_acknowledged(struct sim_writer *writer, wg_node_id node, wg_position position);
/* The service has gone back to when only this position had been acknowledged. */
void sim_numbering_unacknowledge(struct sim_writer *writer, wg_position acknowledged);
void sim_numbering_restored(struct sim_writer *writer, wg_position last);
/* `status`: that of its first failed item if it has one; 0 = there was no response. */
void sim_failed_calls_note_response(struct sim_services *services,
                                    const struct sim_exchange_caller *caller, uint32_t status,
                                    bool was_hit);
/* Handler of PLUGIN_RETURN. */
void sim_failed_calls_note_return(struct sim_services *services, const struct sim_fact *fact);
/* Handler of the PLUGIN_CALL that exports a record. */
void sim_retry_growth_note_export(struct sim_services *services, const struct sim_fact *fact);
void sim_retry_growth_note_acknowledgement(struct sim_writer *writer);
/* At the end of an exchange. `kind` is equal for requests with the same method and path. */
void sim_retry_growth_note_request(struct sim_service *service,
                                   const struct sim_exchange_caller *caller, uint64_t kind,
                                   const struct sim_http_request *request, bool has_failed);
/* Handler of RESTORED. */
void sim_services_restored(struct sim_services *services);
void sim_exchange_due(struct sim_services *services, uint32_t what, uint64_t number);
/* Whether the current exchange, if any, may be hit by that trouble; and that it has been. */
bool sim_exchange_is_exposed(const struct sim_service *service, enum sim_trouble trouble);
void sim_exchange_hit(struct sim_service *service, enum sim_trouble trouble);
void sim_exchanges_free(struct sim_services *services);

#endif
