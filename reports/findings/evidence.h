/* What was observed about the exporter that failed a run. Every report renders it, and advice and
 * the grouping of findings follow from it. It never makes a run pass or fail. */
#ifndef WG_REPORTS_EVIDENCE_H
#define WG_REPORTS_EVIDENCE_H

#include "reports/phrase.h"
#include "reports/result.h"

#include <stddef.h>

struct json_t;
struct wg_overview;

/* What a stuck exporter is doing. */
enum wg_stall {
    WG_STALL_NONE,
    WG_STALL_REQUEST_REJECTED,
    WG_STALL_KEEPS_FAILING,
    WG_STALL_THREAD_DIED,
    WG_STALL_THREAD_WAITS,
    WG_STALL_NO_TASK,
    WG_STALL_IGNORES_RECORDS,
    WG_STALL_KEEPS_SENDING,
    WG_STALL_PARTIAL_ACK,
    WG_STALL_IDLE,
    WG_STALL_KINDS
};

/* Where the way of a damaged record, or of a batch, differs from that of the others. */
enum wg_fate {
    WG_FATE_UNKNOWN,
    WG_FATE_NOT_SENT,
    WG_FATE_LEFT_OUT, /* of a batch that succeeded; its requests cannot be read */
    WG_FATE_IGNORED_BY_SINK,
    WG_FATE_ACKNOWLEDGED_EARLY,
    WG_FATE_NOT_REPEATED,
    WG_FATE_SKIPPED_AFTER_RESTART,
    WG_FATE_REPEATED,
    WG_FATE_FORMER_LEADER,
    WG_FATE_FILE_REPLACED,
    WG_FATE_DEMOTED_PRIMARY,
    WG_FATE_AFTER_GAP,
    WG_FATE_LOST_IN_LARGE_BATCH,
    WG_FATE_DELETED, /* by a clean-up */
    WG_FATE_SET_ASIDE,
    WG_FATE_NOT_SYNCED,
    WG_FATE_REMOVED, /* by a request of the exporter */
    WG_FATES
};

/* How `error` begins for a leak. */
#define WG_LEAK_ERROR "memory leak of "
/* As `released`, for memory that a call has borrowed. */
#define WG_RELEASED_BY_HOST "by the broker, when the call that lent this memory returned"

/* NULL or 0 = not observed. Secrets are masked. */
struct wg_evidence {
    char *exporter;
    enum wg_stall stall;
    int64_t attempts;  /* with the same error or request */
    char *signature;   /* of the error that causes the stall; see wg_error_signature */
    char *error;       /* the root cause of an exception, or else a line of the exporter's log */
    char *place;       /* its first frame in the exporter's own code */
    char *callers;     /* the next frames in that code */
    char *allocated;   /* like `place`, for the allocation of the memory in the error, */
    char *released;    /* and for its release */
    char *call;        /* of the broker, if that keeps failing */
    char *first_error; /* with which the stall began, if that was another one */
    char *server, *request, *response; /* the last rejection */
    char *thread;                      /* that has died, or those that wait, and where */
    char *tasks;                       /* the state of its timers */
    char *unacknowledged;              /* the records that it has accepted */
    char *growth;                      /* threads or descriptors that it may leak */
    char *operations;                  /* lines with those around the record or the fault */
    char *stacks;
    bool is_native;               /* it is from the report of a sanitizer, or of a fatal signal */
    char *record, *field, *value; /* that cause the failure; the value is JSON */
    bool passes_without_value;    /* shown by a run; otherwise the error only quotes the value */
    char *usual_errors; /* lines that the passing part of the run, or a passing run, has too */
    /* What the operations around the record or the fault show. */
    enum wg_fate fate;
    char *observed;              /* the same in words */
    char *distinction;           /* what the damaged records have, and no intact one */
    char *retry;                 /* what the requests after the error had */
    char *logged;                /* the last line before the loss that differs from `error` */
    char *history;               /* lines about the first wrong row */
    char *set_aside_in;          /* the table with the dead letter of one of its events */
    int64_t partition, position; /* of the record that was followed */
    int64_t began_at_ns;         /* the fault or the error that has led to it */
    bool is_one_of_several;      /* faults, and nothing singles it out */
    bool uses_sqlite;
    bool acknowledged_after_failure; /* without sending anything again */
    bool retry_lacks_records;
    bool is_oversized; /* `distinction` is a size */
    bool repeated_committed_write;
    /* For the search for that record. */
    int64_t first_suspect, last_suspect, likely_suspect; /* positions */
    char *last_record;                                   /* as JSON; only in a probe */
};

/* These three accept and may return NULL. */
void wg_evidence_free(struct wg_evidence *evidence);
struct json_t *wg_evidence_to_json(const struct wg_evidence *evidence);
struct wg_evidence *wg_evidence_from_json(const struct json_t *object);
/* The same as text, which is to be freed. Invalid text gives NULL. */
char *wg_evidence_to_text(const struct wg_evidence *evidence);
struct wg_evidence *wg_evidence_from_text(const char *text, size_t len);
/* With copies of its strings. */
struct wg_evidence *wg_evidence_copy(const struct wg_evidence *evidence);
/* Lets `edit` change each string in place. */
void wg_evidence_edit(struct wg_evidence *evidence, void (*edit)(const void *ctx, char *text),
                      const void *ctx);

/* Whether the violation says that an exporter has stopped making progress. Accepts NULL. */
bool wg_is_stall(const struct wg_result_violation *violation);
/* The run's evidence if it is about that violation, or else an empty one. Never NULL. */
const struct wg_evidence *wg_evidence_of(const struct wg_run_result *run,
                                         const struct wg_result_violation *violation);
/* An error without the numbers and quoted values that differ from record to record. */
struct wg_phrase wg_error_signature(const char *error);
/* Whether this line of the exporter's log or output is one of the usual errors. */
bool wg_is_usual_error(const struct wg_evidence *evidence, const char *line);
/* Adds an error of a passing run to those, and withdraws it unless a stall keeps repeating it. */
void wg_evidence_add_usual(struct wg_evidence *evidence, const char *error);
/* If `other` has passed, withdraws what this exporter has logged there too. The errors of a run
 * with faults only lose their place as `first_error`, as the failed run may have mishandled the
 * same error. Accepts NULL for `evidence`. */
void wg_evidence_contrast(struct wg_evidence *evidence, const struct wg_run_result *other);
/* Like wg_fail_alike, but stalls are compared by their evidence. Their reasons depend on the load,
 * for example on whether it fills the exporter's buffer. */
bool wg_same_symptom(const struct wg_run_result *a, const struct wg_run_result *b);

/* evidence_rows.c */

/* What follows "is stuck: " in a headline. It ends with the error. */
struct wg_phrase wg_stall_phrase(const struct wg_evidence *evidence);
/* The beginning of an error, for a headline. */
struct wg_phrase wg_error_excerpt(const char *error);
/* The errors that the headline does not quote in full, and their places. */
void wg_add_errors(struct wg_overview *overview, const struct wg_evidence *evidence, int priority);
/* The error, its place, the record, and the state of a stuck exporter. */
void wg_add_evidence(struct wg_overview *overview, const struct wg_evidence *evidence,
                     int priority);
void wg_add_operations(struct wg_overview *overview, const struct wg_evidence *evidence,
                       int priority);
/* For a native crash: turns the `run` or `replay` command that repeats it into one that stops in
 * gdb. `repeat` may be NULL. */
void wg_add_debug_command(struct wg_overview *overview, const struct wg_evidence *evidence,
                          const char *repeat, int priority);
/* Whether the damaged records differ from the others, and no fault has touched them. */
bool wg_lies_in_record(const struct wg_evidence *evidence);
/* Whether those rows make this line of the exporter's output redundant. */
bool wg_evidence_covers(const struct wg_evidence *evidence, const char *line);

#endif
