/* What clients ask about the cluster as a whole. Typed clients insist on every field. */
#include "sim/sinks/search/engine.h"

bool search_serve_about(struct search_call *call) {
    bool is_opensearch = call->engine->options->is_opensearch;
    text_format(&call->engine->out,
                "{\"name\":\"waggle\",\"cluster_name\":\"waggle\",\"cluster_uuid\":\"waggle\","
                "\"version\":{%s,\"build_type\":\"tar\",\"build_hash\":\"unknown\","
                "\"build_date\":\"2024-01-01T00:00:00.000Z\",\"build_snapshot\":false,"
                "\"lucene_version\":\"9.10.0\",\"minimum_wire_compatibility_version\":\"7.17.0\","
                "\"minimum_index_compatibility_version\":\"7.0.0\"},\"tagline\":\"%s\"}",
                is_opensearch ? "\"distribution\":\"opensearch\",\"number\":\"2.19.0\""
                              : "\"number\":\"8.13.0\",\"build_flavor\":\"default\"",
                is_opensearch ? "The OpenSearch Project: https://opensearch.org/"
                              : "You Know, for Search"); /* clients of version 7 compare it */
    return true;
}

/* Red only if an index that is asked for does not exist. */
bool search_serve_health(struct search_call *call) {
    uint32_t shards = 0;
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        shards += search_index_is_meant(index, call->names[0]) ? index->shards : 0;
    }
    bool is_green = search_all_exist(call, call->names[0]);
    call->status = is_green ? 200 : 408;
    text_format(&call->engine->out,
                "{\"cluster_name\":\"waggle\",\"status\":\"%s\",\"timed_out\":%s,"
                "\"number_of_nodes\":1,\"number_of_data_nodes\":1,\"active_primary_shards\":%u,"
                "\"active_shards\":%u,\"relocating_shards\":0,\"initializing_shards\":0,"
                "\"unassigned_shards\":0,\"unassigned_primary_shards\":0,"
                "\"delayed_unassigned_shards\":0,\"number_of_pending_tasks\":0,"
                "\"number_of_in_flight_fetch\":0,\"task_max_waiting_in_queue_millis\":0,"
                "\"active_shards_percent_as_number\":100.0}",
                is_green ? "green" : "red", is_green ? "false" : "true", shards, shards);
    return true;
}
