/* The values of a JSON document (values.h) in four bytes for each column. Documents share their
 * lists of columns and their equal values, so a record needs about a fortieth of its JSON tree. */
#ifndef SIM_MODEL_PACKED_VALUES_H
#define SIM_MODEL_PACKED_VALUES_H

#include "sim/sinks/model/string_pool.h"

/* All-zero is empty. */
struct sim_value_packer {
    struct sim_string_pool columns, layouts, values;
    struct sim_packed_column *places; /* by the column's number */
    size_t place_capacity, documents;
};

/* The caller frees the result. */
uint32_t *sim_pack_values(struct sim_value_packer *packer, text_view json);
/* As sim_only_value. The result lasts as long as the packer. */
text_view sim_packed_value(const struct sim_value_packer *packer, const uint32_t *packed,
                           const char *column);
void sim_value_packer_done(struct sim_value_packer *packer);

#endif
