/* Draws the built-in search exporters. Their prefixes often begin alike, retention is often short
 * enough to delete indices during the run, and an upgrade draws some arguments again. */
#include "exporters/elasticsearch/value_types.h"
#include "sim/sweep/swarm/parts.h"
#include "sim/world/kernel/assert.h"
#include "waggle/zeebe_version.h"

#include <stdio.h>

/* --- what upgrades keep ----------------------------------------------------------------------- */

static const struct swarm_option elasticsearch_args[] = {
    {"requestTimeoutMs", 70, "2000|5000"}, {"includeEnabledRecords", 8, "false"}, {0}};

static const struct swarm_option elasticsearch_index[] = {
    {"indexSuffixDatePattern", 50,
     "yyyy-MM-dd-HH-mm|yyyy-MM-dd-HH-mm|yyyy-MM-dd-HH|YYYY-ww|yy.MM"},
    {"command", 20, "true"},
    {"rejection", 30, "true"},
    {"event", 4, "false"},
    {"optimizeModeEnabled", 6, "true"},
    {0},
};

static const struct swarm_option camunda_connect[] = {{"socketTimeout", 70, "2000|5000"}, {0}};

static const struct swarm_option camunda_index[] = {
    {"variableSizeThreshold", 60, "1|4|7|100"}, {0}};

static const struct swarm_option camunda_incidents[] = {
    {"batchSize", 60, "2|2|2|5|20"},
    {"delayBetweenRuns", 40, "300|700|5000"},
    {"maxDelayBetweenRuns", 40, "5000|15000"},
    {0},
};

static const struct swarm_option camunda_history[] = {
    {"waitPeriodBeforeArchiving", 85, "0s|1s|1s|10s|30s"},
    {"delayBetweenRuns", 50, "500|6000"},
    {"maxDelayBetweenRuns", 40, "6000|15000"},
    {"rolloverBatchSize", 40, "2|5|20"},
    {"rolloverInterval", 40, "1m|1m|1h|7d"},
    {0},
};

/* Moves the members of the mapping that is open into `kept`, and removes the mapping. */
static void keep_members(struct swarm_writer *w, char *kept) {
    size_t inside = w->open[w->depth - 1].inside;
    SIM_ASSERT(w->out.len - inside < SWARM_KEPT_BYTES);
    snprintf(kept, SWARM_KEPT_BYTES, "%.*s", (int)(w->out.len - inside), w->out.ptr + inside);
    w->out.len = inside;
    swarm_close(w);
}

static void draw_value_types(struct swarm_writer *w) {
    uint32_t percent = swarm_number(w, "0|8|8|30");
    for (const struct es_value_type *type = es_value_types; type < es_value_types + ES_VALUE_TYPES;
         type++) {
        if (swarm_chance(w, type->by_default ? percent : 15)) {
            swarm_put(w, type->key, type->by_default ? "false" : "true");
        }
    }
}

static void draw_kept(struct swarm_draw *d, struct swarm_search_exporter *exporter,
                      text_view prefix) {
    struct swarm_writer *w = &d->w;
    bool is_in_connect = exporter->is_camunda && swarm_chance(w, 50);
    swarm_open_mapping(w, NULL);
    if (exporter->is_camunda) {
        swarm_open_mapping(w, "connect");
        swarm_options(w, camunda_connect);
        if (prefix.len > 0 && is_in_connect) {
            swarm_put(w, "indexPrefix", "%.*s", TEXT_ARG(prefix));
        }
        swarm_close(w);
        swarm_mapping(w, "postExport", camunda_incidents);
    } else {
        swarm_options(w, elasticsearch_args);
    }
    keep_members(w, exporter->args);
    swarm_open_mapping(w, NULL);
    if (prefix.len > 0 && !is_in_connect) {
        swarm_put(w, "prefix", "%.*s", TEXT_ARG(prefix));
    }
    swarm_options(w, exporter->is_camunda ? camunda_index : elasticsearch_index);
    if (!exporter->is_camunda) {
        draw_value_types(w);
    }
    /* The variables of a BPMN file change their types, which a dynamic mapping rejects. */
    if (!exporter->is_camunda && !d->draws_bpmn && swarm_chance(w, 10)) {
        swarm_put(w, "createTemplate", "false");
    }
    keep_members(w, exporter->index);
    if (exporter->is_camunda) {
        swarm_open_mapping(w, NULL);
        swarm_options(w, camunda_history);
        keep_members(w, exporter->history);
    }
}

/* --- what each build draws -------------------------------------------------------------------- */

static const char elasticsearch_bulks[] =
    "{ size: 5, delay: 1s }|{ size: 30, delay: 1s }|{ size: 1000, delay: 5s }|"
    "{ size: 1000, delay: 1s, memoryLimit: 16384 }|{ delay: 5, memoryLimit: 4KiB }";

static const char camunda_bulks[] = "{ size: 2 }|{ size: 6 }|{ size: 50 }|{ size: 1000 }|"
                                    "{ size: 1000, delay: 5 }|{ delay: 5, memoryLimit: 4KiB }";

static const struct swarm_option sizes[] = {
    {"numberOfShards", 50, "1|2|3|5"}, {"numberOfReplicas", 25, "1|2"}, {0}};

static void put_kept(struct swarm_writer *w, const char *kept) {
    if (kept[0] != '\0') {
        swarm_put(w, NULL, "%s", kept);
    }
}

/* Two exporters that name the same policy would overwrite or remove each other's. */
static void draw_retention(struct swarm_writer *w, const struct swarm_search_exporter *exporter) {
    swarm_open_mapping(w, "retention");
    if (swarm_chance(w, 45)) {
        swarm_put(w, "enabled", "true");
        swarm_pick(w, "minimumAge", "10s|20s|20s|90s|1h|30d");
    }
    if (exporter->number % 2 == 1) {
        swarm_put(w, "policyName", "policy-%u", exporter->number);
    }
    swarm_close(w);
}

static const struct swarm_option variable_filters[] = {
    {"variableNameInclusionExact", 20, "[payload]|[a, b, key]|[pay]"},
    {"variableNameInclusionStartWith", 20, "[pay]|[choice, loop, k]|[load]"},
    {"variableNameInclusionEndWith", 20, "[load]|[et, Counter]|[pay]"},
    {"variableNameExclusionExact", 20, "[payload]|[a, key]|[load]"},
    {"variableNameExclusionStartWith", 20, "[p]|[loop, b]|[load]"},
    {"variableNameExclusionEndWith", 20, "[d]|[ey, a]|[pay]"},
    {"variableValueTypeInclusion", 25, "[String]|[Number, Boolean]|[Object, String]"},
    {"variableValueTypeExclusion", 25, "[String]|[Number]|[Object, \"Null\"]"},
    {0},
};

static void draw_value_filters(struct swarm_draw *d) {
    static const char *const keys[] = {"bpmnProcessIdInclusion", "bpmnProcessIdExclusion"};
    swarm_options(&d->w, variable_filters);
    for (size_t i = 0; i < 2 && d->process_count > 0; i++) {
        if (swarm_chance(&d->w, 25)) {
            swarm_put(&d->w, keys[i], "[%s]",
                      d->processes[swarm_below(&d->w, d->process_count)].id);
        }
    }
}

static void draw_args(struct swarm_draw *d, const struct swarm_search_exporter *exporter) {
    struct swarm_writer *w = &d->w;
    swarm_open_mapping(w, "args");
    put_kept(w, exporter->args);
    swarm_pick(w, "bulk", exporter->is_camunda ? camunda_bulks : elasticsearch_bulks);
    swarm_open_mapping(w, "index");
    put_kept(w, exporter->index);
    swarm_options(w, sizes);
    if (!exporter->is_camunda && d->version >= WG_ZEEBE_8_9 && swarm_chance(w, 50)) {
        draw_value_filters(d);
    }
    swarm_close(w);
    bool is_in_history = exporter->is_camunda && swarm_chance(w, 75);
    if (exporter->is_camunda) {
        swarm_open_mapping(w, "history");
        put_kept(w, exporter->history);
        if (is_in_history) {
            draw_retention(w, exporter);
        }
        swarm_close(w);
    }
    if (!is_in_history) {
        draw_retention(w, exporter);
    }
    swarm_close(w);
}

static void draw_exporter(struct swarm_draw *d, bool is_camunda, text_view prefix) {
    struct swarm_search_exporter *exporter = &d->search_exporters[d->search_exporter_count++];
    exporter->number = d->exporter_count;
    exporter->is_camunda = is_camunda;
    d->record_indexers |= (uint32_t)!is_camunda << d->exporter_count;
    d->has_camunda_exporter |= is_camunda;
    swarm_open_exporter(d, is_camunda ? "camunda" : "elasticsearch", "search");
    draw_kept(d, exporter, prefix);
    draw_args(d, exporter);
    swarm_close(&d->w);
}

void swarm_draw_search_exporters(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    uint32_t which = swarm_between(w, 1, 3);
    d->has_search_exporter = true;
    if ((which & 1) != 0) {
        draw_exporter(d, false, swarm_word(w, "|||prod"));
    }
    if (which == 1 && swarm_chance(w, 35)) {
        draw_exporter(d, false, swarm_word(w, "zeebe|zeebe-record-b|zeebe-record2"));
    }
    if ((which & 2) != 0) {
        draw_exporter(d, true, d->webapps_prefix);
    }
}

void swarm_draw_search_build(struct swarm_draw *d) {
    const struct swarm_search_exporter *exporter =
        &d->search_exporters[swarm_below(&d->w, d->search_exporter_count)];
    swarm_put(&d->w, "exporter", "%s", d->exporters[exporter->number]);
    swarm_open_mapping(&d->w, "build");
    draw_args(d, exporter);
    swarm_close(&d->w);
}
