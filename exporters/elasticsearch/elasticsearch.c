/* elasticsearch: each record as a document of its own, in Elasticsearch or OpenSearch.
 *
 * Always: a position is acknowledged only after every item up to it was taken, and with it the
 * counters of exactly the records up to it. So a record that is exported again gets the same index,
 * id and sequence, and overwrites its first copy with equal content. */
#include "exporters/elasticsearch/elasticsearch.h"

#include "exporters/common/dates.h"
#include "exporters/common/search_bulk.h"
#include "exporters/elasticsearch/parts.h"

#include <stdio.h>
#include <stdlib.h>

#define FLUSH_TIMER 1u
#define COUNTER_BITS 51
#define COUNTERS "recordCountersByValueType"

/* Of one value type. */
struct series {
    int64_t counter;
    struct text action; /* its line up to the position, for records of that time */
    int64_t action_time;
};

struct elasticsearch {
    struct search_client client;
    struct es_options options;
    struct es_schema schema;
    int32_t version[3];
    int64_t date_step_ms; /* within which the name of an index stays */
    struct series series[ES_VALUE_TYPES];
    struct search_bulk bulk;
    int64_t document_bytes; /* in the bulk */
    int64_t last_position;  /* that was added to it */
    bool timer_armed;
    struct text metadata;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct elasticsearch *self = sim_must_zeros(sizeof *self);
    client_init(&self->client, host, ctx);
    self->version[0] = -1;
    self->last_position = -1;
    return self;
}

static void destroy(void *instance) {
    struct elasticsearch *self = instance;
    for (uint32_t i = 0; i < ES_VALUE_TYPES; i++) {
        text_free(&self->series[i].action);
    }
    text_free(&self->metadata);
    es_value_filters_done(&self->options.value_filters);
    search_bulk_free(&self->bulk);
    client_done(&self->client);
    free(self);
}

static int32_t configure(void *instance) {
    struct elasticsearch *self = instance;
    int32_t result = es_options_read(&self->options, &self->client);
    self->bulk.never_splits = (self->options.quirks & ES_BULK_NEVER_SPLIT) != 0;
    self->date_step_ms = strpbrk(self->options.date_pattern, "sS") != NULL ? 1 : 60000;
    return result;
}

/* It asks nobody, so it succeeds while the search engine is away. */
static int32_t open_exporter(void *instance) {
    struct elasticsearch *self = instance;
    text_view counters =
        scan_get(scan_whole(self->client.host->metadata(self->client.ctx)), COUNTERS);
    for (uint32_t i = 0; i < ES_VALUE_TYPES; i++) {
        int64_t counter = scan_int_or(scan_get(counters, es_value_types[i].name), 0);
        self->series[i].counter = counter >> COUNTER_BITS == 0 ? counter : 0;
    }
    return WG_EXPORTER_OK;
}

static void acknowledge(struct elasticsearch *self) {
    struct text *metadata = &self->metadata;
    metadata->len = 0;
    text_add(metadata, "{\"" COUNTERS "\":{");
    for (uint32_t i = 0; i < ES_VALUE_TYPES; i++) {
        if (self->series[i].counter > 0) {
            text_comma(metadata);
            text_format(metadata, "\"%s\":%lld", es_value_types[i].name,
                        (long long)self->series[i].counter);
        }
    }
    text_add(metadata, "}}");
    self->client.host->acknowledge(self->client.ctx, self->last_position, text_all(metadata));
}

static bool flush(struct elasticsearch *self) {
    if (!search_bulk_flush(&self->bulk, &self->client, NULL, 0)) {
        client_log(&self->client, CLIENT_WARNING, "the bulk was not flushed");
        return false;
    }
    self->document_bytes = 0;
    return true;
}

static void arm_timer(struct elasticsearch *self) {
    if (!self->timer_armed && self->bulk.count > 0) {
        self->client.host->schedule(self->client.ctx, FLUSH_TIMER, self->options.bulk.delay_ns);
        self->timer_armed = true;
    }
}

/* Records go to the indices of the version that wrote them, whoever exports them. */
static void follow_version(struct elasticsearch *self, const int32_t version[3]) {
    if (memcmp(self->version, version, sizeof self->version) == 0) {
        return;
    }
    memcpy(self->version, version, sizeof self->version);
    snprintf(self->schema.version, sizeof self->schema.version, "%d.%d.%d", version[0], version[1],
             version[2]);
    self->schema.is_strict = version[0] * 100 + version[1] <= ES_MAPPED_UP_TO;
    self->schema.steps_done = 0;
    for (uint32_t i = 0; i < ES_VALUE_TYPES; i++) {
        self->series[i].action.len = 0;
    }
}

static text_view action_for(struct elasticsearch *self, uint32_t type,
                            const struct wg_exporter_record *record) {
    struct series *series = &self->series[type];
    struct text *action = &series->action;
    if (action->len == 0 || series->action_time != record->timestamp_ms / self->date_step_ms) {
        series->action_time = record->timestamp_ms / self->date_step_ms;
        action->len = 0;
        text_add(action, "{\"index\":{\"_index\":\"");
        es_put_family(action, &self->options, '_', type);
        text_format(action, "_%s_", self->schema.version);
        date_format(action, self->options.date_pattern, record->timestamp_ms);
        text_format(action, "\",\"_id\":\"%d-", record->partition_id);
    }
    return text_all(action);
}

static bool add_record(struct elasticsearch *self, uint32_t type,
                       const struct wg_exporter_record *record) {
    struct text *lines = &self->bulk.lines;
    text_view json = self->client.host->record_json(self->client.ctx, record);
    if (json.len == 0) {
        return client_fail(&self->client, "the value of record %lld cannot be read",
                           (long long)record->position);
    }
    text_put(lines, action_for(self, type, record));
    text_int(lines, record->position);
    text_add(lines, "\",\"routing\":\"");
    text_int(lines, record->partition_id);
    text_add(lines, "\"}}\n");
    size_t document_at = lines->len;
    text_put(lines, (text_view){json.ptr, json.len - 1});
    text_add(lines, ",\"sequence\":");
    text_int(lines, (int64_t)((uint64_t)record->partition_id << COUNTER_BITS) +
                        self->series[type].counter + 1);
    text_add(lines, "}\n");
    search_bulk_end_item(&self->bulk);
    self->document_bytes += (int64_t)(lines->len - 1 - document_at);
    self->last_position = record->position;
    return true;
}

/* The filter lets no other value types through. */
static uint32_t type_of(const struct wg_exporter_record *record) {
    uint32_t type = 0;
    while (type + 1 < ES_VALUE_TYPES && es_value_types[type].number != record->value_type) {
        type++;
    }
    return type;
}

static int32_t accept_record(void *instance, const struct wg_exporter_record *record) {
    struct elasticsearch *self = instance;
    const struct es_value_filters *filters = &self->options.value_filters;
    bool is_accepted =
        !filters->is_active ||
        es_value_filters_accept(filters, self->client.host->record_json(self->client.ctx, record));
    return is_accepted ? WG_EXPORTER_OK : WG_EXPORTER_FILTERED;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct elasticsearch *self = instance;
    const struct exporter_bulk *limits = &self->options.bulk;
    bool counts_late = (self->options.quirks & ES_COUNTER_AFTER_FLUSH) != 0;
    bool is_new = record->position > self->last_position; /* else its flush has failed before */
    uint32_t type = type_of(record);
    follow_version(self, record->broker_version);
    if (!es_schema_make(&self->schema, &self->options, &self->client) ||
        (is_new && !add_record(self, type, record))) {
        client_log(&self->client, CLIENT_WARNING, "the record was not exported");
        return WG_EXPORTER_RETRY;
    }
    self->series[type].counter += is_new && !counts_late;
    bool is_full =
        (int64_t)self->bulk.count >= limits->size || self->document_bytes >= limits->memory_limit;
    bool has_failed = is_full && !flush(self);
    arm_timer(self);
    if (has_failed) {
        return WG_EXPORTER_RETRY;
    }
    self->series[type].counter += counts_late;
    if (is_full) {
        acknowledge(self);
    }
    return WG_EXPORTER_OK;
}

static int32_t flush_what_waits(void *instance) {
    struct elasticsearch *self = instance;
    if (self->bulk.count > 0 && flush(self)) {
        acknowledge(self);
    }
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct elasticsearch *self = instance;
    (void)timer;
    self->timer_armed = false;
    flush_what_waits(self);
    arm_timer(self);
    return WG_EXPORTER_OK;
}

static int32_t purge(void *instance) {
    struct elasticsearch *self = instance;
    char start[SCHEMA_NAME_BYTES + 1];
    snprintf(start, sizeof start, "%s_", self->options.prefix);
    return client_delete_documents(&self->client, start) ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

const struct wg_exporter_plugin *wg_elasticsearch_exporter(uint32_t host_abi_major,
                                                           uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "elasticsearch",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_exporter,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = flush_what_waits,
                                                     .accept_record = accept_record,
                                                     .purge = purge};
    return host_abi_major == WG_EXPORTER_ABI_MAJOR && host_abi_minor >= 4 ? &plugin : NULL;
}
