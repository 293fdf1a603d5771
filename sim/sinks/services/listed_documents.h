/* The documents of a search engine as one text, which can be passed between processes. */
#ifndef SIM_SERVICES_LISTED_DOCUMENTS_H
#define SIM_SERVICES_LISTED_DOCUMENTS_H

#include "sim/base/text.h"

/* Whether a run without faults can be expected to have the same documents. */
enum sim_listing_state {
    SIM_LISTING_WHOLE,
    SIM_LISTING_EXPIRED, /* a retention policy has deleted some */
    SIM_LISTING_DAMAGED  /* a fault has removed some, or has rolled an index over */
};

/* In a listing, a NUL follows each of these texts. The ID has the escapes of JSON. */
struct sim_listed_document {
    text_view index, id, source;
    bool is_record; /* the checkers of records follow it */
    bool has_generated_id;
};

void sim_listed_add(struct text *listing, const struct sim_listed_document *document);
/* Removes the first document from `rest`. False if there is none. */
bool sim_listed_next(text_view *rest, struct sim_listed_document *ret_document);

#endif
