/* Gives the engine's JSON writer the memory that it asks its environment for. */
#include "sim/sinks/search_checks/record_text.h"

#include "sim/base/memory.h"
#include "sim/sinks/services/shared_json.h"

#include <stdlib.h>

static void *allocate(struct wg_env *env, size_t bytes) {
    (void)env;
    return sim_must_alloc(bytes);
}

static void release(struct wg_env *env, void *memory, size_t bytes) {
    (void)env;
    (void)bytes;
    free(memory);
}

void record_text_init(struct record_text *text) {
    static const struct wg_env_ops memory = {.alloc = allocate, .free = release};
    *text = (struct record_text){.env = {.ops = &memory}};
}

void record_text_done(struct record_text *text) {
    text->json.env = &text->env;
    wg_text_free(&text->json);
}

text_view record_text_of(struct record_text *text, wg_partition_id partition,
                         const struct wg_record *record) {
    text->json.env = &text->env;
    text->json.len = 0;
    bool is_read = sim_shared_json(record, partition, &text->json) == WG_OK;
    return is_read ? (text_view){text->json.ptr, text->json.len} : TEXT_NONE;
}
