/* The mapping of an index, and the one pass over a document that checks its JSON against it. */
#ifndef SIM_SERVICES_SEARCH_MAPPING_H
#define SIM_SERVICES_SEARCH_MAPPING_H

#include "exporters/common/json_scan.h"

enum search_type {
    SEARCH_UNINDEXED, /* any value is kept, none is found */
    SEARCH_OBJECT,
    SEARCH_KEYWORD,
    SEARCH_TEXT,
    SEARCH_LONG,
    SEARCH_INTEGER,
    SEARCH_DOUBLE,
    SEARCH_BOOLEAN,
    SEARCH_DATE,
    SEARCH_JOIN
};

/* Members of a document that say which record it is. */
enum search_mark {
    SEARCH_MARK_NONE,
    SEARCH_MARK_PARTITION,
    SEARCH_MARK_POSITION,
    SEARCH_MARK_VALUE_TYPE,
    SEARCH_MARK_SEQUENCE,
    SEARCH_MARK_COUNT
};

/* Why something was not done. */
struct search_refusal {
    uint32_t status;
    const char *type;
    char reason[240];
};
/* Always false. */
bool search_refuse(struct search_refusal *refusal, uint32_t status, const char *type,
                   const char *format, ...) __attribute__((cold, format(printf, 4, 5)));

struct search_mapping;

/* Of what stands behind "mappings"; NULL = refused. */
struct search_mapping *search_mapping_new(text_view json, struct search_refusal *refusal);
void search_mapping_free(struct search_mapping *mapping);
/* Adds fields; one that is there must keep its type. */
bool search_mapping_extend(struct search_mapping *mapping, text_view json,
                           struct search_refusal *refusal);
/* Whether the document fits. A dynamic mapping learns its new fields. */
bool search_mapping_check(struct search_mapping *mapping, text_view document, bool routed,
                          text_view marks[SEARCH_MARK_COUNT], struct search_refusal *refusal);
/* The type of "a.b"; ".keyword" behind a text is taken off the path. */
enum search_type search_mapping_type(const struct search_mapping *mapping, text_view *path);
void search_mapping_print(const struct search_mapping *mapping, struct text *out);

#endif
