/* A bulk of which some items failed has the status 200 too: only the items tell. */
#include "exporters/common/search_bulk.h"

#include <stdlib.h>

void search_bulk_end_item(struct search_bulk *bulk) {
    bulk->ends = sim_must_grow(bulk->ends, &bulk->capacity, bulk->count + 1, sizeof *bulk->ends);
    bulk->ends[bulk->count++] = bulk->lines.len;
}

void search_bulk_clear(struct search_bulk *bulk) {
    bulk->lines.len = bulk->count = 0;
}

void search_bulk_free(struct search_bulk *bulk) {
    text_free(&bulk->lines);
    free(bulk->ends);
}

/* `index` has a conflict only if it names a version, and then the document is at least as new. */
static bool item_was_taken(text_view item, text_view *ret_result) {
    struct scan action = scan_members(item);
    scan_next(&action);
    int64_t status = scan_int_or(scan_get(action.value, "status"), 0);
    *ret_result = action.value;
    return (status >= 200 && status < 300) || (status == 409 && text_is(action.name, "index"));
}

bool search_bulk_was_taken(struct search_client *client, size_t count) {
    size_t told = 0, failed = 0;
    text_view first = TEXT_NONE, result = TEXT_NONE;
    if (text_is(scan_get(client->answer, "errors"), "false")) {
        return true;
    }
    for (struct scan item = scan_items(scan_get(client->answer, "items")); scan_next(&item);
         told++) {
        if (!item_was_taken(item.value, &result) && failed++ == 0) {
            first = scan_get(result, "error");
        }
    }
    if (failed > 0) {
        text_view type = scan_text(scan_get(first, "type")),
                  reason = scan_text(scan_get(first, "reason"));
        return client_fail(client, "%zu of %zu items failed, the first with %.*s: %.*s", failed,
                           count, TEXT_ARG(type), TEXT_ARG(reason));
    }
    return told == count ||
           client_fail(client, "the response lists %zu items instead of %zu", told, count);
}

bool search_bulk_flush(struct search_bulk *bulk, struct search_client *client,
                       const int64_t *positions, size_t position_count) {
    for (size_t sent = 0, count = bulk->count; sent < bulk->count;) {
        count = count < bulk->count - sent ? count : bulk->count - sent;
        const char *from = bulk->lines.ptr + (sent == 0 ? 0 : bulk->ends[sent - 1]);
        text_view lines = text_between(from, bulk->lines.ptr + bulk->ends[sent + count - 1]);
        client_begin(client, "POST", SEARCH_BULK_PATH);
        if (client_send_bulk(client, lines, positions,
                             sent + count == bulk->count ? position_count : 0) &&
            search_bulk_was_taken(client, count)) {
            sent += count;
        } else if (client->status == 413 && count > 1 && !bulk->never_splits) {
            count = (count + 1) / 2;
            client_count(client, "splitBulks", 1);
        } else {
            client_count(client, "failedFlushes", 1);
            return false;
        }
    }
    client_count(client, "flushes", bulk->count > 0);
    client_count(client, "flushedItems", bulk->count);
    client_count(client, "flushedBytes", bulk->lines.len);
    search_bulk_clear(bulk);
    return true;
}
