/* What an operator should find, by the committed records: a model of the entities that shares no
 * rule with the exporter that writes them. */
#ifndef SIM_SEARCH_CHECKS_TRUTH_H
#define SIM_SEARCH_CHECKS_TRUTH_H

#include "sim/sinks/search/index.h"
#include "sim/sinks/search_checks/record_text.h"

/* Stands for `value`, or for `fullValue` if that is only a preview. */
#define TRUTH_WHOLE_VALUE "whole value"

enum truth_family {
    TRUTH_LIST_VIEW,
    TRUTH_FLOW_NODE,
    TRUTH_VARIABLE,
    TRUTH_INCIDENT,
    TRUTH_JOB,
    TRUTH_TASK,
    TRUTH_QUEUE,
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
    bool shows_incidents, has_ended, has_resolved_incident;
    int32_t open_incidents;
    uint32_t last_incident; /* the number of the latest one, until any is resolved; or 0 */
    uint32_t older;                          /* its previous state in `states`, from 1; 0 = none */
    wg_position position, incident_position; /* of its last change and incident event; 0 = none */
    /* What its documents have shown. Marked: an incident mark, an incident that is not PENDING, or
     * a process that was DELETED. */
    wg_position stored_position;
    bool is_in_runtime, is_archived, is_marked;
    /* Its document may show a record that a restore has discarded. Of a case: that of its instance
     * may, and the archiver then moves all others at the wrong time. */
    bool is_stale;
    /* Of a case. */
    wg_partition_id partition;
    wg_position first_position, last_position;
    int64_t ended_ms;
    uint32_t records;
    bool has_start; /* the start of its instance was heard */
    /* For who compares. */
    bool is_awaited, is_wrong, is_reported, has_expired;
    const struct search_index *found_in;
};

/* A copy of an entity with its texts. All-zero is empty. */
struct truth_copy {
    uint32_t number;
    struct truth_entity entity;
    struct text id;
    /* Members that its document must have, without braces; dates as epoch milliseconds, and
     * null for one that it must not have. */
    struct text fixed, changing;
};

/* The entities whose documents the last record changes, and those that the incident task must. */
struct truth_effects {
    uint32_t changed[2], marked[4], changed_count, marked_count;
    bool ends_instance;
};

struct truth {
    struct search_id_table ids[TRUTH_FAMILIES + 1]; /* the value is the number of the entity */
    struct sim_paged_deque entities;
    struct sim_paged_deque states; /* earlier ones of entities */
    struct sim_paged_deque log;    /* the records that were heard, if they are kept */
    bool keeps_log;
    int64_t preview_bytes; /* to which the values of variables are cut; 0 = unknown */
    /* Apart, because the last comparison reads one family after the other. */
    struct sim_paged_bytes texts[TRUTH_FAMILIES + 1], log_texts;
    struct truth_effects effects;
    struct truth_copy open; /* the entity that a record is changing */
    bool is_open;
    struct record_text record;
    struct text id;
};

/* `keeps_log`: for truth_hear_again. */
void truth_init(struct truth *truth, bool keeps_log, int64_t preview_bytes);
void truth_done(struct truth *truth);
/* Each committed record once, in the order of its partition. Returns the number of its case, or
 * SEARCH_NO_ID. */
uint32_t truth_hear(struct truth *truth, wg_partition_id partition, const struct wg_record *record);
/* Removes the records of a partition after `last` from the log. If `documents_stay`, the entities
 * that they affected become stale. */
void truth_cut_log(struct truth *truth, wg_partition_id partition, wg_position last,
                   bool documents_stay);
void truth_make_stale(struct truth *truth, const uint32_t *entities, uint32_t count);
/* Hears record `i` of the log of `from`. Returns its partition, and the record without a value. */
wg_partition_id truth_hear_again(struct truth *truth, const struct truth *from, uint32_t i,
                                 struct wg_record *ret_record);
/* The number of the entity; SEARCH_NO_ID if the log knows none. */
uint32_t truth_find(struct truth *truth, enum truth_family family, text_view id);

/* Valid as long as a pointer into a page (pages.h). */
static inline const struct truth_entity *truth_at(const struct truth *truth, uint32_t number) {
    return sim_paged_at(&truth->entities, number);
}
static inline struct truth_entity *truth_edit(struct truth *truth, uint32_t number) {
    return sim_paged_edit(&truth->entities, number);
}
static inline bool truth_is_stale(const struct truth *truth, uint32_t number) {
    const struct truth_entity *entity = truth_at(truth, number);
    return entity->is_stale || truth_at(truth, entity->of_case)->is_stale;
}
/* Replaces the content of `buffer`. */
text_view truth_id(const struct truth *truth, uint32_t number, struct text *buffer);
void truth_load(const struct truth *truth, uint32_t number, struct truth_copy *copy);
/* As the record at that position left it; false if that record did not change it. */
bool truth_load_at(const struct truth *truth, uint32_t number, wg_position position,
                   struct truth_copy *copy);
void truth_copy_free(struct truth_copy *copy);

#endif
