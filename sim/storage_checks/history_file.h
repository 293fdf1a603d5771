/* A stored history: one record on each line, in the JSON of exporters, sorted by partition and
 * position. Only one record is in memory at a time. */
#ifndef SIM_STORAGE_CHECKS_HISTORY_FILE_H
#define SIM_STORAGE_CHECKS_HISTORY_FILE_H

#include "reports/import/import_record.h"
#include "sim/base/text.h"

#include <stdio.h>

#define SIM_HISTORY_PARTITIONS_MAX 1000

/* The caller opens `in`, and zeroes the rest. */
struct sim_history_file {
    FILE *in;
    uint64_t line_number, count; /* lines and records so far */
    text_view line;
    struct wg_imported current;
    char error[WG_IMPORT_WHY_BYTES + 40]; /* about that line; "" = none */
    char *buffer;
    size_t capacity;
};

/* Moves to the next record's line. false at the end, and after an error. */
bool sim_history_next_line(struct sim_history_file *file);
/* Sets `current` from it. false after an error. */
bool sim_history_parse_line(struct sim_history_file *file);
void sim_history_close(struct sim_history_file *file);

/* Appends the record's line. Returns NULL, or why the record can have none. */
const char *sim_history_put(const struct wg_record *record, wg_partition_id partition,
                            struct text *out);

/* The line without its end and a byte order mark, which editors and Git may change. */
text_view sim_plain_line(text_view line);

#endif
