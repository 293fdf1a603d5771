/* See broker_exporters.h. */
#include "sim/scenario/broker_exporters.h"

#include "sim/base/text.h"
#include "sim/scenario/builtin_args.h"
#include "sim/scenario/exporter_pitfalls.h"
#include "sim/scenario/exporter_table.h"
#include "sim/world/spec/word_list.h"
#include "sim/zeebe/spring/spring.h"
#include "sim/zeebe/spring/spring_names.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define STORAGE "camunda.data.secondary-storage."
#define CAMUNDA_ID "camundaexporter"

static const struct {
    const char *class_name, *type, *usual_id;
} classes[] = {{SIM_SEARCH_CLASS, "elasticsearch", "elasticsearch"},
               {SIM_OPENSEARCH_CLASS, "elasticsearch", "opensearch"},
               {SIM_CAMUNDA_CLASS, "camunda", CAMUNDA_ID},
               {SIM_RDBMS_CLASS, "rdbms", "rdbms"}};

static const char *text_at(json_t *object, const char *name) {
    const json_t *value = sim_spring_get(object, name);
    return json_string_length(value) > 0 ? json_string_value(value) : NULL;
}

static bool is_text(const char *text, const char *wanted) {
    return text != NULL && strcasecmp(text, wanted) == 0;
}

static bool is_alike(const char *a, const char *b) {
    return sim_spring_is_alike(sim_spring_name_of(a), sim_spring_name_of(b));
}

static bool has_class(json_t *bound, const char *class_name) {
    const char *id;
    json_t *exporter;
    json_object_foreach(bound, id, exporter) {
        if (is_text(text_at(exporter, "className"), class_name)) {
            return true;
        }
    }
    return false;
}

/* --- secondary storage ------------------------------------------------------------------------ */

/* To be freed; NULL if there is none. */
static char *storage_type(struct sim_deployment *deployment, json_t *bound) {
    char *type = sim_deployment_value(deployment, STORAGE "type");
    uint32_t minor = deployment->minor != 0 ? deployment->minor : deployment->likely_minor;
    if (type != NULL) {
        return type;
    }
    type = sim_deployment_value(deployment, "camunda.database.type");
    if (minor < 8 && !is_text(type, "rdbms")) {
        free(type);
        return NULL;
    }
    if (type == NULL && !has_class(bound, SIM_RDBMS_CLASS) &&
        !has_class(bound, SIM_CAMUNDA_CLASS)) {
        sim_deployment_note(deployment, SIM_NOTE_ASSUMED,
                            "Elasticsearch as secondary storage, the default from 8.8");
        return sim_must_copy("elasticsearch");
    }
    return type;
}

/* The settings of the secondary storage as arguments of the Camunda exporter: a new object. */
static json_t *storage_args(struct sim_deployment *deployment, const char *type) {
    static const char *const rows[][2] = {
        {"url", "connect.url"},
        {"index-prefix", "connect.indexPrefix"},
        {"socket-timeout", "connect.socketTimeout"},
        {"number-of-shards", "index.numberOfShards"},
        {"number-of-replicas", "index.numberOfReplicas"},
        {"variable-size-threshold", "index.variableSizeThreshold"},
        {"bulk.size", "bulk.size"},
        {"bulk.delay", "bulk.delay"},
        {"bulk.memory-limit", "bulk.memoryLimit"},
        {"history.rollover-interval", "history.rolloverInterval"},
        {"history.rollover-batch-size", "history.rolloverBatchSize"},
        {"history.wait-period-before-archiving", "history.waitPeriodBeforeArchiving"},
        {"history.delay-between-runs", "history.delayBetweenRuns"},
        {"history.max-delay-between-runs", "history.maxDelayBetweenRuns"},
        {"history.policy-name", "history.retention.policyName"},
        {"retention.enabled", "history.retention.enabled"},
        {"retention.minimum-age", "history.retention.minimumAge"}};
    json_t *args = json_pack("{ss}", "connect.type",
                             is_text(type, "opensearch") ? "opensearch" : "elasticsearch");
    for (size_t i = 0; i < SIM_COUNT_OF(rows); i++) {
        char key[160];
        bool is_shared = strncmp(rows[i][0], "retention.", 10) == 0;
        snprintf(key, sizeof key, STORAGE "%s%s%s", is_shared ? "" : type, is_shared ? "" : ".",
                 rows[i][0]);
        char *value = sim_deployment_value(deployment, key);
        if (value == NULL && is_shared) {
            snprintf(key, sizeof key, "camunda.database.%s", rows[i][0]); /* its older name */
            value = sim_deployment_value(deployment, key);
        }
        json_object_set_new(args, rows[i][1], json_string(value));
        free(value);
    }
    return args;
}

/* Copies the properties below `key` that `table` has: a new object. */
static json_t *database_args(struct sim_deployment *deployment, const struct sim_table *table,
                             const char *key) {
    json_t *args = json_object();
    for (size_t i = 0; i < table->count; i++) {
        const struct sim_field *field = &table->fields[i];
        struct text inner = {0};
        text_format(&inner, "%s.", key);
        for (const char *at = field->key; *at != '\0'; at++) {
            bool ends_word = islower((unsigned char)at[0]) && isupper((unsigned char)at[1]);
            text_format(&inner, "%c%s", tolower((unsigned char)*at), ends_word ? "-" : "");
        }
        const char *name = text_terminate(&inner);
        char *value = field->table == NULL ? sim_deployment_value(deployment, name) : NULL;
        json_object_set_new(args, field->key,
                            field->table == NULL ? json_string(value)
                                                 : database_args(deployment, field->table, name));
        free(value);
        text_free(&inner);
    }
    return args;
}

/* A broker adds the exporter of its secondary storage, or completes the one with that ID. */
static void add_storage_exporter(struct sim_deployment *deployment, json_t *bound,
                                 const char *type) {
    bool is_database = is_text(type, "rdbms");
    const char *wanted = is_database ? "rdbms" : CAMUNDA_ID, *id;
    const char *class_name = is_database ? SIM_RDBMS_CLASS : SIM_CAMUNDA_CLASS;
    char *automatic = sim_deployment_value(deployment, STORAGE "autoconfigure-camunda-exporter");
    bool is_off = !is_database && sim_deployment_flag(automatic) == 0;
    free(automatic);
    if (is_off ||
        (is_database && sim_spring_get(bound, wanted) == NULL && has_class(bound, class_name))) {
        return;
    }
    if (sim_spring_get(bound, wanted) == NULL) {
        json_object_set_new(bound, wanted, json_pack("{ss}", "className", class_name));
    }
    json_t *args =
        is_database ? database_args(deployment, sim_exporter_type("rdbms")->args, STORAGE "rdbms")
                    : storage_args(deployment, type);
    json_t *unified = json_pack("{so}", "args", args), *exporter;
    json_object_foreach(bound, id, exporter) {
        if (is_alike(id, wanted) && json_is_object(exporter)) {
            sim_spring_bind(exporter, unified);
        }
    }
    json_decref(unified);
}

/* Call it before add_storage_exporter, which copies one place of the retention to the other. */
static void check_retention(struct sim_deployment *deployment, json_t *bound, bool is_search) {
    char *automatic = sim_deployment_value(deployment, STORAGE "autoconfigure-camunda-exporter");
    bool lacks_args = is_search && sim_deployment_flag(automatic) != 0;
    const char *id;
    json_t *exporter;
    json_object_foreach(bound, id, exporter) {
        if (is_alike(id, CAMUNDA_ID) ||
            is_text(text_at(exporter, "className"), SIM_CAMUNDA_CLASS)) {
            sim_note_partial_retention(deployment, sim_spring_get(exporter, "args"));
            lacks_args = lacks_args && !is_alike(id, CAMUNDA_ID);
        }
    }
    if (lacks_args) {
        sim_note_partial_retention(deployment, NULL);
    }
    free(automatic);
}

/* --- built-in exporters ----------------------------------------------------------------------- */

static const char *url_of(const struct sim_broker_exporter *exporter) {
    json_t *connect = sim_spring_get(exporter->configured_args, "connect");
    return text_at(connect != NULL ? connect : exporter->configured_args, "url");
}

/* Two exporters of one type never share a service: they would write the same documents. */
static bool can_share(const struct sim_broker_exporters *exporters,
                      const struct sim_broker_exporter *exporter, uint32_t service) {
    for (const struct sim_broker_exporter *other = exporters->items; other < exporter; other++) {
        if (other->type == NULL || other->service != service ||
            other->is_database != exporter->is_database) {
            continue;
        }
        if (strcmp(other->type, exporter->type) == 0 ||
            other->is_opensearch != exporter->is_opensearch ||
            (url_of(other) != NULL && url_of(exporter) != NULL &&
             strcmp(url_of(other), url_of(exporter)) != 0)) {
            return false;
        }
    }
    return true;
}

static void map_to_built_in(struct sim_broker_exporters *exporters,
                            struct sim_broker_exporter *exporter, uint32_t version) {
    json_t *connect = sim_spring_get(exporter->configured_args, "connect");
    exporter->is_opensearch = strcmp(exporter->class_name, SIM_OPENSEARCH_CLASS) == 0 ||
                              is_text(text_at(connect, "type"), "opensearch");
    exporter->is_database = strcmp(exporter->type, "rdbms") == 0;
    exporter->dropped = json_object();
    exporter->args =
        sim_builtin_args(exporter->type, exporter->configured_args, version, exporter->dropped);
    for (const struct sim_broker_exporter *other = exporters->items; other < exporter; other++) {
        if (other->type != NULL && url_of(other) != NULL &&
            is_text(url_of(exporter), url_of(other)) &&
            can_share(exporters, exporter, other->service)) {
            exporter->service = other->service;
        }
    }
    while (!can_share(exporters, exporter, exporter->service)) {
        exporter->service++;
    }
}

static bool has_built_in_like(const struct sim_broker_exporters *exporters, const char *id) {
    for (size_t i = 0; i < exporters->count; i++) {
        if (exporters->items[i].type != NULL && is_alike(exporters->items[i].id, id)) {
            return true;
        }
    }
    return false;
}

static void add_exporter(struct sim_broker_exporters *exporters, struct sim_deployment *deployment,
                         const char *id, uint32_t version) {
    json_t *configured = json_object_get(exporters->bound, id);
    struct sim_broker_exporter exporter = {.id = id,
                                           .class_name = text_at(configured, "className"),
                                           .jar_path = text_at(configured, "jarPath"),
                                           .configured_args = sim_spring_get(configured, "args")};
    for (size_t i = 0; i < SIM_COUNT_OF(classes) && exporter.jar_path == NULL; i++) {
        if (exporter.class_name == NULL && is_alike(id, classes[i].usual_id)) {
            exporter.class_name = classes[i].class_name;
            sim_deployment_note(deployment, SIM_NOTE_ASSUMED,
                                "the exporter %.80s, which has no className, is Camunda's", id);
        }
        if (exporter.class_name != NULL &&
            strcmp(exporter.class_name, classes[i].class_name) == 0) {
            exporter.type = classes[i].type;
        }
    }
    if (exporter.type != NULL && has_built_in_like(exporters, id)) {
        return; /* the spelling of a variable; both have all arguments */
    }
    if (exporter.class_name == NULL && is_alike(id, "appIntegrations")) {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                            "the exporter appIntegrations, which is not simulated");
        return;
    }
    exporters->items[exporters->count++] = exporter;
    if (exporter.type != NULL) {
        map_to_built_in(exporters, &exporters->items[exporters->count - 1], version);
    }
}

bool sim_broker_exporters_of(struct sim_broker_exporters *exporters,
                             struct sim_deployment *deployment, uint32_t version) {
    json_t *bound =
        sim_spring_bind_exporters(deployment->config, deployment->why, sizeof deployment->why);
    *exporters = (struct sim_broker_exporters){.bound = bound};
    if (bound == NULL) {
        return false;
    }
    char *type = storage_type(deployment, bound);
    bool is_search = is_text(type, "elasticsearch") || is_text(type, "opensearch");
    exporters->has_search_storage =
        is_search || (type == NULL && has_class(bound, SIM_CAMUNDA_CLASS));
    sim_note_debug_exporter(deployment, bound);
    if (version == WG_ZEEBE_8_8 && exporters->has_search_storage) {
        check_retention(deployment, bound, is_search);
    }
    if (is_search || is_text(type, "rdbms")) {
        add_storage_exporter(deployment, bound, type);
    } else if (type != NULL && !is_text(type, "none")) {
        sim_deployment_note(
            deployment, SIM_NOTE_UNREAD,
            "the secondary storage, whose type is not elasticsearch, opensearch, rdbms or none");
    }
    free(type);
    exporters->items = sim_must_zeros(json_object_size(bound) * sizeof *exporters->items);
    const char *id;
    json_t *configured;
    json_object_foreach(bound, id, configured) {
        add_exporter(exporters, deployment, id, version);
    }
    return true;
}

void sim_broker_exporters_done(struct sim_broker_exporters *exporters) {
    for (size_t i = 0; i < exporters->count; i++) {
        json_decref(exporters->items[i].args);
        json_decref(exporters->items[i].dropped);
    }
    free(exporters->items);
    json_decref(exporters->bound);
}

const char *sim_entity_index_prefix(json_t *args) {
    const char *prefix = text_at(sim_spring_get(args, "index"), "prefix");
    return prefix != NULL ? prefix : text_at(sim_spring_get(args, "connect"), "indexPrefix");
}
