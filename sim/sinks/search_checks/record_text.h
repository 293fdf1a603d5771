/* Turns records into JSON for the checkers of the search engine. */
#ifndef SIM_SEARCH_CHECKS_RECORD_TEXT_H
#define SIM_SEARCH_CHECKS_RECORD_TEXT_H

#include "sim/base/text.h"
#include "waggle/codec/record_json.h"

/* May be moved between calls. */
struct record_text {
    struct wg_env env;
    struct wg_text json;
};

void record_text_init(struct record_text *text);
void record_text_done(struct record_text *text);
/* Valid until the next call; empty if the record cannot be read. */
text_view record_text_of(struct record_text *text, wg_partition_id partition,
                         const struct wg_record *record);

#endif
