/* Ids are sorted by the counter in them, so that new ones are neighbours of recent ones. A hash
 * tells most ids with the same counter apart, and their text decides. */
#include "sim/sinks/search/id_table.h"

#include "waggle/base/hash.h"

static bool is_digit(char c) { return (unsigned char)(c - '0') < 10; }

/* The longest number in the id. What precedes it, such as a partition, selects a separate range. */
static uint64_t counter_of(text_view id) {
    uint64_t counter = 0;
    size_t start = 0, longest = 0;
    for (size_t i = 0; i + longest < id.len; i++) {
        size_t from = i;
        uint64_t number = 0;
        for (; i < id.len && is_digit(id.ptr[i]); i++) {
            number = 10 * number + (uint64_t)(id.ptr[i] - '0');
        }
        if (i - from > longest) {
            counter = number;
            start = from;
            longest = i - from;
        }
    }
    uint64_t range = 0;
    for (size_t i = 0; i < start; i++) {
        range = 31 * range + (unsigned char)id.ptr[i];
    }
    return counter + (range << 40);
}

struct search_id_key search_id_key_of(text_view id, text_view routing, uint32_t shards) {
    uint32_t hash = (uint32_t)wg_hash_bytes(id.ptr, id.len, 0), shard = 0;
    if (shards > 1) {
        shard = routing.len == 0 ? hash : (uint32_t)wg_hash_bytes(routing.ptr, routing.len, 0);
        shard %= shards;
    }
    return (struct search_id_key){
        id, routing, {counter_of(id), (uint64_t)(hash + shard) << 32}, shard};
}

uint32_t search_id_find(struct search_id_table *table, const struct search_id_key *key) {
    struct sim_pair_cursor cursor = sim_pairs_seek(&table->by_key, key->pair);
    struct sim_pair found;
    while (sim_pairs_next(&table->by_key, &cursor, &found) && found.key == key->pair.key &&
           found.value >> 32 == key->pair.value >> 32) {
        struct search_id_entry entry = *search_id_at(table, (uint32_t)found.value);
        if (text_equal(sim_paged_text(&table->text, entry.text_at, entry.id_len, &table->buffer),
                       key->id)) {
            return (uint32_t)found.value;
        }
    }
    return SEARCH_NO_ID;
}

uint32_t search_id_add(struct search_id_table *table, const struct search_id_key *key,
                       uint32_t value) {
    uint32_t number = table->entries.count;
    table->entries.elem = sizeof(struct search_id_entry);
    *(struct search_id_entry *)sim_paged_push_blank(&table->entries) = (struct search_id_entry){
        table->text.size, (uint32_t)key->id.len, (uint32_t)key->routing.len, value, key->shard};
    sim_paged_append(&table->text, key->id.ptr, key->id.len);
    sim_paged_append(&table->text, key->routing.ptr, key->routing.len);
    sim_pairs_insert(&table->by_key, (struct sim_pair){key->pair.key, key->pair.value | number});
    return number;
}

void search_id_table_free(struct search_id_table *table) {
    sim_paged_free(&table->entries);
    sim_paged_bytes_free(&table->text);
    sim_pairs_free(&table->by_key);
    text_free(&table->buffer);
}
