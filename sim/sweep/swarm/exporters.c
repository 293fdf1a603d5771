/* Draws built-in exporters and the services that they write to. All of them are correct, or have
 * failure modes that a broker must tolerate. */
#include "sim/sweep/swarm/parts.h"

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

static const struct swarm_option samples[] = {
    {"every", 100, "1|2|3|50"}, {"rejectIntent", 60, "0|2|3|5"}, {0}};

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
    "never-acks, mendAfter: 40s|acks-in-close, mendAfter: 30s|acks-twice|"
    "fails, in: close, mendAfter: 2m|"
    "acks-backwards|doubles|reorders|drops-at-close|timer-zero, mendAfter: 5s|timer-huge|"
    "metadata, bytes: 1, mendAfter: 2m|metadata, bytes: 64, mendAfter: 2m|"
    "metadata, bytes: 1KiB, mendAfter: 1m";

static const struct swarm_option search_service[] = {
    {"flavor", 30, "opensearch"}, {"refresh", 40, "0s|200ms|3s|10s"}, {0}};

static const struct swarm_option any_service[] = {
    {"latency", 40, "100us|20ms|{ base: 5ms, jitter: 20ms }"}, {0}};

static const struct swarm_option webhook_args[] = {
    {"strategy", 100, "until-delivered|until-delivered|until-delivered|retry|once"},
    {"timeout", 40, "1s|5s"},
    {"backoff", 40, "100ms|3s"},
    {0},
};

static bool has_service(const struct swarm_draw *d, enum sim_service_kind kind) {
    return (d->service_kinds >> kind & 1) != 0;
}

void swarm_open_exporter(struct swarm_draw *d, const char *type, const char *service) {
    char *id = d->exporters[d->exporter_count++];
    snprintf(id, SWARM_ID_BYTES, "%s-%u", type, d->exporter_count);
    swarm_open_mapping(&d->w, NULL);
    swarm_put(&d->w, "id", "%s", id);
    swarm_put(&d->w, "type", "%s", type);
    if (service != NULL) {
        swarm_put(&d->w, "sink", "{ service: %s }", service);
    }
}

static void draw_contract(struct swarm_draw *d, const char *type) {
    if (swarm_favour(d, SWARM_EXPORTING, 60, 25)) {
        swarm_pick(&d->w, "metadataEvery", "1|1|3|20");
    }
    if (d->version >= WG_ZEEBE_8_10) {
        swarm_options(&d->w, replays);
    }
    if (strcmp(type, "sampler") == 0) {
        swarm_options(&d->w, samples);
    }
}

static const char *draw_correct_type(struct swarm_draw *d) {
    return d->version >= WG_ZEEBE_8_10 && swarm_chance(&d->w, 35) ? "sampler" : "recorder";
}

static void draw_recorder(struct swarm_draw *d, const char *type, const char *service) {
    struct swarm_writer *w = &d->w;
    swarm_open_exporter(d, type, service);
    if (service == NULL && strcmp(type, "ndjson") != 0) {
        /* With many partitions, the workers' polls alone would overload a slow sink. */
        if (d->partitions < SWARM_MANY_PARTITIONS) {
            swarm_mapping(w, "sink", sink);
        }
    }
    swarm_open_mapping(w, "args");
    if (strcmp(type, "faulty") == 0) {
        swarm_pick(w, "mode", failure_modes);
    } else if (strcmp(type, "ndjson") != 0) {
        draw_contract(d, type);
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

static void draw_service(struct swarm_draw *d, enum sim_service_kind kind, const char *type,
                         uint32_t percent) {
    struct swarm_writer *w = &d->w;
    bool is_database = kind == SIM_SERVICE_DATABASE;
    if (!swarm_favour(d, SWARM_SERVICES, percent, is_database ? percent / 3 : percent / 12) &&
        !(is_database && d->needs.has_backup_range)) {
        return;
    }
    d->service_kinds |= 1U << kind;
    swarm_open_mapping(w, NULL);
    swarm_put(w, "id", "%s", type);
    swarm_put(w, "type", "%s", type);
    swarm_options(w, any_service);
    if (is_database && swarm_chance(w, 50)) {
        swarm_pick(w, "replicationLag", "100ms|2s|10s");
        d->has_database_replicas = true;
    } else if (!is_database && kind != SIM_SERVICE_RECEIVER && swarm_chance(w, 10)) {
        swarm_pick(w, "syncEvery", "1s|5s");
        d->syncs_late = true;
    }
    if (kind == SIM_SERVICE_SEARCH) {
        swarm_options(w, search_service);
        d->webapps_prefix = swarm_word(w, "|||zeebe-record|zeebe-record|prod");
        if (d->webapps_prefix.len > 0) {
            swarm_put(w, "indexPrefix", "%.*s", TEXT_ARG(d->webapps_prefix));
        }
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
    if (d->version >= WG_ZEEBE_8_9) {
        draw_service(d, SIM_SERVICE_DATABASE, "database", 45);
    }
    swarm_close(w);
    swarm_open_list(w, "exporters");
    const char *counts = d->focus == SWARM_EXPORTING ? "2|3|3" : "0|1|1|1|1|2|2|2|3";
    if (d->needs.has_twin_exporters) {
        const char *type = draw_correct_type(d);
        draw_recorder(d, type, NULL);
        draw_recorder(d, type, NULL);
        counts = "0|0|1";
    }
    for (uint32_t left = swarm_number(w, d->service_kinds != 0 ? "0|0|1" : counts); left > 0;
         left--) {
        uint32_t kind = swarm_below(w, 40);
        d->cannot_purge |= kind == 0;
        draw_recorder(d, kind == 0 ? "ndjson" : kind <= 12 ? "faulty" : draw_correct_type(d), NULL);
    }
    if (has_service(d, SIM_SERVICE_SEARCH)) {
        swarm_draw_search_exporters(d);
    }
    if (has_service(d, SIM_SERVICE_TABLE)) {
        draw_recorder(d, "recorder", "table");
    }
    if (has_service(d, SIM_SERVICE_TOPIC)) {
        draw_recorder(d, "recorder", "topic");
    }
    if (has_service(d, SIM_SERVICE_DATABASE)) {
        swarm_draw_rdbms_exporter(d);
    }
    if (has_service(d, SIM_SERVICE_RECEIVER)) {
        d->cannot_purge = true;
        swarm_open_exporter(d, "webhook", "receiver");
        swarm_mapping(w, "args", webhook_args);
        swarm_close(w);
    }
    swarm_close(w);
}
