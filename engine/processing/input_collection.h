/* The input collections of multi-instance bodies in general models.
 *
 * Every instance of a body needs one item. The expression is evaluated once for the body, and again
 * only if a variable that it read has changed. The cache is no part of the state: a new leader
 * evaluates again. */
#ifndef WG_PROCESSING_INPUT_COLLECTION_H
#define WG_PROCESSING_INPUT_COLLECTION_H

#include "processing/expression.h"

/* `site` is the body, in its own scope. Returns the number of items, or -1 if the expression gives
 * no list. If there is an item at `place` (from 1), `ret_item` borrows it until the next call. */
int64_t wg_input_collection(struct wg_step *step, const struct wg_site *site, int64_t place,
                            struct wg_bytes *ret_item);
/* The body has ended. */
void wg_input_collection_forget(struct wg_results *results, wg_key body);
void wg_input_collections_free(struct wg_results *results);

#endif
