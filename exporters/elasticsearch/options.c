/* The args of `elasticsearch`: keys and defaults are those of Zeebe's exporter. */
#include "exporters/common/dates.h"
#include "exporters/elasticsearch/parts.h"

#include <stdio.h>

#define MUCH_MEMORY (100 << 20)

static bool read_switch(struct exporter_args *args, json_t *index, const char *key, bool on) {
    char path[64];
    snprintf(path, sizeof path, "index.%s", key);
    exporter_args_bool(args, index, key, path, &on);
    return on;
}

static bool is_read_by_optimize(const struct es_value_type *type) {
    static const char *const names[] = {"DEPLOYMENT", "PROCESS",  "PROCESS_INSTANCE",
                                        "VARIABLE",   "INCIDENT", "USER_TASK"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(type->name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void read_filter(struct exporter_args *args, json_t *index, struct es_options *options,
                        struct wg_exporter_filter *filter) {
    static const char *const record_types[] = {"event", "command", "rejection"};
    bool includes_enabled = true;
    bool is_optimize_mode = read_switch(args, index, "optimizeModeEnabled", false);
    exporter_args_bool(args, args->root, "includeEnabledRecords", "includeEnabledRecords",
                       &includes_enabled);
    for (uint32_t i = 0; i < 3; i++) {
        bool is_on = read_switch(args, index, record_types[i], i == 0);
        filter->record_types |= (uint64_t)(is_optimize_mode ? i == 0 : is_on) << i;
    }
    for (uint32_t i = 0; i < ES_VALUE_TYPES; i++) {
        const struct es_value_type *type = &es_value_types[i];
        bool is_on = read_switch(args, index, type->key, type->by_default);
        bool is_allowed =
            includes_enabled || is_read_by_optimize(type) || strcmp(type->name, "JOB") == 0;
        options->exports[i] = is_optimize_mode ? is_read_by_optimize(type) : is_on && is_allowed;
        filter->value_types[type->number / 64] |= (uint64_t)options->exports[i]
                                                  << (type->number % 64);
    }
}

static void check_names(struct exporter_args *args, const struct es_options *options) {
    struct text date = {.ptr = NULL};
    if (options->prefix[0] == 0 || strchr(options->prefix, '_') != NULL) {
        exporter_args_fail(args, "index.prefix: expected a string without \"_\", which separates "
                                 "the parts of an index name");
    }
    schema_check_name(args, "index.prefix", text_of(options->prefix));
    if (!date_format(&date, options->date_pattern, 0)) {
        exporter_args_fail(args,
                           "index.indexSuffixDatePattern: \"%s\" is not a pattern of yyyy, MM, dd, "
                           "HH, mm, ss, YYYY and ww",
                           options->date_pattern);
    }
    schema_check_name(args, "index.indexSuffixDatePattern", text_all(&date));
    text_free(&date);
}

static void read_index(struct exporter_args *args, struct es_options *options,
                       struct wg_exporter_filter *filter) {
    json_t *index = exporter_args_enter(args, args->root, "index");
    exporter_args_text(args, index, "prefix", "index.prefix", options->prefix,
                       sizeof options->prefix);
    exporter_args_text(args, index, "indexSuffixDatePattern", "index.indexSuffixDatePattern",
                       options->date_pattern, sizeof options->date_pattern);
    exporter_args_int(args, index, "numberOfShards", "index.numberOfShards", 1, &options->shards);
    exporter_args_int(args, index, "numberOfReplicas", "index.numberOfReplicas", 0,
                      &options->replicas);
    options->creates_templates = read_switch(args, index, "createTemplate", true);
    read_filter(args, index, options, filter);
    es_value_filters_read(&options->value_filters, args, index);
    exporter_args_leave(args, index, "index.");
    check_names(args, options);
}

static void read_connection(struct exporter_args *args, struct search_client *client) {
    exporter_args_text(args, args->root, "url", "url", client->urls, sizeof client->urls);
    exporter_args_int(args, args->root, "requestTimeoutMs", "requestTimeoutMs", 1,
                      &client->timeout_ms);
    json_t *login = exporter_args_enter(args, args->root, "authentication");
    exporter_args_text(args, login, "username", "authentication.username", client->user,
                       sizeof client->user);
    exporter_args_text(args, login, "password", "authentication.password", client->password,
                       sizeof client->password);
    exporter_args_leave(args, login, "authentication.");
    schema_check_urls(args, "url", client->urls);
}

int32_t es_options_read(struct es_options *options, struct search_client *client) {
    static const char *const quirks[] = {"counter-after-flush", "bulk-never-split",
                                         "retention-tried-once", "shared-component-template", NULL};
    struct wg_exporter_filter filter = {.struct_size = sizeof filter};
    struct exporter_args args;
    es_value_filters_done(&options->value_filters);
    *options = (struct es_options){
        .bulk = {.size = 1000, .delay_ns = INT64_C(5000000000), .memory_limit = 10 << 20},
        .prefix = "zeebe-record",
        .date_pattern = "yyyy-MM-dd",
        .retention = {false, "30d", "zeebe-record-retention-policy",
                      "Zeebe record retention policy"}};
    exporter_args_parse(&args, client->host->args_json(client->ctx));
    read_connection(&args, client);
    exporter_args_bulk(&args, &options->bulk);
    read_index(&args, options, &filter);
    schema_read_retention(&args, args.root, &options->retention);
    exporter_args_flags(&args, "quirks", quirks, &options->quirks);
    if (options->bulk.memory_limit > MUCH_MEMORY) {
        client->host->log(
            client->ctx, CLIENT_WARNING,
            text_of("bulk.memoryLimit is above the 100 MiB that a search engine accepts"));
    }
    return exporter_args_apply(&args, client->host, client->ctx, &filter);
}
