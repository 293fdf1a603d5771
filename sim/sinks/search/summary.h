/* Lets a search skip documents. A tree over the documents of an index holds the least and greatest
 * value of each numeric field that searches have used. Keys and positions rise with time within one
 * partition, so each partition that wrote documents has its own ranges.
 *
 * Writes only mark summaries as outdated; the next search computes them again. */
#ifndef SIM_SERVICES_SEARCH_SUMMARY_H
#define SIM_SERVICES_SEARCH_SUMMARY_H

#include "sim/base/grow.h"
#include "sim/sinks/search/mapping.h"
#include "sim/sinks/services/service.h"

enum { SEARCH_SUMMARY_FIELDS = 8, SEARCH_SUMMARY_LEVELS = 8, SEARCH_NO_FIELD = -1 };

struct search_index;

/* Empty if least > most. */
struct search_range {
    int64_t least, most;
};

struct search_summary_field {
    struct text path, format;
    enum search_type type;
};

/* All-zero is empty. */
struct search_summaries {
    struct search_summary_field fields[SEARCH_SUMMARY_FIELDS];
    uint32_t field_count;
    struct judge_deque levels[SEARCH_SUMMARY_LEVELS]; /* the leaves come first */
    uint64_t documents_visited;
};

void search_summaries_free(struct search_summaries *summaries);
void search_summaries_outdate(struct search_summaries *summaries, uint32_t document);

/* The subscript of the field's range, which is kept from now on. SEARCH_NO_FIELD if the field is
 * not numeric, the index is small, or too many fields are in use. */
int search_summarize_field(struct search_index *index, text_view path,
                           const struct search_indexing *indexing);
/* What stands for an `_id` in its range. */
int64_t search_id_number(text_view id);

struct search_scan {
    wg_time refreshed_at; /* must never go back */
    bool is_backward;
    /* False if no document with values in these ranges is wanted. NULL = all are wanted. */
    bool (*may_match)(void *ctx, const struct search_range *by_field);
    bool (*visit)(void *ctx, uint32_t document, uint32_t serial); /* false ends the scan */
    void *ctx;
    /* For a scan that only counts: `visit` adds the matches to *count, and `query` stands for what
     * matches. Documents that have not changed since such a scan are added without a visit. */
    uint32_t *count;
    uint64_t query;
};
/* Visits the documents that a search sees, by number, except some that cannot match. */
void search_index_scan(struct search_index *index, const struct search_scan *scan);

#endif
