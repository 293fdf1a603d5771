/* The answer of `waggle capacity --vary`: an estimate for each row of the variation's plan. */
#ifndef SIM_CAPACITY_TABLE_H
#define SIM_CAPACITY_TABLE_H

#include "sim/sweep/capacity/answer.h"

struct capacity_table {
    const struct json_t *plan; /* reports/compare/variation.h */
    const struct capacity_answer *answers;
    uint32_t count;
};

void capacity_print_table(const struct capacity_table *table, FILE *out);
void capacity_print_table_json(const struct capacity_table *table, FILE *out);
void capacity_write_table_page(const struct capacity_table *table, const char *version, FILE *out);

#endif
