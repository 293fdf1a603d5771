/* The plain values in a cell. For the model, each has its own column, such as `body.value.type`. */
#ifndef SIM_MODEL_LEAVES_H
#define SIM_MODEL_LEAVES_H

#include "sim/sinks/model/cell.h"

#include <jansson.h>

#define SIM_GENERATED "<generated>" /* in place of a value or a name that is left out */
#define SIM_IGNORED "<ignored>"     /* in place of what `stateIgnore` matches */
/* A name such as `job-17` holds data. It is a value in the column `job-*` with this suffix. */
#define SIM_NAME_SUFFIX " (name)"

struct sim_leaf {
    const char *column; /* valid UTF-8; the items of an array share one */
    text_view value;    /* without quotes, but with JSON's escapes; `ptr` is NULL for a null */
    bool is_nested;     /* `value` is a part of the cell's JSON */
    bool is_name;
    text_view object; /* of which it is a member, if any */
};

typedef void sim_leaf_visitor(void *ctx, const struct sim_leaf *leaf);
/* Visits them in the order of the text. `decoded` is the result of sim_decode. */
void sim_leaves_visit(const char *name, text_view decoded, sim_leaf_visitor *visit, void *ctx);

/* Replaces what is in, or inside, the set of columns `left_out` with SIM_GENERATED. The cell may
 * then point into `buffer`, which is empty at first. false: the whole cell is left out. */
bool sim_cell_mask(struct sim_db_cell *decoded, const json_t *left_out, struct text *buffer);
/* In JSON, white space, the order of members, and values that are left out do not count. */
uint64_t sim_value_hash(text_view decoded);

/* The run of digits with that index, from 0, as in `record:1:42`; 0 if there is none, or if the
 * value is negative. */
int64_t sim_nth_number(text_view value, size_t index);

#endif
