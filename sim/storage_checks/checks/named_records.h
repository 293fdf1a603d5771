/* Finds the records that the rows of a table name, without a model of that table. */
#ifndef SIM_STORAGE_CHECKS_NAMED_RECORDS_H
#define SIM_STORAGE_CHECKS_NAMED_RECORDS_H

#include "sim/storage_checks/subject.h"

struct sim_naming {
    enum sim_naming_kind {
        SIM_NAMES_NOTHING,
        SIM_NAMES_BY_DOCUMENT,
        SIM_NAMES_BY_KEY_AND_POSITION,
        SIM_NAMES_BY_NUMBERS, /* which may be the partition and the position only by chance */
        SIM_NAMES_BY_KEY      /* all records with a key; it is never found, only chosen */
    } kind;
    struct sim_source position, partition;
};

/* The way in which all `rows`, an array as in values.h, name an offered record. It points into
 * them. */
struct sim_naming sim_find_naming(const struct sim_subject *subject, const json_t *rows);
/* Sorted, and without repetitions. The caller frees `records`. */
struct sim_feed sim_named_records(const struct sim_subject *subject, const json_t *rows,
                                  struct sim_naming naming);
/* The number at that source of a row, or 0. */
int64_t sim_number_in_row(const json_t *row, struct sim_source source);

#endif
