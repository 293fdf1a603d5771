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
    text_view id;
    size_t of_case;
    /* Members that its document must have, without braces; dates as epoch milliseconds. */
    struct text fixed, changing;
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

struct truth {
    struct search_index
        *ids[TRUTH_FAMILIES + 1]; /* the number of a version is that of the entity */
    struct truth_entity *entities;
    size_t count, capacity;
    struct wg_env env;
    struct wg_text json;
    struct text id;
};

void truth_init(struct truth *truth);
void truth_done(struct truth *truth);
/* Each committed record once, in the order of its partition. Returns its case, or NULL. */
struct truth_entity *truth_hear(struct truth *truth, wg_partition_id partition,
                                const struct wg_record *record);
/* NULL = the log knows none. */
struct truth_entity *truth_find(const struct truth *truth, enum truth_family family, text_view id);

#endif
