/* The records that a row holds, according to its table's model. */
#ifndef SIM_MODEL_ROW_RECORDS_H
#define SIM_MODEL_ROW_RECORDS_H

#include "sim/sinks/model/model.h"

struct sim_row_record {
    int64_t partition, position; /* the partition is 0 if the table has none */
    text_view document;          /* its JSON, if the row has that */
};

/* `take` gets each one, which is valid during the call. Without a source for the position, these
 * are the JSON documents of whole records. */
void sim_row_records(const struct sim_table_model *table, const struct sim_db_cell *cells,
                     size_t count, void (*take)(void *ctx, struct sim_row_record record),
                     void *ctx);

#endif
