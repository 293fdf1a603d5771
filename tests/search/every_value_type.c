/* Exports a record of every value type, with all properties that the codec knows and an item in
 * each list, and fails unless the strict mappings take them. With an argument it prints the
 * requests, so that they can be sent to a real OpenSearch. */
#include "exporters/elasticsearch/elasticsearch.h"
#include "tests/lib/test_env.h"
#include "tests/search/small_world.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_tables.h"

#include <stdio.h>

static void write_map(struct wg_writer *out, const struct wg_schema *schema);

static void write_value(struct wg_writer *out, const struct wg_property *property, uint8_t kind) {
    if (kind == WG_P_INT64 || kind == WG_P_INT32) {
        wg_mp_write_int(out, kind == WG_P_INT64 ? INT64_MAX : INT32_MAX);
    } else if (kind == WG_P_BOOL) {
        wg_mp_write_bool(out, true);
    } else if (kind == WG_P_STR || kind == WG_P_ENUM) {
        wg_mp_write_str(out, wg_bytes_str("JOB"));
    } else if (kind == WG_P_BIN || kind == WG_P_DOC) {
        wg_mp_write_bin(out, wg_bytes_str("\x81\xa1x\x01"));
    } else if (kind == WG_P_ARRAY) {
        wg_mp_write_array(out, 1);
        wg_mp_write_int(out, INT64_MAX);
    } else {
        write_map(out,
                  property->element != NULL ? property->element : &wg_value_schemas[WG_VT_CLOCK]);
    }
}

static void write_map(struct wg_writer *out, const struct wg_schema *schema) {
    uint32_t count = 0; /* of the properties of 8.6, which come first */
    while (count < schema->count && schema->properties[count].since == WG_ZEEBE_8_6) {
        count++;
    }
    wg_mp_write_map(out, count);
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_property *property = &schema->properties[i];
        wg_mp_write_str(out, wg_bytes_str(property->name));
        if (property->kind == WG_P_ARRAY) {
            wg_mp_write_array(out, 1);
        }
        write_value(out, property,
                    property->kind == WG_P_ARRAY ? property->element_kind : property->kind);
    }
}

static bool export_all(struct wg_exporter_ctx *host, struct wg_text *json) {
    for (uint8_t type = 0; type != WG_VT_NULL; type++) {
        uint8_t bytes[4096];
        struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
        write_map(&out, &wg_value_schemas[type]);
        struct wg_record record = {
            .position = type + 1, .value_type = type, .value = wg_writer_bytes(&out)};
        json->len = 0;
        if (wg_value_schemas[type].count > 0 && type != WG_VT_PROCESS_INSTANCE_RESULT &&
            (wg_record_json(&record, 1, json) != WG_OK ||
             host_export(host, (text_view){json->ptr, json->len}) != WG_EXPORTER_OK)) {
            return false;
        }
    }
    /* The codec has no table of this one. */
    return host_export(
               host, text_of("{\"partitionId\":1,\"position\":999,\"valueType\":\"AUTHORIZATION\","
                             "\"value\":{\"action\":\"ADD\",\"ownerKey\":1,\"ownerType\":\"USER\","
                             "\"resourceType\":\"JOB\",\"permissions\":[{\"permissionType\":"
                             "\"READ\",\"resourceIds\":[\"*\"]}]}}")) == WG_EXPORTER_OK;
}

int main(int argc, char **argv) {
    struct sim_service world;
    struct wg_exporter_ctx host;
    struct wg_env *env = test_env_new();
    (void)argv;
    struct wg_text json = {.env = env};
    world_begin(&world);
    world.options.is_opensearch = 1;
    host_begin(&host, &world, wg_elasticsearch_exporter,
               "{\"bulk\":{\"size\":1},\"index\":{\"prefix\":\"every\",\"numberOfShards\":1,"
               "\"jobBatch\":true,\"messageBatch\":true,\"processInstanceBatch\":true,"
               "\"checkpoint\":true,\"processEvent\":true}}");
    bool taken = export_all(&host, &json) && world.told[SIM_HOLD_ADDED] == 37;
    printf("%.*s", TEXT_ARG(argc > 1 && taken ? host.requests : host.log));
    wg_text_free(&json);
    host_end(&host);
    world_end(&world);
    test_env_free(env);
    return taken ? 0 : 1;
}
