/* The mapping of an index, and the one pass over a document that checks its JSON against it. */
#ifndef SIM_SERVICES_SEARCH_MAPPING_H
#define SIM_SERVICES_SEARCH_MAPPING_H

#include "sim/base/text.h"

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
    char not_simulated[240]; /* the first such reason; later refusals leave it as it is */
};
/* Always false. */
bool search_refuse(struct search_refusal *refusal, uint32_t status, const char *type,
                   const char *format, ...) __attribute__((cold, format(printf, 4, 5)));

/* The same with status 400, for what a real engine might have done. */
bool search_not_simulated(struct search_refusal *refusal, const char *type, const char *format, ...)
    __attribute__((cold, format(printf, 3, 4)));

/* How the values of a field are indexed. */
struct search_indexing {
    enum search_type type;
    size_t ignore_above; /* characters; 0 = no limit */
    text_view format;    /* of a date */
    const char *unsearchable_by; /* a parameter or type whose effect on searches is not simulated */
};
/* Whether a keyword, as it stands between its quotes, is too long to be indexed. */
bool search_is_ignored(const struct search_indexing *indexing, text_view text);

struct search_mapping;

#define SEARCH_USUAL_FIELD_LIMIT 1000

/* Of what stands behind "mappings"; NULL = refused. */
struct search_mapping *search_mapping_new(text_view json, int64_t field_limit,
                                          struct search_refusal *refusal);
void search_mapping_set_limit(struct search_mapping *mapping, int64_t field_limit);
void search_mapping_free(struct search_mapping *mapping);
/* Adds fields; one that is there must keep its type. */
bool search_mapping_extend(struct search_mapping *mapping, text_view json,
                           struct search_refusal *refusal);
/* Whether the document fits. A dynamic mapping learns its new fields. */
bool search_mapping_check(struct search_mapping *mapping, text_view document, bool routed,
                          text_view marks[SEARCH_MARK_COUNT], struct search_refusal *refusal);
bool search_mapping_needs_routing(const struct search_mapping *mapping);
/* That of "a.b". The name of a multi-field, as in "a.keyword", is taken off the path. */
struct search_indexing search_mapping_indexing(const struct search_mapping *mapping,
                                               text_view *path);
void search_mapping_print(const struct search_mapping *mapping, struct text *out);

#endif
