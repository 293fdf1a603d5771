/* The lines of a `_bulk`, kept until the search engine has taken every item. */
#ifndef WG_EXPORTERS_SEARCH_BULK_H
#define WG_EXPORTERS_SEARCH_BULK_H

#include "exporters/common/search_client.h"

#define SEARCH_BULK_PATH "/_bulk?filter_path=errors,items.*.status,items.*.error"

struct search_bulk {
    struct text lines; /* the caller adds those of an item, and then ends it */
    size_t *ends;
    size_t count, capacity;
    bool never_splits; /* one that is too large is sent again as it is */
};

void search_bulk_end_item(struct search_bulk *bulk);
void search_bulk_clear(struct search_bulk *bulk);
void search_bulk_free(struct search_bulk *bulk);
/* Sends it, in halves if it is too large, and clears it. After a failure it is whole still.
 * `positions`: the records that are stored with it, if its documents do not tell. */
bool search_bulk_flush(struct search_bulk *bulk, struct search_client *client,
                       const int64_t *positions, size_t position_count);
/* Whether the client's last answer says that so many items were all taken. */
bool search_bulk_was_taken(struct search_client *client, size_t count);

#endif
