/* A table with a unique key, one for each exporter. A request is a transaction: if one row is
 * refused, none is inserted. */
#include "sim/base/memory.h"
#include "sim/judges/lookup.h"
#include "sim/sinks/services/meter.h"
#include "sim/sinks/services/record_list.h"

#include <stdlib.h>

struct table {
    struct sim_record_list list;  /* first: sim_list_count */
    struct judge_map rows;        /* unique key -> offset */
    struct judge_map record_keys; /* identity of a record -> its key */
    uint64_t conflicts;
};

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    struct table *table = sim_must_zeros(sizeof *table);
    sim_list_init(&table->list, service, options);
    return table;
}

static void destroy(void *self) {
    struct table *table = self;
    sim_list_done(&table->list);
    judge_map_free(&table->rows);
    judge_map_free(&table->record_keys);
    free(table);
}

static void witness(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record) {
    struct table *table = self;
    if (table->list.options->row_key == SIM_ROW_KEY_RECORD_KEY) {
        struct sim_held_record by_position = {exporter, partition, record->position, 0};
        struct sim_held_record by_key = {exporter, 0, record->key, 0};
        judge_map_put(&table->record_keys, sim_record_identity(&by_position),
                      sim_record_identity(&by_key));
    }
}

static uint64_t unique_key(const struct table *table, const struct sim_held_record *record) {
    uint64_t identity = sim_record_identity(record), key;
    return judge_map_get(&table->record_keys, identity, &key) ? key : identity;
}

static bool accepts(struct table *table, bool ignores, struct sim_service_answer *answer) {
    struct judge_map seen = {0};
    for (uint32_t i = 0; i < table->list.documents.count && answer->status == 200; i++) {
        const struct sim_held_record *record = &sim_list_document(&table->list, i)->record;
        uint64_t key = unique_key(table, record), offset;
        bool stored = judge_map_get(&table->rows, key, &offset);
        if (record->position <= 0) {
            sim_answer_error(answer, 400, "not_null_violation", "row %u has no position", i + 1);
        } else if (!ignores && (stored || judge_map_get(&seen, key, &offset))) {
            table->conflicts++;
            sim_answer_error(answer, 409, "unique_violation", "%srecord %lld %s",
                             key == sim_record_identity(record) ? "" : "the key of ",
                             (long long)record->position,
                             stored ? "was in the sink already" : "is twice in the request");
        }
        judge_map_put(&seen, key, i);
    }
    judge_map_free(&seen);
    return answer->status == 200;
}

static void clear(void *self, uint32_t exporter) {
    struct table *table = self;
    for (uint32_t i = 0; i < table->list.entries.count; i++) {
        const struct sim_held_record *record = &sim_list_entry(&table->list, i)->record;
        if (record->exporter == exporter) {
            judge_map_remove(&table->rows, unique_key(table, record));
        }
    }
    sim_list_clear(&table->list, exporter);
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct table *table = self;
    struct sim_record_list *list = &table->list;
    bool ignores =
        list->options->ignores_conflicts || sim_query_has(request->query, "onConflict=ignore");
    if (sim_list_is_told_to_clear(list, request, answer)) {
        clear(self, request->exporter);
        return;
    }
    if (!sim_list_receive(list, request, answer) || !accepts(table, ignores, answer)) {
        return;
    }
    sim_meter_set_retention(sim_service_meter(list->service, request->exporter),
                            WG_STEADY_UNBOUNDED, 0);
    uint32_t before = list->entries.count;
    for (uint32_t i = 0; i < list->documents.count; i++) {
        const struct sim_held_record *record = &sim_list_document(list, i)->record;
        uint64_t key = unique_key(table, record), offset;
        if (judge_map_get(&table->rows, key, &offset)) {
            table->conflicts++;
            sim_service_holds(list->service, record, SIM_HOLD_DROPPED);
        } else {
            judge_map_put(&table->rows, key, list->entries.count);
            sim_list_append(list, sim_list_document(list, i));
        }
    }
    sim_list_confirm(list, list->entries.count - before, before, answer);
}

static bool strike(void *self, enum sim_blow blow) {
    struct table *table = self;
    uint32_t kept = sim_list_survivors(&table->list, blow);
    for (uint32_t i = kept; i < table->list.entries.count; i++) {
        judge_map_remove(&table->rows, unique_key(table, &sim_list_entry(&table->list, i)->record));
    }
    return sim_list_forget(&table->list, kept);
}

static void index_rows(struct table *table) {
    judge_map_free(&table->rows);
    table->rows = (struct judge_map){0};
    for (uint32_t i = 0; i < table->list.entries.count; i++) {
        judge_map_put(&table->rows, unique_key(table, &sim_list_entry(&table->list, i)->record), i);
    }
}

static void load_dump(void *self) {
    sim_list_load_dump(self);
    index_rows(self);
}

static void copy(void *self, void *source, const uint32_t *heirs) {
    sim_list_copy(self, source, heirs);
    index_rows(self);
}

static void measure(void *self) {
    struct table *table = self;
    sim_service_figure(table->list.service, "conflicts", table->conflicts);
}

const struct sim_service_type sim_table_service = {.create = create,
                                                   .destroy = destroy,
                                                   .serve = serve,
                                                   .strike = strike,
                                                   .witness = witness,
                                                   .measure = measure,
                                                   .dump = sim_list_dump,
                                                   .load_dump = load_dump,
                                                   .copy = copy,
                                                   .count = sim_list_count,
                                                   .clear = clear};
