/* What the files of `rdbms` share. sim/sinks/services/database_requests.c has the protocol. */
#ifndef WG_EXPORTERS_RDBMS_PARTS_H
#define WG_EXPORTERS_RDBMS_PARTS_H

#include "exporters/rdbms/options.h"
#include "sim/base/text.h"

#define RDBMS_MS INT64_C(1000000)
#define RDBMS_DELAY_STEPS 256

enum rdbms_timer {
    RDBMS_FLUSH,
    RDBMS_RESTART,
    RDBMS_REPLICATION,
    RDBMS_CLEANUP,
    RDBMS_CLEANUP_RESPONSE
};
enum { RDBMS_ERROR, RDBMS_WARNING }; /* log levels */

struct rdbms_queue {
    struct text lines;
    int64_t count, bytes;
};

struct rdbms {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    struct rdbms_options options;
    struct rdbms_queue queue;
    /* Positions; -1 = none. */
    int64_t received;  /* of the last record */
    int64_t committed; /* that the database is expected to have */
    int64_t acknowledged;
    bool has_diverged; /* the database has another position; only `open` recovers from that */
    bool is_flush_scheduled;
    int64_t delayed[RDBMS_DELAY_STEPS]; /* a ring of earlier values of `committed` */
    int64_t delay_step;
    int64_t cleanup_interval;
};

/* rows.c. Adds the record's row to the queue, unless the database has it. False: it has no row. */
bool rdbms_enqueue(struct rdbms *self, const struct wg_exporter_record *record);

/* connection.c. These block, and log their failures. */
struct rdbms_positions {
    int64_t primary, replicas;
};
bool rdbms_read_positions(struct rdbms *self, struct rdbms_positions *ret_positions);
/* Stores the queue and `received` in one transaction. Returns the status; 0 = no response. */
int32_t rdbms_commit(struct rdbms *self);
void rdbms_diverge(struct rdbms *self);

/* replication.c */
void rdbms_acknowledge(struct rdbms *self, int64_t position);
void rdbms_replication_start(struct rdbms *self);
void rdbms_replication_poll(struct rdbms *self);

/* cleanup.c */
void rdbms_cleanup_start(struct rdbms *self);
void rdbms_cleanup_send(struct rdbms *self);
void rdbms_cleanup_receive(struct rdbms *self);

#endif
