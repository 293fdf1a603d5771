/* The entities that records have changed since the last flush: one operation for each.
 *
 * Operations may come twice, late and out of order: after a failover, from a leader that was
 * deposed, from other partitions. So each is of a kind whose result does not depend on that. */
#ifndef WG_EXPORTERS_CAMUNDA_BATCH_H
#define WG_EXPORTERS_CAMUNDA_BATCH_H

#include "exporters/camunda/indices.h"
#include "exporters/common/search_bulk.h"

struct camunda_change {
    enum camunda_family family;
    text_view id;
    int64_t routing; /* 0 = by the id */
    /* The whole entity as this record knows it. Without a patch it replaces any of a lower version;
     * with one it is stored only if there is none. */
    text_view document;
    int64_t version; /* 0 = it replaces any */
    text_view patch; /* members that no other record of the entity sets, once it exists */
};

struct camunda_batch {
    struct camunda_entity *entities;
    size_t count, made, capacity; /* those behind `count` keep their memory for later */
    uint32_t buckets[1024];       /* the last entity with such a hash, from 1 */
    size_t bytes;
    int64_t *positions;
    size_t position_count, position_capacity;
    struct search_bulk bulk;
    struct text spare;
};

void camunda_batch_add(struct camunda_batch *batch, const struct camunda_change *change,
                       int64_t position);
/* It is empty afterwards, or as it was. */
bool camunda_batch_flush(struct camunda_batch *batch, const struct camunda_indices *indices,
                         struct search_client *client);
void camunda_batch_free(struct camunda_batch *batch);

#endif
