/* What the storage checks found in a run. The list is recorded with the exporters' answers, so a
 * replay reaches the same verdict without running a command or an exporter. */
#ifndef SIM_STORAGE_CHECKS_FINDINGS_H
#define SIM_STORAGE_CHECKS_FINDINGS_H

#include "sim/base/text.h"
#include "sim/base/unchecked.h"
#include "sim/judges/reason.h"
#include "waggle/record.h"

/* Recordings hold these numbers: add new ones at the end. */
enum sim_finding_kind {
    SIM_FOUND_DOCUMENTS_COMPARED, /* `number` of them */
    SIM_FOUND_WRONG_CONTENT,      /* at position `number` */
    SIM_FOUND_REFERENCE_RUNS,     /* `number` of them */
    SIM_FOUND_STATE_COMPARED,
    SIM_FOUND_STATE_NOT_CHECKED, /* `number` is an enum sim_unchecked, or 0 */
    SIM_FOUND_LINES_MISSING,     /* these three occur only in old recordings */
    SIM_FOUND_LINES_EXTRA,
    SIM_FOUND_COLLISION,
    SIM_FOUND_UNSELECTED,          /* the exporter deliberately does not store position `number` */
    SIM_FOUND_SELECTION,           /* ends these: `number` records of the kinds in the text */
    SIM_FOUND_LARGE_KEYS_COMPARED, /* `number` of the compared documents have a key above 2^53 */
    SIM_FOUND_DOUBTFUL_LOSS, /* as UNSELECTED, but the reference run that would tell has failed */
    SIM_FOUND_DEPENDENCE,    /* these two occur only in old recordings */
    SIM_FOUND_CONTRADICTION,
    SIM_FOUND_TABLE,          /* the text is its line in the sink's model */
    SIM_FOUND_TABLES_CHECKED, /* `number` of them, against the sample log */
    SIM_FOUND_QUEUE,          /* the listed records may be stored twice */
    SIM_FOUND_MISMATCH,       /* `number` is an enum sim_mismatch */
    SIM_FOUND_ASSERTED,
    SIM_FOUND_HISTORY_RECORDS, /* `number` of a stored history were accepted and acknowledged */
    SIM_FOUND_APPROVED_ROWS,   /* `number` of them were compared */
    SIM_FOUND_ENTITY_TABLES,   /* `number` of them keep entities under their keys */
    SIM_FOUND_QUEUED_RECORDS,  /* the order of `number` of them was examined */
    SIM_FOUND_OUT_OF_ORDER,    /* `number` of those */
    SIM_FOUND_SPLIT_INSTANCES, /* `number` of them are in several partitions of a topic */
    SIM_FOUND_UNKNOWN_COLUMNS,
    SIM_FOUND_UNCONFIRMED_MISS, /* a wrong prediction */
    SIM_FOUND_EMPTY_STATE,      /* neither the run nor its reference run has stored anything */
    SIM_FOUND_BUDGET_SPENT,
    SIM_FOUND_PLACE,    /* of the next mismatch: `number` rows, and a line for each of its texts */
    SIM_FOUND_EVIDENCE, /* of a failure without faults, as JSON */
    SIM_FOUND_DAMAGE,   /* see damaged_records.h */
    SIM_FOUND_ROLE,     /* the table in the text has the enum sim_role `number` */
    SIM_FOUND_DECLARED_ROLE,
    SIM_FOUND_DEAD_LETTERS,  /* that table has `number` records; it ends UNSELECTED for lost ones */
    SIM_FOUND_LOSS,          /* the last place is that of the lost records */
    SIM_FOUND_HISTORY,       /* `number` is an enum wg_fate; a second line names dead letters */
    SIM_FOUND_LETTER_REASON, /* three lines: the table, a reason, and a record with it */
    SIM_FOUND_CLEAN_UP,      /* two lines: the table, and what is deleted from it */
    SIM_FOUND_SET_ASIDE,     /* entry `number` of `records`, from 1, became a dead letter */
    SIM_FOUND_EMPTY_TABLE
};

struct sim_finding {
    uint32_t kind, exporter;
    wg_partition_id partition;
    uint32_t text_bytes; /* including the NUL */
    int64_t number;
};

/* Each struct sim_finding is followed by its text. All-zero is empty. */
struct sim_findings {
    struct text bytes;
};

void sim_findings_add(struct sim_findings *findings, struct sim_finding finding, const char *text);
/* Reads the finding at *offset and moves on; returns its text, or NULL after the last one. */
const char *sim_findings_next(const struct sim_findings *findings, size_t *offset,
                              struct sim_finding *ret_finding);
struct sim_place sim_finding_place(const struct sim_finding *finding, const char *text);

#endif
