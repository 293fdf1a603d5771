/* The one comparison of two states of a sink: by table, key and column name. */
#ifndef SIM_STORAGE_CHECKS_DIFFERENCE_H
#define SIM_STORAGE_CHECKS_DIFFERENCE_H

#include "sim/storage_checks/rows.h"
#include "sim/judges/reason.h"
#include "sim/os/secrets/secrets.h"

enum sim_match {
    SIM_MATCH_EQUAL,
    SIM_MATCH_QUEUES,   /* queues may have extra rows */
    SIM_MATCH_AT_LEAST, /* all tables may */
    SIM_MATCH_ANY_KEY /* as EQUAL, but rows with other keys can be pairs: a key may be generated */
};

/* All-zero is none. `before.items[i]` was expected in place of `after.items[i]`. */
struct sim_difference {
    struct sim_rowset before, after, missing, extra;
};

/* Capped queues are not compared. */
struct sim_difference sim_rows_compare(const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match);
size_t sim_difference_count(const struct sim_difference *difference);
void sim_difference_done(struct sim_difference *difference);
/* Frees it, and returns whether it was empty. */
bool sim_difference_discard(struct sim_difference difference);

/* For each column in which the rows differ, its two values: a string, a null, or `false` if the row
 * has no such column. */
json_t *sim_row_changes(const struct sim_row *before, const struct sim_row *after);
/* The first key of a record in the row. Empty = there is none. */
text_view sim_row_entity(const struct sim_row *row);

/* --- difference_text.c --- */

struct sim_wording {
    const char *expectation; /* follows an expected value, such as "without faults" */
    const struct sim_secrets *secrets;
};

/* A few examples: `jobs, key 42: state is ACTIVE, but COMPLETED without faults`. */
void sim_difference_describe(const struct sim_difference *difference, struct sim_wording wording,
                             struct text *out);
/* A line for each row, up to a limit for each kind of difference. */
void sim_difference_list(const struct sim_difference *difference, struct sim_wording wording,
                         struct text *out);
/* Quotes the beginnings of a few rows, from different tables if there are several. */
void sim_rows_quote(const struct sim_rowset *rows, const struct sim_secrets *secrets,
                    struct text *out);
/* The difference is not empty. The place has a table only if all rows that differ are in one. */
struct sim_place sim_difference_place(const struct sim_difference *difference,
                                      const struct sim_secrets *secrets);
/* A place with the table of the first row that has this key, or of any first row for NULL. */
struct sim_place sim_rows_place(const struct sim_rowset *rows, const char *key,
                                const struct sim_secrets *secrets);
/* Masks and shortens `text`, which may be NULL. */
void sim_place_set(char part[static SIM_PLACE_BYTES], const char *text,
                   const struct sim_secrets *secrets);

#endif
