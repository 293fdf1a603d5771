/* See queues.h. Only the first copy of a record counts, because consumers drop the others. A record
 * is out of order if it follows a higher position of its own Zeebe partition. */
#include "sim/storage_checks/queues.h"

#include "exporters/common/json_scan.h"
#include "sim/base/sort.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/judges/lookup.h"
#include "sim/judges/stored.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/model/decode.h"
#include "sim/sinks/model/row_records.h"
#include "sim/sinks/services/services.h"
#include "waggle/base/hash.h"
#include "sim/world/spec/load_end.h"

#include <inttypes.h>

enum { NO_TOPIC = -1, NAME_WIDTH = 70 };
enum { SPARE_COPIES = 4 }; /* of a record, besides one for each outage */

struct queue {
    char *name;
    uint64_t hash; /* of its name, which the partitions of a topic share */
    int32_t topic_partition;
    bool has_two_ends; /* either may have the oldest entry */
    bool is_capped, is_exempt;
};

/* One record in one message. */
struct entry {
    size_t queue, message, index;
    int64_t partition;
    wg_position position;
    uint64_t content; /* a hash that is equal for copies */
};

struct sim_queues {
    const struct sim_subject *subject;
    struct queue *queues;
    size_t queue_count, queue_capacity;
    struct judge_map indices; /* of the queues */
    struct entry *entries;
    size_t count, capacity;
    struct entry current;    /* what the records of the current message have in common */
    int32_t topic_partition; /* of that message */
    uint64_t row_hash;       /* likewise, without generated cells */
    bool has_batches;        /* likewise */
    bool counts_copies;
};

static bool has_only_outages(const struct sim_scenario *scenario) {
    bool has_only = scenario->fault_count > 0 && !scenario->nemesis.on;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        has_only &= scenario->faults[i].kind == SIM_FAULT_SINK_DOWN;
    }
    return has_only;
}

struct sim_queues *sim_queues_new(const struct sim_subject *subject) {
    struct sim_queues *all = sim_must_zeros(sizeof *all);
    all->subject = subject;
    all->topic_partition = NO_TOPIC;
    all->counts_copies = subject->options->sink.has_proxy && has_only_outages(subject->scenario);
    return all;
}

void sim_queues_free(struct sim_queues *all) {
    for (size_t i = 0; i < all->queue_count; i++) {
        free(all->queues[i].name);
    }
    free(all->queues);
    free(all->entries);
    judge_map_free(&all->indices);
    free(all);
}

/* --- reading ---------------------------------------------------------------------------------- */

static struct queue *begin_message(struct sim_queues *all, text_view name) {
    uint64_t hash = wg_hash_bytes(name.ptr, name.len, 0), index = all->queue_count;
    uint64_t key = wg_hash_mix(hash, (uint32_t)all->topic_partition);
    if (!judge_map_get(&all->indices, key, &index)) {
        struct text shown = {0}, line = {0};
        char *masked = sim_must_zeros(name.len + 1);
        memcpy(masked, name.ptr, name.len);
        sim_secrets_mask(all->subject->scenario->secrets, masked, name.len);
        sim_put_printable(&shown, (text_view){masked, name.len}, NAME_WIDTH);
        text_format(&line, "%.*s: ", TEXT_ARG(name));
        index = all->queue_count++;
        all->queues =
            sim_must_grow(all->queues, &all->queue_capacity, all->queue_count, sizeof *all->queues);
        all->queues[index] = (struct queue){
            text_terminate(&shown), hash, all->topic_partition,
            .is_exempt = sim_matchers_find(&all->subject->state_ignore, text_terminate(&line))};
        judge_map_put(&all->indices, key, index);
        text_free(&line);
        free(masked);
    }
    all->current = (struct entry){.queue = index, .message = all->current.message + 1};
    return &all->queues[index];
}

static void add_entry(struct sim_queues *all, int64_t partition, wg_position position) {
    all->entries = sim_must_grow(all->entries, &all->capacity, all->count + 1, sizeof all->current);
    all->current.partition = partition;
    all->current.position = position;
    all->current.index++;
    all->entries[all->count++] = all->current;
}

/* A number that is not the position of an exported record says nothing about order. */
static void take_record(void *ctx, struct sim_row_record record) {
    struct sim_queues *all = ctx;
    const struct sim_offered *offered = &all->subject->offered;
    int64_t partition =
        record.partition == 0 && offered->partition_count == 1 ? 1 : record.partition;
    all->current.content = all->counts_copies && all->has_batches && record.document.len > 0
                               ? sim_value_hash(record.document)
                               : wg_hash_mix(all->row_hash, all->current.index);
    if (sim_offered_find(offered, partition, record.position) != NULL) {
        add_entry(all, partition, record.position);
    }
}

/* A list of one entity is not a queue for the model, but it has an order too. */
static bool is_in_list(const struct sim_db_cell *cell) {
    return (cell->flags & SIM_CELL_IN_LIST) != 0 ||
           ((cell->flags & SIM_CELL_DETAIL) != 0 && strcmp(cell->name, "$index") == 0);
}

static uint64_t hash_without_generated(const struct sim_table_model *model,
                                       const struct sim_db_cell *cells, size_t count) {
    uint64_t hash = 0;
    for (size_t i = 0; i < count; i++) {
        struct sim_db_cell cell = cells[i];
        struct text decoded = {0}, masked = {0};
        cell.value = sim_decode(cell.value, &decoded);
        if (cell.generated == NULL && (cell.flags & SIM_CELL_DETAIL) == 0 && cell.value.len > 0 &&
            sim_cell_mask(&cell, model->left_out, &masked)) {
            hash = wg_hash_mix(hash, sim_value_hash(cell.value));
        }
        text_free(&decoded);
        text_free(&masked);
    }
    return hash;
}

static void take_row(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct sim_queues *all = ctx;
    text_view name = text_of(table);
    bool is_list = false;
    for (size_t i = 0; i < count; i++) {
        name = (cells[i].flags & SIM_CELL_NAMES_TABLE) != 0 ? cells[i].value : name;
        is_list |= is_in_list(&cells[i]);
    }
    if (!is_list && (sim_row_flags(cells, count) & SIM_CELL_IN_QUEUE) == 0) {
        return;
    }
    struct sim_table_model model = sim_model_table(all->subject->model, table, cells, count);
    if (model.role == SIM_ROLE_DEAD_LETTERS) {
        return;
    }
    struct queue *queue = begin_message(all, name);
    queue->has_two_ends = is_list || sim_database_is_listed(all->subject->hosted->database);
    queue->is_capped = model.is_capped;
    all->has_batches = model.has_batches;
    all->row_hash = all->counts_copies ? hash_without_generated(&model, cells, count) : 0;
    if (!queue->is_exempt) {
        sim_row_records(&model, cells, count, take_record, all);
    }
}

struct sim_db_reader sim_queues_reader(struct sim_queues *all) {
    return (struct sim_db_reader){
        .ctx = all, .row = take_row, .topic_partition = &all->topic_partition};
}

/* --- order ------------------------------------------------------------------------------------ */

static bool is_same_record(const struct entry *one, const struct entry *other) {
    return one->queue == other->queue && one->partition == other->partition &&
           one->position == other->position;
}

/* The records of one message are in its own order, whichever end of the queue is the oldest. */
static bool is_older(const struct entry *one, const struct entry *other, bool is_reversed) {
    return one->message == other->message ? one->index < other->index
                                          : (one->message < other->message) != is_reversed;
}

/* By queue and partition, and then from the highest position. */
static bool is_sorted_before(const void *left, const void *right) {
    const struct entry *one = left, *other = right;
    return one->queue != other->queue           ? one->queue < other->queue
           : one->partition != other->partition ? one->partition < other->partition
           : one->position != other->position   ? one->position > other->position
                                                : is_older(one, other, false);
}

struct disorder {
    uint64_t records, count;
    const struct entry *late, *early; /* an example: `late` has the lower position */
};

/* For the sorted entries of one queue. */
static struct disorder find_disorder(const struct entry *at, const struct entry *end,
                                     bool is_reversed) {
    struct disorder found = {0};
    const struct entry *oldest = NULL; /* of the higher positions */
    while (at < end) {
        const struct entry *first = at;
        for (; at < end && is_same_record(at, first); at++) {
            first = is_older(at, first, is_reversed) ? at : first;
        }
        found.records++;
        if (oldest == NULL || oldest->partition != first->partition ||
            is_older(first, oldest, is_reversed)) {
            oldest = first;
        } else {
            found = (struct disorder){found.records, found.count + 1, first, oldest};
        }
    }
    return found;
}

/* A cap may remove the first copy of a record and leave a later one. */
static struct disorder find_all_disorder(const struct sim_queues *all, bool is_undisturbed) {
    struct disorder sum = {0};
    const struct entry *at = all->entries, *end = at + all->count;
    while (at < end) {
        const struct entry *from = at;
        const struct queue *queue = &all->queues[from->queue];
        while (at < end && at->queue == from->queue) {
            at++;
        }
        struct disorder own = find_disorder(from, at, false);
        if (queue->has_two_ends && own.count > 0) {
            struct disorder reversed = find_disorder(from, at, true);
            own = reversed.count < own.count ? reversed : own;
        }
        sum.records += own.records;
        if (own.count > 0 && (is_undisturbed || !queue->is_capped)) {
            sum = (struct disorder){sum.records, sum.count + own.count, own.late, own.early};
        }
    }
    return sum;
}

static void report(const struct sim_queues *all, enum sim_mismatch how, struct text *evidence) {
    sim_subject_find(all->subject, SIM_FOUND_MISMATCH, how, text_terminate(evidence));
    text_free(evidence);
}

/* The built-in exporters get only the figure: one that sends in parallel does so by design. */
static void check_order(const struct sim_queues *all, bool is_undisturbed) {
    const struct sim_exporter_options *options = all->subject->options;
    struct disorder found = find_all_disorder(all, is_undisturbed);
    bool is_required =
        options->order == SIM_ORDER_STRICT ||
        (options->order == SIM_ORDER_WITHOUT_FAULTS && is_undisturbed && options->path != NULL);
    sim_subject_find(all->subject, SIM_FOUND_QUEUED_RECORDS, (int64_t)found.records, "");
    sim_subject_find(all->subject, SIM_FOUND_OUT_OF_ORDER, (int64_t)found.count, "");
    if (found.late != NULL && is_required) {
        struct text text = {0};
        text_format(&text,
                    "in `%s`, position %" PRId64 " of partition %" PRId64
                    " follows position %" PRId64 "; %" PRIu64 " of %" PRIu64
                    " records follow a later one",
                    all->queues[found.late->queue].name, found.late->position,
                    found.late->partition, found.early->position, found.count, found.records);
        report(all, SIM_MISMATCH_OUT_OF_ORDER, &text);
    }
}

/* --- instances in several partitions of a topic ----------------------------------------------- */

static bool has_several_partitions(const struct sim_queues *all) {
    bool any = false;
    for (size_t i = 0; i < all->queue_count; i++) {
        any |= all->queues[i].topic_partition > 0;
    }
    return any;
}

static wg_key instance_of(const struct sim_queues *all, const struct entry *entry,
                          struct text *json) {
    sim_offered_json(sim_offered_find(&all->subject->offered, entry->partition, entry->position),
                     json);
    return scan_int_or(scan_get(scan_get(text_all(json), "value"), "processInstanceKey"), 0);
}

/* Records that other Zeebe partitions write about an instance have no order with its own. */
static void check_instances(const struct sim_queues *all) {
    struct judge_map homes = {0}, split = {0};
    struct text json = {0}, example = {0};
    for (const struct entry *each = all->entries; each < all->entries + all->count; each++) {
        const struct queue *queue = &all->queues[each->queue];
        wg_key instance = instance_of(all, each, &json);
        uint64_t key =
            wg_hash_mix(wg_hash_mix(queue->hash, (uint64_t)each->partition), (uint64_t)instance);
        uint64_t home;
        if (instance <= 0 || !judge_map_get(&homes, key, &home)) {
            judge_map_put(&homes, key, each->queue);
        } else if (home != each->queue) {
            if (split.count == 0) {
                text_format(&example, "instance %" PRId64 " is in partitions %d and %d of `%s`",
                            instance, all->queues[home].topic_partition, queue->topic_partition,
                            queue->name);
            }
            judge_map_put(&split, (uint64_t)instance, 1);
        }
    }
    sim_subject_find(all->subject, SIM_FOUND_SPLIT_INSTANCES, split.count, "");
    if (split.count > 0 && all->subject->options->order == SIM_ORDER_STRICT) {
        report(all, SIM_MISMATCH_SPLIT_INSTANCE, &example);
    }
    judge_map_free(&homes);
    judge_map_free(&split);
    text_free(&json);
    text_free(&example);
}

/* --- retries that grow ------------------------------------------------------------------------ */

static uint32_t count_outages(const struct sim_scenario *scenario) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        count += sim_fault_starts(&scenario->faults[i]);
    }
    return count;
}

/* No attempt reaches a server that is down, so the copies have piled up in the exporter. */
static void check_copies(const struct sim_queues *all) {
    const struct entry *at = all->entries, *end = at + all->count;
    while (at < end) {
        const struct entry *first = at;
        uint32_t copies = 0;
        for (; at < end && is_same_record(at, first); at++) {
            copies += at->content == first->content;
        }
        if (copies > count_outages(all->subject->scenario) + SPARE_COPIES) {
            struct text text = {0};
            text_format(&text,
                        "`%s` has %u copies of position %" PRId64 " of partition %" PRId64
                        ", although no attempt reached the sink while it was down",
                        all->queues[first->queue].name, copies, first->position, first->partition);
            report(all, SIM_MISMATCH_RETRY_GROWS, &text);
            return;
        }
    }
}

/* --- all checks ------------------------------------------------------------------------------- */

static bool was_delivered_again(const struct sim_subject *subject,
                                const struct sim_judges *judges) {
    bool any = false;
    for (wg_partition_id p = 1; p <= subject->scenario->cluster.partitions; p++) {
        struct sim_export_stats stats;
        sim_judges_export_stats(judges, subject->index, p, &stats);
        any |= stats.duplicates > 0;
    }
    return any;
}

void sim_queues_check(struct sim_queues *all, const struct sim_judges *judges) {
    const struct sim_subject *subject = all->subject;
    const struct sim_scenario *scenario = subject->scenario;
    if (all->count == 0 || subject->offered.position_reused || sim_judges_was_restored(judges)) {
        return;
    }
    bool got_each_once = !was_delivered_again(subject, judges);
    sim_sort(all->entries, all->count, sizeof *all->entries, is_sorted_before);
    check_order(all, got_each_once && scenario->fault_count == 0 && !scenario->nemesis.on);
    if (has_several_partitions(all)) {
        check_instances(all);
    }
    if (got_each_once && all->counts_copies) {
        check_copies(all);
    }
}

static void take_message(void *ctx, wg_partition_id partition, wg_position position) {
    add_entry(ctx, partition, position);
}

void sim_check_simulated_topic(const struct sim_subject *subject,
                               const struct sim_services *services,
                               const struct sim_judges *judges) {
    uint32_t service = subject->options->service;
    if (services != NULL && service != 0) {
        struct sim_queues *all = sim_queues_new(subject);
        begin_message(all, text_of(subject->scenario->services[service - 1].id));
        sim_services_read_topic(services, subject->index, take_message, all);
        sim_queues_check(all, judges);
        sim_queues_free(all);
    }
}
