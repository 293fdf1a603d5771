/* What is set up before the first record: the policy of retention, a component template for what
 * all records have, an index template for each value type, and the policy on older indices. */
#include "exporters/elasticsearch/parts.h"

#include <stdio.h>

enum step {
    GREETING,
    POLICY,
    COMPONENT,
    FIRST_TYPE,
    OLD_INDICES = FIRST_TYPE + ES_VALUE_TYPES,
    STEPS
};

#define RECORD_FIELDS                                                                              \
    "partitionId:integer position:long sourceRecordPosition:long key:long timestamp:date "         \
    "sequence:long recordType valueType intent rejectionType rejectionReason:text brokerVersion "  \
    "recordVersion:integer operationReference:long authorizations:stored value:object"

void es_put_family(struct text *out, const struct es_options *options, char separator,
                   uint32_t type) {
    text_format(out, "%s%c", options->prefix, separator);
    for (const char *at = es_value_types[type].name; *at != 0; at++) {
        char letter = (char)(*at == '_' ? '-' : *at | ' ');
        text_put(out, (text_view){&letter, 1});
    }
}

/* With the version in its name, an old broker that restarts cannot take new fields away. */
static void put_component_name(struct text *out, const struct es_schema *schema,
                               const struct es_options *options) {
    text_add(out, options->prefix);
    if ((options->quirks & ES_SHARED_COMPONENT_TEMPLATE) == 0) {
        text_format(out, "-%s", schema->version);
    }
}

static bool put_component(const struct es_schema *schema, const struct es_options *options,
                          struct search_client *client) {
    struct text *body = client_begin(client, "PUT", "/_component_template/");
    put_component_name(&client->url, schema, options);
    text_add(body, "{\"version\":1,\"template\":{");
    schema_put_settings(client, options->shards > 0 ? options->shards : 1, options->replicas,
                        &options->retention);
    text_add(body, ",\"mappings\":{");
    schema_put_mapping(body, RECORD_FIELDS, schema->is_strict);
    text_add(body, "}}}}");
    return schema_send(client);
}

static bool put_template(const struct es_schema *schema, const struct es_options *options,
                         struct search_client *client, uint32_t type) {
    struct text *body = client_begin(client, "PUT", "/_index_template/");
    es_put_family(&client->url, options, '_', type);
    text_format(&client->url, "_%s", schema->version);
    text_add(body, "{\"index_patterns\":[\"");
    es_put_family(body, options, '_', type);
    text_format(body, "_%s_*\"],\"priority\":20,\"version\":1,\"composed_of\":[\"",
                schema->version);
    put_component_name(body, schema, options);
    text_add(body, "\"],\"template\":{\"aliases\":{\"");
    es_put_family(body, options, '-', type);
    text_add(body, "\":{}},");
    schema_put_settings(client, options->shards > 0 ? options->shards : es_value_types[type].shards,
                        options->replicas, &options->retention);
    text_add(body, ",\"mappings\":{\"properties\":{\"value\":{");
    schema_put_mapping(body, es_value_types[type].fields, schema->is_strict);
    text_add(body, "}}}}}}");
    return schema_send(client);
}

static bool take_step(const struct es_schema *schema, const struct es_options *options,
                      struct search_client *client) {
    /* Without the "_" it would take in the indices of another exporter whose prefix begins alike.
     */
    char indices[SCHEMA_NAME_BYTES + 2];
    snprintf(indices, sizeof indices, "%s_*", options->prefix);
    uint32_t type = schema->steps_done - FIRST_TYPE;
    switch (schema->steps_done) {
    case GREETING:
        return schema_greet(client);
    case POLICY:
        return schema_put_policy(client, &options->retention, indices);
    case COMPONENT:
        return !options->creates_templates || put_component(schema, options, client);
    case OLD_INDICES:
        return schema_apply_policy(client, &options->retention, indices);
    default:
        return !options->creates_templates || !options->exports[type] ||
               put_template(schema, options, client, type);
    }
}

bool es_schema_make(struct es_schema *schema, const struct es_options *options,
                    struct search_client *client) {
    while (schema->steps_done < STEPS && take_step(schema, options, client)) {
        schema->steps_done++;
    }
    if (schema->steps_done == STEPS) {
        return true;
    }
    if (schema->steps_done == OLD_INDICES && (options->quirks & ES_RETENTION_TRIED_ONCE) != 0) {
        schema->steps_done = STEPS;
    } else if (client->status == 400) {
        schema->steps_done = GREETING; /* what the step builds on may have been lost */
    }
    return false;
}
