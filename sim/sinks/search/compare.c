/* Compares the documents of two search engines by their IDs and contents. The index does not
 * count, because each archiver moves documents in its own time, nor does the order of fields.
 * A document that is being moved is in two indices, and counts once. */
#include "sim/sinks/search/engine.h"

#include "sim/base/sort.h"
#include "waggle/base/hash.h"

#include <jansson.h>
#include <stdlib.h>

struct digest {
    uint64_t id, hash;
    uint32_t engine; /* 0 or 1 */
};

static uint64_t hash_of(const struct search_hit *hit) {
    json_t *json = json_loadb(hit->source.ptr, hit->source.len, JSON_ALLOW_NUL, NULL);
    char *sorted = json == NULL ? NULL : json_dumps(json, JSON_SORT_KEYS | JSON_COMPACT);
    text_view source = sorted == NULL ? hit->source : text_of(sorted);
    uint64_t hash = wg_hash_bytes(source.ptr, source.len, 0);
    free(sorted);
    json_decref(json);
    return hash;
}

static void add_digests(const struct search_engine *engine, uint32_t number, struct digest **list,
                        size_t *count) {
    struct search_hit hit = {.index = NULL};
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        *list = sim_must_realloc(*list, (*count + search_index_count(index) + 1) * sizeof **list);
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            search_index_load(index, i, search_index_newest(index, i).serial, &hit);
            if (search_is_alive(&hit.version)) {
                uint64_t id = wg_hash_bytes(hit.id.ptr, hit.id.len, 0);
                (*list)[(*count)++] = (struct digest){id, hash_of(&hit), number};
            }
        }
    }
    text_free(&hit.buffer);
}

static bool comes_before(const void *a, const void *b) {
    const struct digest *one = a, *other = b;
    return one->id != other->id ? one->id < other->id : one->hash < other->hash;
}

/* Several indices may use an ID. Two versions of a document count once. */
static uint64_t count_different(const struct digest *sorted, size_t count) {
    uint64_t different = 0, only_in[2] = {0, 0};
    for (size_t first = 0, end = 0; first < count; first = end) {
        bool is_in_both = false;
        for (; end < count && !comes_before(&sorted[first], &sorted[end]); end++) {
            is_in_both |= sorted[end].engine != sorted[first].engine;
        }
        only_in[sorted[first].engine] += !is_in_both;
        if (end == count || sorted[end].id != sorted[first].id) {
            different += only_in[0] > only_in[1] ? only_in[0] : only_in[1];
            only_in[0] = only_in[1] = 0;
        }
    }
    return different;
}

static bool is_comparable(const struct search_engine *engine) {
    return !engine->has_lost && !engine->has_expired_records && engine->expired_indices == 0 &&
           engine->made_ids == 0;
}

bool search_engine_compare(const struct search_engine *one, const struct search_engine *other,
                           uint64_t *ret_different) {
    if (!is_comparable(one) || !is_comparable(other)) {
        return false;
    }
    struct digest *list = sim_must_alloc(sizeof *list);
    size_t count = 0;
    add_digests(one, 0, &list, &count);
    add_digests(other, 1, &list, &count);
    sim_sort(list, count, sizeof *list, comes_before);
    *ret_different = count_different(list, count);
    free(list);
    return true;
}

static bool is_generated(text_view id) {
    size_t len = strlen(SEARCH_GENERATED_ID);
    return id.len > len && memcmp(id.ptr, SEARCH_GENERATED_ID, len) == 0;
}

enum sim_listing_state search_engine_list(const struct search_engine *engine, bool with_records,
                                          struct text *out) {
    struct search_hit hit = {.index = NULL};
    bool is_damaged = engine->has_lost;
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        is_damaged |= index->rolled_over;
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            struct search_version version = search_index_newest(index, i);
            if (search_is_alive(&version) && (with_records || version.record.position == 0)) {
                search_index_load(index, i, version.serial, &hit);
                sim_listed_add(out, &(struct sim_listed_document){
                                        text_all(&index->name), hit.id, hit.source,
                                        version.record.position != 0, is_generated(hit.id)});
            }
        }
    }
    text_free(&hit.buffer);
    bool has_expired = engine->has_expired_records || engine->expired_indices > 0;
    return is_damaged ? SIM_LISTING_DAMAGED : has_expired ? SIM_LISTING_EXPIRED : SIM_LISTING_WHOLE;
}
