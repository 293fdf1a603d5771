/* rdbms: writes entities to a relational database, together with its own position.
 *
 * Invariants
 *  1. A transaction commits only if the database has the expected position, and contains only later
 *     records. So no record is applied twice, even by two leaders.
 *  2. There is no filter, so the broker's position does not move past that of the database. */
#include "exporters/rdbms/rdbms.h"

#include "exporters/rdbms/parts.h"

#include <stdlib.h>

#define RETRY_AFTER (500 * RDBMS_MS) /* if there is no flush interval */

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct rdbms *self = sim_must_zeros(sizeof *self);
    self->host = host;
    self->ctx = ctx;
    self->received = self->committed = self->acknowledged = -1;
    return self;
}

static void destroy(void *instance) {
    struct rdbms *self = instance;
    text_free(&self->queue.lines);
    free(self);
}

static int32_t configure(void *instance) {
    static const struct wg_exporter_filter all = {
        .struct_size = sizeof all,
        .record_types = UINT64_MAX,
        .value_types = {UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX}};
    struct rdbms *self = instance;
    struct exporter_args args;
    exporter_args_parse(&args, self->host->args_json(self->ctx));
    self->options = rdbms_options_read(&args);
    return exporter_args_apply(&args, self->host, self->ctx, &all);
}

/* --- flushing --------------------------------------------------------------------------------- */

static void clear_queue(struct rdbms *self) {
    self->queue.lines.len = 0;
    self->queue.count = self->queue.bytes = 0;
}

static bool is_queue_full(const struct rdbms *self) {
    const struct rdbms_options *options = &self->options;
    return self->queue.count > 0 &&
           (options->flush_interval == 0 || self->queue.count >= options->queue_size ||
            (options->queue_bytes > 0 && self->queue.bytes >= options->queue_bytes));
}

/* Returns the status of the transaction. */
static int32_t write_queue(struct rdbms *self) {
    if (self->received > self->committed) {
        int32_t status = rdbms_commit(self);
        if (status != 200) {
            return status;
        }
        self->committed = self->received;
        clear_queue(self);
    }
    if (self->options.wait == RDBMS_WAIT_COMMIT) {
        rdbms_acknowledge(self, self->committed);
    }
    return 200;
}

static bool flush(struct rdbms *self) {
    int32_t status = self->has_diverged ? 0 : write_queue(self);
    if (status == 409) {
        rdbms_diverge(self);
    }
    return status == 200;
}

static void schedule_flush(struct rdbms *self) {
    int64_t interval = self->options.flush_interval;
    if (!self->is_flush_scheduled && !self->has_diverged) {
        self->is_flush_scheduled = true;
        self->host->schedule(self->ctx, RDBMS_FLUSH, interval > 0 ? interval : RETRY_AFTER);
    }
}

/* --- calls ------------------------------------------------------------------------------------ */

/* Asks for the records that the database lacks, or else for those that are not acknowledged. */
static void request_replay(struct rdbms *self, int64_t stored) {
    if (self->host->request_replay(self->ctx, self->committed) == WG_EXPORTER_OK) {
        return;
    }
    self->host->log(self->ctx, RDBMS_ERROR,
                    text_of("the database is behind the broker, which cannot replay the missing "
                            "records"));
    if (self->received > stored) {
        self->host->request_replay(self->ctx, stored);
    }
}

static int32_t open_exporter(void *instance) {
    struct rdbms *self = instance;
    struct rdbms_positions found;
    if (!rdbms_read_positions(self, &found)) {
        return WG_EXPORTER_RETRY;
    }
    int64_t stored = self->host->last_position(self->ctx);
    self->committed = found.primary;
    if ((stored > 0 && stored > self->committed) || self->received > self->committed) {
        request_replay(self, stored);
        self->received = -1;
    }
    self->has_diverged = self->is_flush_scheduled = false;
    clear_queue(self);
    rdbms_replication_start(self);
    rdbms_cleanup_start(self);
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct rdbms *self = instance;
    if (self->has_diverged || (is_queue_full(self) && !flush(self))) {
        return self->has_diverged ? WG_EXPORTER_REOPEN : WG_EXPORTER_RETRY;
    }
    if (!rdbms_enqueue(self, record)) {
        self->host->skip(self->ctx, record->position);
    }
    self->received = record->position;
    if (!is_queue_full(self) || !flush(self)) {
        schedule_flush(self);
    }
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct rdbms *self = instance;
    switch ((enum rdbms_timer)timer) {
    case RDBMS_FLUSH:
        self->is_flush_scheduled = false;
        if (!flush(self)) {
            schedule_flush(self);
        }
        break;
    case RDBMS_RESTART: /* it was not reopened; a failed timer restarts the partition's exporters */
        return WG_EXPORTER_RETRY;
    case RDBMS_REPLICATION:
        rdbms_replication_poll(self);
        break;
    case RDBMS_CLEANUP:
        rdbms_cleanup_send(self);
        break;
    case RDBMS_CLEANUP_RESPONSE:
        rdbms_cleanup_receive(self);
        break;
    }
    return WG_EXPORTER_OK;
}

static int32_t close_exporter(void *instance) {
    struct rdbms *self = instance;
    if (!self->has_diverged) {
        write_queue(self);
    }
    return WG_EXPORTER_OK;
}

static int32_t purge(void *instance) {
    struct rdbms *self = instance;
    return self->host->sink_clear(self->ctx);
}

const struct wg_exporter_plugin *wg_rdbms_exporter(uint32_t host_abi_major,
                                                   uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "rdbms",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_exporter,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_exporter,
                                                     .purge = purge};
    return host_abi_major == WG_EXPORTER_ABI_MAJOR && host_abi_minor >= 5 ? &plugin : NULL;
}
