/* Open element instances of one partition, for the judges of general processes. Each judge has a
 * table of its own, whose rows begin with struct judge_scope. */
#ifndef SIM_JUDGES_MODELS_SCOPES_H
#define SIM_JUDGES_MODELS_SCOPES_H

#include "sim/judges/elements.h"
#include "sim/judges/key_index.h"
#include "sim/judges/models/models.h"

struct judge_scope {
    wg_key key;            /* 0 = the row is free */
    wg_key around, caller; /* its flow scope; of a process instance, its call; or none */
    const struct sim_judge_element *element; /* one that demands nothing, if its process is plain */
};

struct judge_scopes {
    struct sim_slab rows;
    struct judge_key_index by_key;
    struct judge_map elements;
    uint32_t indexed; /* of the setup's elements */
};

/* NULL = none. Rows move when one is added, and between entries of the log. */
void *judge_scope_find(const struct judge_scopes *scopes, wg_key key);
/* The row of that key, zeroed if it is new. */
void *judge_scope_add(struct judge_scopes *scopes, wg_key key, uint32_t bytes);
/* The same with what ELEMENT_ACTIVATING says. */
void *judge_scope_begin(const struct sim_judges *b, struct judge_scopes *scopes,
                        const struct judge_record *record, uint32_t bytes);
void judge_scope_drop(struct judge_scopes *scopes, wg_key key);
/* Visits the rows that are in use, without keeping all in memory. Rows of every table may move
 * between two visits. */
void judge_scopes_each(const struct judge_scopes *scopes, void (*visit)(void *ctx, void *row),
                       void *ctx);
void judge_scopes_free(struct judge_scopes *scopes);
/* A zeroed element in a list that a row has, such as its variables. Most of those stay short. */
void *judge_scope_list_push(struct judge_deque *list, uint32_t bytes);
/* The element of a PROCESS_INSTANCE record, or of a JOB record unless that is a body. */
const struct sim_judge_element *judge_element_of(const struct sim_judges *b,
                                                 struct judge_scopes *scopes,
                                                 const struct judge_record *record);

/* By the hashes of its process's ID and its own; NULL if there is none. */
const struct sim_judge_element *judge_element_named(const struct sim_judges *b,
                                                    struct judge_scopes *scopes, uint64_t process,
                                                    uint64_t id, bool body);

static inline wg_key judge_key_in(struct wg_bytes value, const char *name) {
    wg_key key = -1;
    judge_map_int(value, name, &key);
    return key;
}

#endif
