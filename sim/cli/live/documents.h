/* The latest documents that exporters have written to simulated sinks, for a session to read. */
#ifndef SIM_LIVE_DOCUMENTS_H
#define SIM_LIVE_DOCUMENTS_H

#include "sim/base/text.h"
#include "sim/base/grow.h"
#include "sim/judges/lookup.h"
#include "sim/sinks/services/record_list.h"

#define LIVE_DOCUMENTS_MIB 64

/* All-zero is empty. */
struct live_documents {
    struct judge_deque kept;  /* from the oldest */
    struct judge_map numbers; /* of each record's last document, counting the dropped ones */
    uint64_t dropped;
    size_t bytes;
};

void live_documents_add(struct live_documents *documents, struct sim_held_record record,
                        text_view text);
/* Empty if none is kept. */
text_view live_documents_find(const struct live_documents *documents,
                              struct sim_held_record record);
void live_documents_done(struct live_documents *documents);

#endif
