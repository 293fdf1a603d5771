/* See meter.h. A backlog shrinks only when items are removed, so it is sampled just before that. */
#include "sim/sinks/services/meter.h"

#include "sim/base/memory.h"
#include "sim/base/paged_deque.h"
#include "sim/sinks/services/internal.h"

#include <stdlib.h>

#define DAY_NS 86400e9

struct ended_instance {
    wg_time due;
    uint64_t items;
};

struct partition {
    wg_position after, last;
    struct sim_paged_deque ended; /* struct ended_instance, in the order of `due` */
    uint32_t due_count;           /* so many of them are in the backlog */
};

struct sim_meter {
    const wg_time *now;
    struct partition *partitions;
    uint32_t partition_count;
    bool saw_documents;
    wg_time first_document_at;
    int64_t bytes; /* this and the next three: within the window */
    uint64_t documents, items, instances;
    enum wg_steady retention;
    int64_t kept_ms;
    struct wg_sink_task task;
    uint64_t backlog;
    struct wg_expiry expiry;
};

struct sim_meter *sim_meter_new(uint32_t partitions, const wg_time *now) {
    struct sim_meter *meter = sim_must_zeros(sizeof *meter);
    meter->now = now;
    meter->partition_count = partitions;
    meter->partitions = sim_must_zeros(partitions * sizeof *meter->partitions);
    for (uint32_t i = 0; i < partitions; i++) {
        meter->partitions[i].ended.elem = sizeof(struct ended_instance);
    }
    return meter;
}

void sim_meter_free(struct sim_meter *meter) {
    for (uint32_t i = 0; i < meter->partition_count; i++) {
        sim_paged_free(&meter->partitions[i].ended);
    }
    free(meter->partitions);
    free(meter);
}

void sim_services_set_meters(struct sim_services *services, struct sim_meter *const *meters) {
    services->meters = meters;
}

struct sim_meter *sim_service_meter(const struct sim_service *service, uint32_t exporter) {
    return service->all->meters == NULL ? NULL : service->all->meters[exporter];
}

wg_position sim_request_position(const struct sim_service_request *request) {
    return request->position_count > 0 ? request->positions[0] : request->acknowledged + 1;
}

/* Documents can name any partition. */
static struct partition *partition_of(const struct sim_meter *meter, wg_partition_id id) {
    bool exists = meter != NULL && id >= 1 && id <= meter->partition_count;
    return exists ? &meter->partitions[id - 1] : NULL;
}

static bool is_in_window(const struct partition *own, wg_position position) {
    return position > own->after && position <= own->last;
}

bool sim_meter_counts(const struct sim_meter *meter, wg_partition_id partition,
                      wg_position position) {
    const struct partition *own = partition_of(meter, partition);
    return own != NULL && is_in_window(own, position);
}

void sim_meter_set_window(struct sim_meter *meter, wg_partition_id partition, wg_position after,
                          wg_position last) {
    meter->partitions[partition - 1].after = after > 0 ? after : 0;
    meter->partitions[partition - 1].last = last;
}

void sim_meter_add(struct sim_meter *meter, wg_partition_id partition, wg_position position,
                   uint32_t documents, int64_t bytes) {
    const struct partition *own = partition_of(meter, partition);
    if (own == NULL) {
        return;
    }
    meter->first_document_at = meter->saw_documents ? meter->first_document_at : *meter->now;
    meter->saw_documents = true;
    if (is_in_window(own, position)) {
        meter->documents += documents;
        meter->bytes += bytes;
    }
}

bool sim_meter_saw_documents(const struct sim_meter *meter) { return meter->saw_documents; }

void sim_meter_set_indices(struct sim_meter *meter, int64_t period_ms, int64_t minimum_age_ms) {
    if (meter != NULL) {
        meter->expiry.index_period_ms = period_ms;
        meter->expiry.minimum_age_ms = minimum_age_ms;
    }
}

void sim_meter_expire(struct sim_meter *meter, wg_time kept, int64_t minimum_age_ms) {
    if (meter == NULL) {
        return;
    }
    struct wg_expiry *expiry = &meter->expiry;
    if (expiry->documents++ == 0 || kept < expiry->shortest_ns) {
        expiry->shortest_ns = kept;
        expiry->minimum_age_ms = minimum_age_ms;
    }
    expiry->longest_ns = kept > expiry->longest_ns ? kept : expiry->longest_ns;
    expiry->early += kept / WG_MS < minimum_age_ms;
}

void sim_meter_expire_merged(struct sim_meter *meter, uint64_t records) {
    if (meter != NULL) {
        meter->expiry.merged_records += records;
    }
}

void sim_meter_set_retention(struct sim_meter *meter, enum wg_steady retention, int64_t kept_ms) {
    if (meter != NULL) {
        meter->retention = retention;
        meter->kept_ms = retention == WG_STEADY_BOUNDED ? kept_ms : 0;
    }
}

uint64_t sim_per_day(uint64_t count, wg_time window) {
    return window <= 0 ? 0 : wg_scaled_count(count, DAY_NS / (double)window);
}

/* --- the background task ---------------------------------------------------------------------- */

void sim_meter_set_task(struct sim_meter *meter, enum wg_sink_task_kind kind, uint64_t batch,
                        wg_time period) {
    if (meter != NULL) {
        meter->task.kind = kind;
        meter->task.limit_per_day =
            sim_per_day(wg_scaled_count(batch, meter->partition_count), period > 0 ? period : 1);
    }
}

void sim_meter_set_cleanup(struct sim_meter *meter, struct wg_cleanup_pace pace) {
    if (meter != NULL) {
        double rows = meter->instances == 0 ? 1 : (double)meter->items / (double)meter->instances;
        meter->task.kind = WG_TASK_HISTORY_CLEANUP;
        meter->task.limit_per_day = wg_scaled_count(pace.limit_per_day, rows);
        meter->task.instances = pace;
    }
}

static struct ended_instance ended_at(const struct partition *own, uint32_t i) {
    return *(const struct ended_instance *)sim_paged_at(&own->ended, i);
}

static void sample_backlog(struct sim_meter *meter) {
    struct wg_sink_task *task = &meter->task;
    wg_time now = *meter->now;
    for (uint32_t i = 0; i < meter->partition_count; i++) {
        struct partition *own = &meter->partitions[i];
        while (own->due_count < own->ended.count && ended_at(own, own->due_count).due <= now) {
            meter->backlog += ended_at(own, own->due_count++).items;
        }
        if (own->due_count > 0 && now - ended_at(own, 0).due > task->longest_delay_ns) {
            task->longest_delay_ns = now - ended_at(own, 0).due;
        }
    }
    if (meter->backlog > task->largest_backlog) {
        task->largest_backlog = meter->backlog;
    }
}

void sim_meter_task_add(struct sim_meter *meter, wg_partition_id partition, wg_position position,
                        uint64_t items, wg_time due) {
    struct partition *own = partition_of(meter, partition);
    if (own == NULL || items == 0) {
        return;
    }
    meter->items += is_in_window(own, position) ? items : 0;
    meter->instances += is_in_window(own, position);
    due = due > *meter->now ? due : *meter->now; /* the task could not see it earlier */
    uint32_t i = own->ended.count;
    sim_paged_push(&own->ended);
    for (; i > 0 && ended_at(own, i - 1).due > due; i--) {
        struct ended_instance later = ended_at(own, i - 1);
        *(struct ended_instance *)sim_paged_edit(&own->ended, i) = later;
    }
    *(struct ended_instance *)sim_paged_edit(&own->ended, i) = (struct ended_instance){due, items};
}

void sim_meter_task_done(struct sim_meter *meter, wg_partition_id partition, uint64_t items) {
    struct partition *own = partition_of(meter, partition);
    if (own == NULL) {
        return;
    }
    sample_backlog(meter);
    while (items > 0 && own->ended.count > 0) {
        struct ended_instance *oldest = sim_paged_edit(&own->ended, 0);
        uint64_t removed = items < oldest->items ? items : oldest->items;
        items -= removed;
        oldest->items -= removed;
        meter->backlog -= own->due_count > 0 ? removed : 0;
        if (oldest->items == 0) {
            sim_paged_pop_front(&own->ended, 1);
            own->due_count -= own->due_count > 0;
        }
    }
}

void sim_meter_task_clear(struct sim_meter *meter) {
    for (wg_partition_id p = 1; meter != NULL && p <= meter->partition_count; p++) {
        sim_meter_task_done(meter, p, UINT64_MAX);
    }
}

void sim_meter_read(struct sim_meter *meter, wg_time window, struct wg_growth *growth) {
    sample_backlog(meter);
    growth->bytes_per_day = sim_per_day(meter->bytes > 0 ? (uint64_t)meter->bytes : 0, window);
    growth->documents_per_day = sim_per_day(meter->documents, window);
    growth->retention = meter->retention;
    growth->kept_ms = meter->kept_ms;
    growth->expiry = meter->expiry;
    growth->expiry.oldest_ns = meter->saw_documents ? *meter->now - meter->first_document_at : 0;
    growth->task = meter->task;
    growth->task.demand_per_day = sim_per_day(meter->items, window);
    growth->task.instances.demand_per_day = sim_per_day(meter->instances, window);
}
