/* Predicts the rows of a table from a log, by the rules of its model (rules.h). */
#ifndef SIM_MODEL_PREDICTION_H
#define SIM_MODEL_PREDICTION_H

#include "sim/sinks/model/log.h"
#include "sim/sinks/model/table_rows.h"

struct sim_prediction {
    const struct sim_table_model *table;
    struct sim_log *log;
    const struct sim_table_rows *rows;
    bool is_sample; /* rows are from any time, and values no longer than when it was learned */
};

enum sim_miss_kind {
    SIM_MISS_VALUE,   /* no event has the cell's value */
    SIM_MISS_STALE,   /* another event has it than the one that the rule names */
    SIM_MISS_IGNORED, /* the same, but the sample has not shown that this event counts */
    SIM_MISS_WORD,    /* it is not the word for the last intent */
    SIM_MISS_OPEN,    /* the entity has ended, and the row is that of an open one */
    SIM_MISS_ROW      /* there is none */
};

/* A wrong prediction. It points into the model and the log; `row` and `cell` last for the visit. */
struct sim_miss {
    enum sim_miss_kind kind;
    const struct sim_rules *source;
    json_t *subject, *row;
    size_t event; /* the index of the one on which the prediction rests */
    const char *column, *field;
    text_view expected, cell;
};

/* Returns whether to go on. */
typedef bool sim_miss_visitor(void *ctx, const struct sim_miss *miss);
void sim_predict(const struct sim_prediction *prediction, sim_miss_visitor *visit, void *ctx);

/* Whether what went wrong is right `after` an experiment. Both logs have the same indexes. */
bool sim_miss_is_repaired(const struct sim_prediction *before, const struct sim_prediction *after,
                          const struct sim_miss *miss);

/* A new array of their values. Of `miss`, only the source and the subject count. */
json_t *sim_rows_of_subject(const struct sim_prediction *prediction, const struct sim_miss *miss);

/* --- miss_text.c --- */

/* Appends a sentence with the record, the row and the cell. `put` appends a value. */
void sim_miss_describe(const struct sim_prediction *prediction, const struct sim_miss *miss,
                       void (*put)(const void *ctx, text_view value, struct text *out),
                       const void *ctx, struct text *out);
/* Whether the subject is expected as a part of its scope's row, instead of a row of its own. */
bool sim_is_member(struct sim_log *log, const struct sim_rules *source, const json_t *subject);

#endif
