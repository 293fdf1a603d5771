/* Reads the args of `camunda`: keys and defaults are those of Camunda's exporter. */
#include "exporters/camunda/options.h"

#include <stdio.h>

#define HOUR_MS INT64_C(3600000)
/* A search gives 10,000 hits at most, and an incident concerns four documents. */
#define LARGEST_BATCH 2500
#define LONGEST_PREVIEW 32766 /* bytes of a term */
#define MOST_MEGABYTES 2047

static void read_bounded(struct exporter_args *args, json_t *object, const char *section,
                         const char *key, int64_t most, int64_t *value) {
    char path[64];
    snprintf(path, sizeof path, "%s.%s", section, key);
    exporter_args_int(args, object, key, path, 1, value);
    if (*value > most) {
        exporter_args_fail(args, "%s: must be at most %lld", path, (long long)most);
        *value = most;
    }
}

static void read_connect(struct exporter_args *args, struct camunda_options *options,
                         struct search_client *client) {
    static const char *const engines[] = {"elasticsearch", "opensearch", NULL};
    uint32_t engine = 0; /* it says itself which it is */
    json_t *connect = exporter_args_enter(args, args->root, "connect");
    exporter_args_choice(args, connect, "type", "connect.type", engines, &engine);
    exporter_args_text(args, connect, "url", "connect.url", client->urls, sizeof client->urls);
    exporter_args_text(args, connect, "username", "connect.username", client->user,
                       sizeof client->user);
    exporter_args_text(args, connect, "password", "connect.password", client->password,
                       sizeof client->password);
    exporter_args_text(args, connect, "indexPrefix", "connect.indexPrefix", options->prefix,
                       sizeof options->prefix);
    exporter_args_int(args, connect, "socketTimeout", "connect.socketTimeout", 1,
                      &client->timeout_ms);
    exporter_args_leave(args, connect, "connect.");
    schema_check_urls(args, "connect.url", client->urls);
    schema_check_name(args, "connect.indexPrefix", text_of(options->prefix));
}

static void read_index(struct exporter_args *args, struct camunda_options *options) {
    json_t *index = exporter_args_enter(args, args->root, "index");
    exporter_args_text(args, index, "prefix", "index.prefix", options->prefix,
                       sizeof options->prefix);
    exporter_args_int(args, index, "numberOfShards", "index.numberOfShards", 1, &options->shards);
    exporter_args_int(args, index, "numberOfReplicas", "index.numberOfReplicas", 0,
                      &options->replicas);
    read_bounded(args, index, "index", "variableSizeThreshold", LONGEST_PREVIEW,
                 &options->variable_threshold);
    exporter_args_leave(args, index, "index.");
    schema_check_name(args, "index.prefix", text_of(options->prefix));
}

/* Unlike in other exporters, a memory limit without a unit is in megabytes. */
static void read_bulk(struct exporter_args *args, struct exporter_bulk *bulk) {
    json_t *keys = json_object_get(args->root, "bulk");
    if (json_is_integer(json_object_get(keys, "memoryLimit"))) {
        read_bounded(args, keys, "bulk", "memoryLimit", MOST_MEGABYTES, &bulk->memory_limit);
        bulk->memory_limit <<= 20;
    }
    exporter_args_bulk(args, bulk);
}

static void read_pace(struct exporter_args *args, json_t *object, const char *section,
                      const char *size_key, struct camunda_pace *pace) {
    read_bounded(args, object, section, size_key, LARGEST_BATCH, &pace->batch_size);
    read_bounded(args, object, section, "delayBetweenRuns", 24 * HOUR_MS, &pace->delay_ms);
    read_bounded(args, object, section, "maxDelayBetweenRuns", 24 * HOUR_MS,
                 &pace->longest_delay_ms);
}

static text_view string_of(const json_t *value) {
    return text_of(json_is_string(value) ? json_string_value(value) : "");
}

static void read_periods(struct exporter_args *args, json_t *history,
                         struct camunda_options *options) {
    const json_t *wait = json_object_get(history, "waitPeriodBeforeArchiving");
    const json_t *rollover = json_object_get(history, "rolloverInterval");
    if (wait != NULL && !date_parse_age(string_of(wait), &options->wait_ms)) {
        exporter_args_fail(args, "history.waitPeriodBeforeArchiving: expected a duration of at "
                                 "least 0s, such as \"5m\", \"1h\" or \"1d\"");
    }
    if (rollover != NULL && (!date_parse_period(string_of(rollover), &options->rollover) ||
                             options->rollover.ms < 60000)) {
        exporter_args_fail(args, "history.rolloverInterval: expected a duration of at least 60s, "
                                 "such as \"1h\", \"1d\", \"1w\" or \"1M\"");
    }
    json_object_del(history, "waitPeriodBeforeArchiving");
    json_object_del(history, "rolloverInterval");
}

static void read_tasks(struct exporter_args *args, struct camunda_options *options) {
    json_t *post_export = exporter_args_enter(args, args->root, "postExport");
    read_pace(args, post_export, "postExport", "batchSize", &options->incidents);
    exporter_args_leave(args, post_export, "postExport.");
    json_t *history = exporter_args_enter(args, args->root, "history");
    read_pace(args, history, "history", "rolloverBatchSize", &options->archiver);
    read_periods(args, history, options);
    schema_read_retention(args, history, &options->retention);
    exporter_args_leave(args, history, "history.");
    schema_read_retention(args, args->root, &options->retention); /* its place until 8.7 */
}

int32_t camunda_options_read(struct camunda_options *options, struct search_client *client,
                             const struct wg_exporter_filter *filter) {
    static const char *const quirks[] = {"bulk-never-split",    "process-overwritten",
                                         "archive-overwritten", "reads-without-refresh",
                                         "default-search-size", NULL};
    struct exporter_args args;
    *options = (struct camunda_options){
        .bulk = {.size = 1000, .delay_ns = 1000000000, .memory_limit = 20 << 20},
        .creates_schema = true,
        .shards = 1,
        .variable_threshold = 8191,
        .incidents = {100, 2000, 60000},
        .archiver = {100, 2000, 60000},
        .wait_ms = HOUR_MS,
        .rollover = {24 * HOUR_MS, DATE_FIXED},
        .retention = {false, "30d", "camunda-retention-policy",
                      "Camunda history retention policy"}};
    exporter_args_parse(&args, client->host->args_json(client->ctx));
    read_connect(&args, options, client);
    read_index(&args, options);
    read_bulk(&args, &options->bulk);
    read_tasks(&args, options);
    exporter_args_bool(&args, args.root, "createSchema", "createSchema", &options->creates_schema);
    exporter_args_flags(&args, "quirks", quirks, &options->quirks);
    return exporter_args_apply(&args, client->host, client->ctx, filter);
}
