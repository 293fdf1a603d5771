/* Numbers ids in the order in which they are added, and stores one value for each. It is paged, and
 * needs few pages at a time if ids contain a counter, as positions and keys are. All-zero is empty.
 */
#ifndef SIM_SERVICES_SEARCH_ID_TABLE_H
#define SIM_SERVICES_SEARCH_ID_TABLE_H

#include "sim/base/paged_bytes.h"
#include "sim/base/paged_deque.h"
#include "sim/base/paged_pairs.h"

#define SEARCH_NO_ID UINT32_MAX

struct search_id_entry {
    uint64_t text_at; /* the id, followed by the routing */
    uint32_t id_len, routing_len;
    uint32_t value, shard;
};

struct search_id_table {
    struct sim_paged_deque entries; /* struct search_id_entry, by number */
    struct sim_paged_bytes text;
    struct sim_paged_pairs by_key;
    struct text buffer;
};

/* The same id on another shard is another id. */
struct search_id_key {
    text_view id, routing;
    struct sim_pair pair;
    uint32_t shard;
};
struct search_id_key search_id_key_of(text_view id, text_view routing, uint32_t shards);

/* Its number, or SEARCH_NO_ID. */
uint32_t search_id_find(struct search_id_table *table, const struct search_id_key *key);
uint32_t search_id_add(struct search_id_table *table, const struct search_id_key *key,
                       uint32_t value);
void search_id_table_free(struct search_id_table *table);

static inline const struct search_id_entry *search_id_at(const struct search_id_table *table,
                                                         uint32_t number) {
    return sim_paged_at_sized(&table->entries, number, sizeof(struct search_id_entry));
}

#endif
