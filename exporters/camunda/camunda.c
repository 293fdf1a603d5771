/* camunda: works records into the entities that web applications query, without an importer.
 *
 * Always: a position is acknowledged only after the bulk with all changes up to it was taken. */
#include "exporters/camunda/camunda.h"

#include "exporters/camunda/parts.h"

#include <stdio.h>
#include <stdlib.h>

#define INCIDENTS_DONE "lastIncidentUpdatePosition"

enum { FLUSH_TIMER = 1, INCIDENT_TIMER, ARCHIVER_TIMER };

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct camunda *self = sim_must_zeros(sizeof *self);
    client_init(&self->client, host, ctx);
    self->incidents.task = (struct camunda_task){.failure = "incidents were not updated",
                                                 .timer = INCIDENT_TIMER,
                                                 .pace = &self->options.incidents,
                                                 .first = camunda_update_incidents};
    self->archiver.task = (struct camunda_task){.failure = "instances were not archived",
                                                .timer = ARCHIVER_TIMER,
                                                .pace = &self->options.archiver,
                                                .first = camunda_archive};
    return self;
}

static void destroy(void *instance) {
    struct camunda *self = instance;
    text_free(&self->id);
    text_free(&self->document);
    text_free(&self->patch);
    text_free(&self->incidents.ids);
    text_free(&self->incidents.after);
    text_free(&self->incidents.round_after);
    text_free(&self->incidents.targets);
    text_free(&self->archiver.instances);
    text_free(&self->archiver.date);
    camunda_batch_free(&self->batch);
    client_done(&self->client);
    free(self);
}

static int32_t configure(void *instance) {
    struct camunda *self = instance;
    struct wg_exporter_filter filter = camunda_filter();
    int32_t result = camunda_options_read(&self->options, &self->client, &filter);
    camunda_indices_name(&self->indices, self->options.prefix);
    self->batch.bulk.never_splits = (self->options.quirks & CAMUNDA_BULK_NEVER_SPLIT) != 0;
    return result;
}

static int32_t open_exporter(void *instance) {
    struct camunda *self = instance;
    struct search_client *client = &self->client;
    self->partition = client->host->partition_id(client->ctx);
    self->last_position = self->flushed = self->incidents.last_queued =
        client->host->last_position(client->ctx);
    self->incidents.done =
        scan_int_or(scan_get(scan_whole(client->host->metadata(client->ctx)), INCIDENTS_DONE), -1);
    if (!camunda_indices_prepare(&self->indices, &self->options, client)) {
        client_log(client, CLIENT_WARNING, "the search engine is not ready");
        client_count(client, "failedOpens", 1);
        return WG_EXPORTER_RETRY;
    }
    camunda_task_start(self, &self->incidents.task);
    camunda_task_start(self, &self->archiver.task);
    return WG_EXPORTER_OK;
}

void camunda_acknowledge(struct camunda *self) {
    char metadata[64];
    snprintf(metadata, sizeof metadata, "{\"" INCIDENTS_DONE "\":%lld}",
             (long long)camunda_settled_position(self));
    self->client.host->acknowledge(self->client.ctx, self->flushed, text_of(metadata));
}

static bool flush(struct camunda *self) {
    if (self->flushed == self->last_position) {
        return true;
    }
    if (!camunda_batch_flush(&self->batch, &self->indices, &self->client)) {
        client_log(&self->client, CLIENT_WARNING, "the bulk was not flushed");
        return false;
    }
    self->flushed = self->last_position;
    camunda_acknowledge(self);
    return true;
}

static void arm_timer(struct camunda *self) {
    if (!self->timer_armed && self->flushed != self->last_position) {
        self->client.host->schedule(self->client.ctx, FLUSH_TIMER, self->options.bulk.delay_ns);
        self->timer_armed = true;
    }
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct camunda *self = instance;
    const struct exporter_bulk *limits = &self->options.bulk;
    if (!camunda_wants(record)) {
        self->client.host->skip(self->client.ctx, record->position);
    } else if (record->position > self->last_position && !camunda_handle(self, record)) {
        client_log(&self->client, CLIENT_ERROR, "the record was not exported");
        return WG_EXPORTER_RETRY;
    }
    self->last_position = record->position;
    bool is_full = (int64_t)self->batch.count >= limits->size ||
                   (int64_t)self->batch.bytes >= limits->memory_limit;
    bool has_failed = is_full && !flush(self);
    arm_timer(self);
    return has_failed ? WG_EXPORTER_RETRY : WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct camunda *self = instance;
    if (timer == FLUSH_TIMER) {
        self->timer_armed = false;
        flush(self);
        arm_timer(self);
    } else {
        camunda_task_go_on(self,
                           timer == INCIDENT_TIMER ? &self->incidents.task : &self->archiver.task);
    }
    return WG_EXPORTER_OK;
}

static int32_t close_exporter(void *instance) {
    flush(instance);
    return WG_EXPORTER_OK;
}

/* A deleted document keeps its version for a minute, and would reject the lower positions of the
 * new log. So the index is recreated; its archives, whose names begin alike, are only emptied. */
static bool purge_family(struct camunda *self, enum camunda_family family) {
    struct search_client *client = &self->client;
    const char *name = self->indices.names[family];
    client_begin(client, "DELETE", "/%s", name);
    bool good = client_send(client) || client->status == 404;
    if (good) {
        camunda_begin_index(&self->indices, &self->options, client, family, TEXT_NONE);
        good = schema_send(client);
    }
    if (!good) {
        client_log(client, CLIENT_ERROR, "the index was not replaced");
    }
    return good && client_delete_documents(client, name);
}

static int32_t purge(void *instance) {
    for (enum camunda_family family = 0; family < CAMUNDA_FAMILIES; family++) {
        if (!purge_family(instance, family)) {
            return WG_EXPORTER_RETRY;
        }
    }
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *wg_camunda_exporter(uint32_t host_abi_major,
                                                     uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "camunda",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_exporter,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_exporter,
                                                     .purge = purge};
    return host_abi_major == WG_EXPORTER_ABI_MAJOR && host_abi_minor >= 4 ? &plugin : NULL;
}
