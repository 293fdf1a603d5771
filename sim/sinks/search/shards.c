/* Faults that hit single shards: some refresh later than others, or fail during one request. */
#include "sim/sinks/search/engine.h"
#include "waggle/base/hash.h"

void search_refresh_some_shards(struct search_engine *engine, wg_time up_to, wg_time period) {
    if (engine->now >= engine->late_shards_until) {
        engine->late_shards_until = engine->now + period;
        engine->late_shards_seed = sim_service_choose(engine->service, 1u << 16);
    }
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        uint64_t name = wg_hash_bytes(index->name.ptr, index->name.len, engine->late_shards_seed);
        for (uint32_t i = 0; i < index->shards; i++) {
            struct search_shard *shard = search_index_shard(index, i);
            bool is_late = (wg_hash_mix(name, i + 1) >> 32 & 1) != 0;
            if (!is_late && up_to > shard->refreshed_at) {
                shard->refreshed_at = up_to;
            }
        }
    }
}

bool search_part_fails(struct search_call *call) {
    return sim_service_suffers(call->engine->service, SIM_TROUBLE_PARTIAL_FAILURE) &&
           !search_refuse(&call->refusal, 503, "unavailable_shards_exception",
                          "the shard is not available");
}

void search_choose_failed_shards(struct search_call *call, text_view indices) {
    for (struct search_index *index = call->engine->indices; index != NULL; index = index->next) {
        uint32_t count = search_index_is_meant(index, indices) ? index->shards : 0;
        for (uint32_t i = 0; i < count; i++) {
            bool fails = search_part_fails(call);
            if (fails || i < index->shard_states.count) {
                search_index_shard(index, i)->has_failed = fails;
            }
            call->failed_shards += fails;
        }
        call->shards += count;
    }
}

bool search_has_working_shard(struct search_call *call) {
    return call->failed_shards == 0 || call->failed_shards < call->shards ||
           search_refuse(&call->refusal, 503, "search_phase_execution_exception",
                         "all shards failed");
}

void search_put_shard_failures(const struct search_call *call, text_view indices) {
    struct text *out = &call->engine->out;
    for (struct search_index *index = call->failed_shards == 0 ? NULL : call->engine->indices;
         index != NULL; index = index->next) {
        uint32_t count = search_index_is_meant(index, indices) ? index->shard_states.count : 0;
        for (uint32_t i = 0; i < count; i++) {
            if (search_index_shard(index, i)->has_failed) {
                text_comma(out);
                text_format(out,
                            "{\"shard\":%u,\"index\":\"%.*s\",\"reason\":{\"type\":"
                            "\"no_shard_available_action_exception\",\"reason\":"
                            "\"the shard is not available\"}}",
                            i, TEXT_ARG(index->name));
            }
        }
    }
}

void search_put_shards(const struct search_call *call, bool is_search) {
    struct text *out = &call->engine->out;
    text_format(out, "\"_shards\":{\"total\":%u,\"successful\":%u,%s\"failed\":%u", call->shards,
                call->shards - call->failed_shards, is_search ? "\"skipped\":0," : "",
                call->failed_shards);
    if (call->failed_shards > 0) {
        text_add(out, ",\"failures\":[");
        search_put_shard_failures(call, call->names[0]);
        text_add(out, "]");
    }
    text_add(out, "}");
}

void search_refresh_index(const struct search_call *call, struct search_index *index) {
    if (call->failed_shards == 0) {
        index->refreshed = index->versions.count;
        return;
    }
    for (uint32_t i = 0; i < index->shards; i++) {
        struct search_shard *shard = search_index_shard(index, i);
        shard->refreshed = shard->has_failed ? shard->refreshed : index->versions.count;
    }
}
