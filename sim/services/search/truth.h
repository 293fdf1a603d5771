/* What an operator should find, by the committed records: a model of the entities that shares no
 * rule with the exporter that writes them. */
#ifndef SIM_SERVICES_SEARCH_TRUTH_H
#define SIM_SERVICES_SEARCH_TRUTH_H

#include "sim/services/search/index.h"
#include "waggle/codec/record_json.h"

enum truth_family {
    TRUTH_LIST_VIEW,
    TRUTH_FLOW_NODE,
    TRUTH_VARIABLE,
    TRUTH_INCIDENT,
    TRUTH_JOB,
    TRUTH_TASK,
    TRUTH_PROCESS,
    TRUTH_FAMILIES,
    TRUTH_CASE =
        TRUTH_FAMILIES /* no document: an instance with all that belongs to it, or a process */
};

struct truth_entity {
    enum truth_family family;
    const char *kind; /* for verdicts */
    uint32_t of_case;
    uint32_t id_len, fixed_len, changing_len;
    uint64_t text_at; /* where these three follow each other */
    bool shows_incidents, has_ended;
    int32_t open_incidents;
    /* Of a case. */
    wg_partition_id partition;
    wg_position first_position, last_position;
    bool has_start;    /* the start of its instance was heard */
    bool is_disturbed; /* a restore has discarded some of its records, or reuses its keys */
    /* For who compares. */
    bool is_awaited, is_wrong, has_expired;
    const struct search_index *found_in;
};

/* A copy of an entity with its texts. All-zero is empty. */
struct truth_copy {
    uint32_t number;
    struct truth_entity entity;
    struct text id;
    /* Members that its document must have, without braces; dates as epoch milliseconds. */
    struct text fixed, changing;
};

struct truth {
    struct search_id_table ids[TRUTH_FAMILIES + 1]; /* the value is the number of the entity */
    struct sim_paged_deque entities;
    struct sim_paged_bytes texts;
    struct truth_copy open; /* the entity that a record is changing */
    bool is_open;
    struct wg_env env;
    struct wg_text json;
    struct text id;
};

void truth_init(struct truth *truth);
void truth_done(struct truth *truth);
/* Each committed record once, in the order of its partition. Returns the number of its case, or
 * SEARCH_NO_ID. */
uint32_t truth_hear(struct truth *truth, wg_partition_id partition, const struct wg_record *record);
/* The number of the entity; SEARCH_NO_ID if the log knows none. */
uint32_t truth_find(struct truth *truth, enum truth_family family, text_view id);

/* Valid as long as a pointer into a page (pages.h). */
static inline const struct truth_entity *truth_at(const struct truth *truth, uint32_t number) {
    return sim_paged_at(&truth->entities, number);
}
static inline struct truth_entity *truth_edit(struct truth *truth, uint32_t number) {
    return sim_paged_edit(&truth->entities, number);
}
/* Replaces the content of `buffer`. */
text_view truth_id(const struct truth *truth, uint32_t number, struct text *buffer);
void truth_load(const struct truth *truth, uint32_t number, struct truth_copy *copy);
void truth_copy_free(struct truth_copy *copy);

#endif
