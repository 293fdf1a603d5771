/* The file with an approved state (docs/reference/sink-checks.md). */
#ifndef SIM_STORAGE_CHECKS_APPROVED_FILE_H
#define SIM_STORAGE_CHECKS_APPROVED_FILE_H

#include "sim/storage_checks/rows.h"
#include "sim/os/secrets/secrets.h"

/* These take the folder. */
#define SIM_APPROVED_STATE "%s/state.txt"
#define SIM_APPROVED_RECORDS "%s/records.ndjson"
#define SIM_APPROVED_FORMAT "format: waggle.approved/" /* begins the file, before the version */
#define SIM_APPROVED_VERSION 2

/* All-zero is empty. */
struct sim_approved {
    uint64_t version, records;
    json_t *generated;    /* a set of columns, as `table.column` */
    struct sim_rowset rows; /* each has its line in the file */
};

/* Adds a row as the file holds it; see sim_rows_parse. */
void sim_approved_add(struct sim_rowset *rows, text_view line, const struct sim_row *like);
void sim_approved_write(const struct sim_approved *approved, struct text *out);
/* Returns NULL, or what is wrong in line *ret_line. The caller frees the state in any case. */
const char *sim_approved_parse(text_view text, struct sim_approved *ret_approved,
                               size_t *ret_line);
/* Likewise. false: `message` has the place and the cause. */
bool sim_approved_load(const char *path, struct sim_approved *ret_approved, char *message,
                       size_t size);
void sim_approved_done(struct sim_approved *approved);

/* The password at the time of approval may also have been a word in the rows, such as `zeebe`.
 * Returns the words that `rows` have in place of the asterisks, one of each length. */
struct sim_secrets *sim_approved_masked_words(const struct sim_approved *approved,
                                              const struct sim_rowset *rows);

#endif
