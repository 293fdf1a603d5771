/* What service.c (the services) and exchange.c (the way to them) share. */
#ifndef SIM_SERVICES_INTERNAL_H
#define SIM_SERVICES_INTERNAL_H

#include "sim/base/grow.h"
#include "sim/services/services.h"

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
    bool has_poison;
    uint64_t poison;
    uint32_t restarts;
    uint64_t requests, failed_requests;
    struct judge_deque figures; /* struct sim_figure */
};

/* One exporter on one partition. */
struct sim_writer {
    wg_position acknowledged;
    /* numbering.c */
    struct judge_deque periods;
    uint32_t *period_on; /* by broker: that of its current instance */
    uint64_t version;    /* of the newest setting under which an instance was opened */
    bool has_one_origin; /* under that setting, the counters have started only once */
    wg_time throttle; /* by which its next oversized request is delayed */
    char refusal[SIM_REASON_MAX + 32];
    char not_simulated[SIM_REASON_MAX]; /* on partition 1, for the exporter as a whole */
    bool found_full;                    /* likewise */
};

struct sim_services {
    struct sim_services_ports ports;
    struct sim_service *list; /* those of the scenario, then the one for real addresses */
    struct sim_writer *writers;
    const struct sim_exchange_caller *serving; /* NULL = nobody is being served */
    bool is_healed;
    bool is_purging; /* what is deleted now is no loss, so the checkers are not told */
    uint64_t felt[SIM_TROUBLE_COUNT];
    struct judge_deque exchanges; /* pointers by number, NULL = over */
    uint64_t first_exchange;
    struct sim_exchange *current; /* whose moment it is; NULL = none's */
    uint64_t sent, latest_request;
    wg_time latest_at;
};

struct sim_service *sim_service_of(const struct sim_services *services, uint32_t exporter);
struct sim_writer *sim_writer_of(const struct sim_services *services, uint32_t exporter,
                                 wg_partition_id partition);
void sim_service_note_not_simulated(struct sim_service *service, uint32_t exporter,
                                    const char *what);
void sim_numbering_init(struct sim_writer *writer, uint32_t brokers);
void sim_numbering_done(struct sim_writer *writer);
void sim_numbering_opened(struct sim_services *services, const struct sim_fact *fact);
void sim_numbering_acknowledged(struct sim_writer *writer, wg_node_id node, wg_position position);
void sim_numbering_restored(struct sim_writer *writer, wg_position last);
void sim_exchange_due(struct sim_services *services, uint32_t what, uint64_t number);
/* Whether the current exchange, if any, may be hit by that trouble; and that it has been. */
bool sim_exchange_is_exposed(const struct sim_service *service, enum sim_trouble trouble);
void sim_exchange_hit(struct sim_service *service, enum sim_trouble trouble);
void sim_exchanges_free(struct sim_services *services);

#endif
