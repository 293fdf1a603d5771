/* A ring buffer that keeps the last records, and a reader who takes a few at a time. What the
 * reader has taken is safe; what is pushed out before is lost, and no writer is told. */
#include "sim/base/memory.h"
#include "sim/sinks/services/internal.h"
#include "sim/sinks/services/record_list.h"

#include <stdlib.h>

struct ring {
    struct sim_record_list list;
    uint32_t next;  /* offset that the reader takes next */
    bool will_wake; /* the reader sleeps while there is nothing to read */
    uint64_t overwritten, most_unread;
};

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    struct ring *ring = sim_must_zeros(sizeof *ring);
    sim_list_init(&ring->list, service, options);
    return ring;
}

static void destroy(void *self) {
    struct ring *ring = self;
    sim_list_done(&ring->list);
    free(ring);
}

static uint32_t unread(const struct ring *ring) { return ring->list.entries.count - ring->next; }

static void call_reader(struct ring *ring) {
    struct sim_service *service = ring->list.service;
    wg_time every = ring->list.options->read_every;
    if (!ring->will_wake && unread(ring) > 0) {
        ring->will_wake = true;
        sim_service_wake_at(service, (sim_service_now(service) / every + 1) * every);
    }
}

static void wake(void *self) {
    struct ring *ring = self;
    uint32_t batch = ring->list.options->read_batch;
    ring->next += unread(ring) < batch ? unread(ring) : batch;
    ring->will_wake = false;
    call_reader(ring);
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct ring *ring = self;
    struct sim_record_list *list = &ring->list;
    uint32_t capacity = list->options->capacity;
    if (!sim_list_receive(list, request, answer)) {
        return;
    }
    if (list->documents.count > capacity - unread(ring) &&
        sim_query_has(request->query, "overflow=fail")) {
        sim_answer_error(answer, 429, "ring_full", "%u of %u places are unread", unread(ring),
                         capacity);
        return;
    }
    sim_list_store(list, answer);
    for (; unread(ring) > capacity; ring->next++) {
        ring->overwritten++;
        sim_service_holds(list->service, &sim_list_entry(list, ring->next)->record,
                          SIM_HOLD_UNREAD);
    }
    ring->most_unread = unread(ring) > ring->most_unread ? unread(ring) : ring->most_unread;
    call_reader(ring);
}

static bool strike(void *self, enum sim_blow blow) {
    struct ring *ring = self;
    uint32_t kept = sim_list_survivors(&ring->list, blow);
    return sim_list_forget(&ring->list, kept > ring->next ? kept : ring->next);
}

static void measure(void *self) {
    struct ring *ring = self;
    sim_service_figure(ring->list.service, "overwrittenUnread", ring->overwritten);
    sim_service_figure(ring->list.service, "mostUnread", ring->most_unread);
}

const struct sim_service_type sim_ring_service = {.create = create,
                                                  .destroy = destroy,
                                                  .serve = serve,
                                                  .wake = wake,
                                                  .strike = strike,
                                                  .measure = measure};

bool sim_services_ring_counts(const struct sim_services *services, uint32_t service,
                              uint64_t *ret_written, uint64_t *ret_read) {
    const struct ring *ring = services->list[service].self;
    if (services->list[service].type != &sim_ring_service) {
        return false;
    }
    *ret_written = ring->list.entries.count;
    *ret_read = ring->next;
    return true;
}
