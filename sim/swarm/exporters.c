/* Draws built-in exporters and the services that they write to. All of them are correct, or have
 * failure modes that a broker must tolerate. */
#include "sim/swarm/parts.h"

#include "waggle/zeebe_version.h"

#include <stdio.h>

static const struct swarm_option bulk[] = {
    {"size", 100, "1|2|10|50|100|1000"},
    {"delay", 100, "50ms|1s|1s|5s|20s"},
    {"memoryLimit", 30, "16KiB|1MiB"},
    {0},
};

static const struct swarm_option filter[] = {
    {"recordTypes", 60, "[EVENT]|[COMMAND]|[EVENT, COMMAND_REJECTION]|[COMMAND_REJECTION]"},
    {"valueTypes", 60,
     "[JOB]|[INCIDENT]|[PROCESS_INSTANCE, VARIABLE]|[DEPLOYMENT, TIMER, MESSAGE]|"
     "[JOB, JOB_BATCH, USER_TASK]"},
    {0},
};

static const struct swarm_option replays[] = {
    {"reopen", 50, "true"}, {"rewind", 25, "1|50|300"}, {0}};

static const struct swarm_option sink[] = {
    {"latency", 50, "0us|5ms|20ms|{ base: 1ms, jitter: 10ms }"}, {0}};

static const char failure_modes[] =
    "open-fails, mendAfter: 5s|open-fails, mendAfter: 30s|export-fails, nth: 20, times: 3|"
    "export-fails, times: 0, chance: 3, mendAfter: 1m|"
    "export-fails, times: 0, chance: 10, mendAfter: 40s|"
    "fails, in: open, from: 10s, mendAfter: 30s|fails, in: export, from: 10s, mendAfter: 30s|"
    "fails, in: timer, from: 10s, mendAfter: 30s|slow, delay: 1ms|"
    "slow, delay: 2s, chance: 1, mendAfter: 1m|pending, delay: 5ms, chance: 50|"
    "pending, delay: 10ms, value: 1, chance: 1, mendAfter: 1m|acks-late, delay: 2s|"
    "never-acks, from: 10s, mendAfter: 40s|acks-in-close, mendAfter: 30s|acks-twice|"
    "acks-backwards|doubles|reorders|drops-at-close|timer-zero, mendAfter: 5s|timer-huge|"
    "metadata, bytes: 1, mendAfter: 2m|metadata, bytes: 64, mendAfter: 2m|"
    "metadata, bytes: 1KiB, mendAfter: 1m";

static const struct swarm_option search_service[] = {
    {"flavor", 30, "opensearch"}, {"refresh", 40, "0s|200ms|3s|10s"}, {0}};

static const struct swarm_option any_service[] = {
    {"latency", 40, "100us|20ms|{ base: 5ms, jitter: 20ms }"}, {0}};

static const struct swarm_option elasticsearch_args[] = {
    {"bulk", 100,
     "{ size: 5, delay: 1s }|{ size: 30, delay: 1s }|{ size: 1000, delay: 5s }|"
     "{ size: 1000, delay: 1s, memoryLimit: 16384 }"},
    {"requestTimeoutMs", 70, "2000|5000"},
    {"retention", 15, "{ enabled: true, minimumAge: 90s }|{ enabled: true, minimumAge: 30d }"},
    {0},
};

static const struct swarm_option elasticsearch_index[] = {
    {"indexSuffixDatePattern", 40, "yyyy-MM-dd-HH-mm"},
    {"numberOfShards", 30, "1|3"},
    {"command", 15, "true"},
    {"rejection", 15, "true"},
    {"variable", 15, "false"},
    {0},
};

static const struct swarm_option camunda_args[] = {
    {"bulk", 100, "{ size: 2 }|{ size: 6 }|{ size: 50 }|{ size: 1000 }|{ size: 1000, delay: 5 }"},
    {"connect", 70, "{ socketTimeout: 2000 }|{ socketTimeout: 5000 }"},
    {0},
};

static const struct swarm_option camunda_index[] = {
    {"numberOfShards", 60, "2|3|5"}, {"variableSizeThreshold", 25, "4|100"}, {0}};

static const struct swarm_option camunda_incidents[] = {
    {"batchSize", 40, "2|5|20"},
    {"delayBetweenRuns", 40, "300|700|5000"},
    {"maxDelayBetweenRuns", 40, "5000|15000"},
    {0},
};

static const struct swarm_option camunda_history[] = {
    {"waitPeriodBeforeArchiving", 85, "0s|1s|1s|10s|30s"},
    {"delayBetweenRuns", 50, "500|6000"},
    {"maxDelayBetweenRuns", 40, "6000|15000"},
    {"rolloverBatchSize", 40, "2|5|20"},
    {"rolloverInterval", 40, "1m|1h"},
    {"retention", 20, "{ enabled: true, minimumAge: 90s }|{ enabled: true, minimumAge: 30d }"},
    {0},
};

static const struct swarm_option webhook_args[] = {
    {"strategy", 100, "until-delivered|until-delivered|until-delivered|retry|once"},
    {"timeout", 40, "1s|5s"},
    {"backoff", 40, "100ms|3s"},
    {0},
};

static bool has_service(const struct swarm_draw *d, enum sim_service_kind kind) {
    return (d->service_kinds >> kind & 1) != 0;
}

/* The caller closes the entry. */
static void open_exporter(struct swarm_draw *d, const char *type, const char *service) {
    char *id = d->exporters[d->exporter_count++];
    snprintf(id, SWARM_ID_BYTES, "%s-%u", type, d->exporter_count);
    swarm_open_mapping(&d->w, NULL);
    swarm_put(&d->w, "id", "%s", id);
    swarm_put(&d->w, "type", "%s", type);
    if (service != NULL) {
        swarm_put(&d->w, "sink", "{ service: %s }", service);
    }
}

static void draw_recorder(struct swarm_draw *d, const char *type, const char *service) {
    struct swarm_writer *w = &d->w;
    open_exporter(d, type, service);
    if (service == NULL && strcmp(type, "ndjson") != 0) {
        swarm_mapping(w, "sink", sink);
    }
    swarm_open_mapping(w, "args");
    if (strcmp(type, "faulty") == 0) {
        swarm_pick(w, "mode", failure_modes);
    } else if (strcmp(type, "recorder") == 0 && d->version >= WG_ZEEBE_8_10) {
        swarm_options(w, replays);
    }
    if (swarm_chance(w, 70)) {
        swarm_mapping(w, "bulk", bulk);
    }
    if (swarm_favour(d, SWARM_EXPORTING, 45, 25)) {
        swarm_mapping(w, "filter", filter);
    }
    swarm_close(w);
    swarm_close(w);
}

static void draw_search_exporters(struct swarm_draw *d) {
    uint32_t which = swarm_between(&d->w, 1, 3);
    d->has_search_exporter = true;
    if ((which & 1) != 0) {
        d->record_indexers |= 1U << d->exporter_count;
        open_exporter(d, "elasticsearch", "search");
        swarm_open_mapping(&d->w, "args");
        swarm_options(&d->w, elasticsearch_args);
        swarm_mapping(&d->w, "index", elasticsearch_index);
        swarm_close(&d->w);
        swarm_close(&d->w);
    }
    if ((which & 2) != 0) {
        d->has_camunda_exporter = true;
        open_exporter(d, "camunda", "search");
        swarm_open_mapping(&d->w, "args");
        swarm_options(&d->w, camunda_args);
        swarm_mapping(&d->w, "index", camunda_index);
        swarm_mapping(&d->w, "postExport", camunda_incidents);
        swarm_mapping(&d->w, "history", camunda_history);
        swarm_close(&d->w);
        swarm_close(&d->w);
    }
}

static void draw_service(struct swarm_draw *d, enum sim_service_kind kind, const char *type,
                         uint32_t percent) {
    struct swarm_writer *w = &d->w;
    if (!swarm_favour(d, SWARM_SERVICES, percent, percent / 12)) {
        return;
    }
    d->service_kinds |= 1U << kind;
    swarm_open_mapping(w, NULL);
    swarm_put(w, "id", "%s", type);
    swarm_put(w, "type", "%s", type);
    swarm_options(w, any_service);
    if (kind != SIM_SERVICE_RECEIVER && swarm_chance(w, 10)) {
        swarm_pick(w, "syncEvery", "1s|5s");
        d->syncs_late = true;
    }
    if (kind == SIM_SERVICE_SEARCH) {
        swarm_options(w, search_service);
    } else if (kind == SIM_SERVICE_TABLE) {
        swarm_put(w, "onConflict", "ignore");
        swarm_put(w, "duplicates", "forbidden");
    }
    swarm_close(w);
}

void swarm_draw_exporters(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    swarm_open_list(w, "services");
    draw_service(d, SIM_SERVICE_SEARCH, "search", 85);
    draw_service(d, SIM_SERVICE_TABLE, "table", 20);
    draw_service(d, SIM_SERVICE_TOPIC, "topic", 20);
    draw_service(d, SIM_SERVICE_RECEIVER, "receiver", 15);
    swarm_close(w);
    swarm_open_list(w, "exporters");
    const char *counts = d->focus == SWARM_EXPORTING ? "2|3|3" : "0|1|1|1|1|2|2|2|3";
    for (uint32_t left = swarm_number(w, d->service_kinds != 0 ? "0|0|1" : counts); left > 0;
         left--) {
        uint32_t kind = swarm_below(w, 40);
        d->cannot_purge |= kind == 0;
        draw_recorder(d, kind == 0 ? "ndjson" : kind <= 12 ? "faulty" : "recorder", NULL);
    }
    if (has_service(d, SIM_SERVICE_SEARCH)) {
        draw_search_exporters(d);
    }
    if (has_service(d, SIM_SERVICE_TABLE)) {
        draw_recorder(d, "recorder", "table");
    }
    if (has_service(d, SIM_SERVICE_TOPIC)) {
        draw_recorder(d, "recorder", "topic");
    }
    if (has_service(d, SIM_SERVICE_RECEIVER)) {
        d->cannot_purge = true;
        open_exporter(d, "webhook", "receiver");
        swarm_mapping(w, "args", webhook_args);
        swarm_close(w);
    }
    swarm_close(w);
}
