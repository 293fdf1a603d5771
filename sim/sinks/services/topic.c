/* A topic: messages stay in the order in which they came, and each has a largest size. Its consumer
 * drops duplicates by the highest position it has seen of a partition, so a record that comes for
 * the first time behind a later one would never be consumed. */
#include "sim/base/memory.h"
#include "sim/judges/lookup.h"
#include "sim/sinks/services/internal.h"
#include "sim/sinks/services/record_list.h"

#include <stdlib.h>

struct topic {
    struct sim_record_list list; /* first: sim_list_count */
    struct judge_map seen;    /* identities of records, also of those that a fault has taken */
    struct judge_map highest; /* exporter and partition -> position */
    uint64_t reordered;
};

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    struct topic *topic = sim_must_zeros(sizeof *topic);
    sim_list_init(&topic->list, service, options);
    return topic;
}

static void destroy(void *self) {
    struct topic *topic = self;
    sim_list_done(&topic->list);
    judge_map_free(&topic->seen);
    judge_map_free(&topic->highest);
    free(topic);
}

static void check_order(struct topic *topic, const struct sim_held_record *record) {
    uint64_t writer = (uint64_t)record->exporter << 32 | record->partition, highest, unused;
    uint64_t identity = sim_record_identity(record);
    if (record->position <= 0 || record->partition == 0 ||
        judge_map_get(&topic->seen, identity, &unused)) {
        return;
    }
    judge_map_put(&topic->seen, identity, 1);
    if (judge_map_get(&topic->highest, writer, &highest) && highest > (uint64_t)record->position) {
        topic->reordered++;
    } else {
        judge_map_put(&topic->highest, writer, (uint64_t)record->position);
    }
}

static void clear(void *self, uint32_t exporter) {
    sim_list_clear(&((struct topic *)self)->list, exporter);
}

/* Positions recur, so the consumer starts again. */
static void purged(void *self) {
    struct topic *topic = self;
    judge_map_free(&topic->seen);
    judge_map_free(&topic->highest);
    topic->seen = topic->highest = (struct judge_map){0};
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct topic *topic = self;
    struct sim_record_list *list = &topic->list;
    if (sim_list_is_told_to_clear(list, request, answer)) {
        clear(self, request->exporter);
        return;
    }
    if (!sim_list_receive(list, request, answer)) {
        return;
    }
    for (uint32_t i = 0; i < list->documents.count; i++) {
        const struct sim_document *document = sim_list_document(list, i);
        if (document->bytes > list->options->max_message_bytes) {
            sim_answer_error(answer, 413, "message_too_large",
                             "record %lld has %zu bytes, a message at most %llu",
                             (long long)document->record.position, document->bytes,
                             (unsigned long long)list->options->max_message_bytes);
            return;
        }
    }
    for (uint32_t i = 0; i < list->documents.count; i++) {
        check_order(topic, &sim_list_document(list, i)->record);
    }
    sim_list_store(list, answer);
}

static bool strike(void *self, enum sim_blow blow) {
    struct topic *topic = self;
    return sim_list_forget(&topic->list, sim_list_survivors(&topic->list, blow));
}

/* The consumer has read what the topic holds now. */
static void reset_consumer(struct topic *topic) {
    uint64_t reordered = topic->reordered;
    purged(topic);
    for (uint32_t i = 0; i < topic->list.entries.count; i++) {
        check_order(topic, &sim_list_entry(&topic->list, i)->record);
    }
    topic->reordered = reordered;
}

static void load_dump(void *self) {
    sim_list_load_dump(self);
    reset_consumer(self);
}

static void copy(void *self, void *source, const uint32_t *heirs) {
    sim_list_copy(self, source, heirs);
    reset_consumer(self);
}

static void measure(void *self) {
    struct topic *topic = self;
    sim_service_figure(topic->list.service, "messages", topic->list.entries.count);
    sim_service_figure(topic->list.service, "reordered", topic->reordered);
}

void sim_services_read_topic(const struct sim_services *services, uint32_t exporter,
                             void (*take)(void *ctx, wg_partition_id partition,
                                          wg_position position),
                             void *ctx) {
    const struct sim_service *service = sim_service_of(services, exporter);
    const struct sim_record_list *list = service->self;
    for (uint32_t i = 0; service->type == &sim_topic_service && i < list->entries.count; i++) {
        const struct sim_held_record *record = &sim_list_entry(list, i)->record;
        if (record->exporter == exporter && record->position > 0 && record->partition > 0) {
            take(ctx, record->partition, record->position);
        }
    }
}

const struct sim_service_type sim_topic_service = {.create = create,
                                                   .destroy = destroy,
                                                   .serve = serve,
                                                   .strike = strike,
                                                   .measure = measure,
                                                   .dump = sim_list_dump,
                                                   .load_dump = load_dump,
                                                   .copy = copy,
                                                   .count = sim_list_count,
                                                   .clear = clear,
                                                   .purged = purged};
