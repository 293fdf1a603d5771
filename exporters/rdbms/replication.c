/* Delays acknowledgements until a failover of the database can no longer lose their records.
 * A fixed delay is counted in timer steps, because the wall clock may jump. */
#include "exporters/rdbms/parts.h"

#define SHORTEST_STEP (500 * RDBMS_MS)

void rdbms_acknowledge(struct rdbms *self, int64_t position) {
    position = position < self->received ? position : self->received;
    if (position > self->acknowledged) {
        self->acknowledged = position;
        self->host->acknowledge(self->ctx, position, TEXT_NONE);
    }
}

static int64_t step_count(const struct rdbms *self) {
    int64_t count = self->options.delay / SHORTEST_STEP + 1;
    return count < RDBMS_DELAY_STEPS ? count : RDBMS_DELAY_STEPS;
}

static void schedule(struct rdbms *self) {
    self->host->schedule(self->ctx, RDBMS_REPLICATION,
                         self->options.wait == RDBMS_WAIT_DELAY
                             ? self->options.delay / step_count(self) + 1
                             : self->options.polling_interval);
}

void rdbms_replication_start(struct rdbms *self) {
    for (size_t i = 0; i < RDBMS_DELAY_STEPS; i++) {
        self->delayed[i] = -1;
    }
    if (self->options.wait != RDBMS_WAIT_COMMIT) {
        schedule(self);
    }
}

/* Returns the position that was committed one delay ago. */
static int64_t advance_delay(struct rdbms *self) {
    int64_t *slot = &self->delayed[self->delay_step++ % step_count(self)];
    int64_t position = *slot;
    *slot = self->committed;
    return position;
}

void rdbms_replication_poll(struct rdbms *self) {
    bool is_fixed = self->options.wait == RDBMS_WAIT_DELAY;
    int64_t due = is_fixed ? advance_delay(self) : self->committed;
    struct rdbms_positions found;
    schedule(self);
    if (self->has_diverged || due <= self->acknowledged || self->received <= self->acknowledged ||
        !rdbms_read_positions(self, &found)) {
        return;
    }
    if (found.primary != self->committed) {
        rdbms_diverge(self);
    } else {
        rdbms_acknowledge(self, is_fixed ? due : found.replicas);
    }
}
