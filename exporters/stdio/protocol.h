/* The line protocol, version 1, between Waggle and an exporter that is a program of its own: over
 * the program's standard input and output, one JSON object per line each way. Waggle writes a call,
 * the program writes one answer to it, which lists what the exporter did in between, in order. Both
 * sides of both are here: Waggle writes calls and reads answers, a program (or a test that plays
 * one) reads calls and writes answers.
 *
 * Everything is bounded; a line that does not fit is refused with a stable code. Texts are UTF-8,
 * numbers whole and exact to 64 bits. An unknown key, or one that comes twice, is an error.
 *
 * docs/reference/programs.md lists the keys. Results and actions mean what they mean in
 * waggle/exporter.h. */
#ifndef WG_EXPORTERS_STDIO_PROTOCOL_H
#define WG_EXPORTERS_STDIO_PROTOCOL_H

#include "waggle/exporter.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#define STDIO_VERSION 1
#define STDIO_MAX_LINE_BYTES (16u << 20) /* the line feed included */
#define STDIO_MAX_ACTIONS 65536u

enum stdio_call_kind {
    STDIO_CONFIGURE, /* exporter, partition, args, version */
    STDIO_OPEN,      /* position, metadata */
    STDIO_EXPORT,    /* record */
    STDIO_TIMER,     /* timer */
    STDIO_CLOSE,
    STDIO_IDLE,      /* with STDIO_FEATURE_IDLE */
    STDIO_DESTROY,   /* with STDIO_FEATURE_INSTANCES */
    STDIO_RESULTS,   /* results: of the actions of an answer that goes on */
    STDIO_ACCEPT,    /* record; with STDIO_FEATURE_ACCEPT_RECORD */
    STDIO_PURGE,     /* with STDIO_FEATURE_PURGE */
    STDIO_HEAP,      /* with STDIO_FEATURE_HEAP */
    STDIO_CALL_KINDS
};

/* What a program asks for in its answer to configure. */
enum stdio_feature {
    STDIO_FEATURE_INSTANCES = 1 << 0, /* one process serves all instances of a broker */
    STDIO_FEATURE_IDLE = 1 << 1,      /* it is called while records wait to be acknowledged */
    STDIO_FEATURE_PURGE = 1 << 2,
    STDIO_FEATURE_ACCEPT_RECORD = 1 << 3,
    STDIO_FEATURE_CLOCK = 1 << 4, /* its own code takes the time from `now` */
    STDIO_FEATURE_HEAP = 1 << 5   /* it can measure its live objects */
};

/* Fields that the kind does not have are unset: 0, -1 for `position`, empty texts, NULL. */
struct stdio_call {
    int64_t call; /* number, counts up from 1 */
    enum stdio_call_kind kind;
    int64_t now_ms; /* the broker's wall clock, epoch milliseconds */
    int64_t instance; /* counts up from 1 in each process */
    struct wg_exporter_str exporter;
    struct wg_exporter_str jar_path, class_name, scenario; /* for the Java host */
    struct wg_exporter_str zeebe_version; /* if empty, the next two lines are not written */
    uint32_t capabilities;                /* WG_EXPORTER_CAN_ bits */
    struct wg_exporter_str cluster_id, physical_tenant_id, license_key; /* with CAN_CONTEXT */
    int64_t partition;
    int64_t position; /* last acknowledged, -1 = none */
    bool has_metadata;
    struct wg_exporter_str metadata; /* written as null if it is no UTF-8 */
    struct wg_exporter_str metadata_base64;
    int64_t timer;
    const json_t *results; /* list; borrowed when written */
    struct wg_exporter_str record_text; /* JSON, in place of `record` */
    const json_t *args;   /* object; borrowed when written */
    const json_t *record; /* object, as Zeebe's exporters print it; borrowed when written */
    json_t *root;         /* what a read call refers to; NULL in one made by hand */
};

enum stdio_action_kind {
    STDIO_ACK,      /* number = position, text = metadata (has_text false: keep what is stored) */
    STDIO_SCHEDULE, /* number = timer, more = delay in ns */
    STDIO_CANCEL,   /* number = timer */
    STDIO_FILTER,   /* filter; only in answer to configure */
    STDIO_SPEND,    /* number = ns that the call takes longer */
    STDIO_LOG,      /* number = level (0 error .. 3 debug), text */
    STDIO_PUT,      /* number = position, text = document for the sink */
    STDIO_FLUSH,    /* what was put becomes durable */
    STDIO_SKIP,     /* number = position */
    STDIO_CHOOSE,   /* number = bound, text = site */
    STDIO_REPLAY,   /* number = position */
    STDIO_STRICT,   /* list = names of unknown args */
    STDIO_CLEAR,    /* empties the sink; only in answer to purge */
    STDIO_USES,     /* number = index of the capability */
    STDIO_OVERLAP,  /* number = opens, more = exports that overlapped with another call */
    STDIO_ACTION_KINDS
};

struct stdio_action {
    enum stdio_action_kind kind;
    int64_t number, more;
    bool has_text;
    bool is_base64; /* the text of an acknowledgement */
    struct wg_exporter_str text;
    struct wg_exporter_filter filter;
    const json_t *list; /* also the `intents` of a filter, or NULL; borrowed */
};

struct stdio_answer {
    int64_t call;                  /* of the call that is answered */
    bool goes_on;                  /* no result yet: it waits for those of its actions */
    uint32_t features;             /* enum stdio_feature */
    int32_t result;                /* WG_EXPORTER_OK, RETRY, FATAL, REOPEN or FILTERED */
    bool is_misconfigured;         /* the failure is due to the configuration, not to the program */
    int64_t heap_bytes;            /* in response to STDIO_HEAP; 0 = unknown */
    struct wg_exporter_str reason; /* for the user when it is not OK; may be empty */
    const struct stdio_action *actions;
    uint32_t action_count;
    struct stdio_action *owned;    /* what a read answer refers to; NULL in one made by hand */
    json_t *root;
};

/* Why a line was refused. The codes are stable. */
#define STDIO_ERROR_MAP(X)                                                                         \
    X(NONE, "stdio-ok")                                                                            \
    X(TOO_LONG, "stdio-line-too-long")                                                             \
    X(SYNTAX, "stdio-syntax")        /* no JSON object on one line */                              \
    X(FIELD, "stdio-field")          /* missing, of another type, or unknown */                    \
    X(RANGE, "stdio-range")          /* a number that cannot be */                                 \
    X(KIND, "stdio-kind")            /* no such call, result or action */                          \
    X(TOO_MANY, "stdio-too-many-actions")                                                          \
    X(MEMORY, "stdio-memory")

enum stdio_error_code {
#define STDIO_ERROR_ENUM(name, text) STDIO_ERROR_##name,
    STDIO_ERROR_MAP(STDIO_ERROR_ENUM)
#undef STDIO_ERROR_ENUM
};
struct stdio_error {
    enum stdio_error_code code;
    char what[120]; /* for the user */
};
const char *stdio_error_name(enum stdio_error_code code);

/* One line, with or without its line feed. False: *reterr says why. End what was read with
 * stdio_call_done and stdio_answer_done. */
bool stdio_call_read(const char *line, size_t len, struct stdio_call *ret_call,
                     struct stdio_error *reterr);
bool stdio_answer_read(const char *line, size_t len, struct stdio_answer *ret_answer,
                       struct stdio_error *reterr);
/* The intents that a filter which was read accepts, by value type; all bits where it names none. */
#define STDIO_VALUE_TYPES 256
void stdio_filter_intents(const struct stdio_action *filter, uint64_t ret_masks[STDIO_VALUE_TYPES]);
void stdio_call_done(struct stdio_call *call);
void stdio_answer_done(struct stdio_answer *answer);

/* The line with its line feed, *ret_len bytes, to be freed with free(); keys in one fixed order.
 * NULL: *reterr says why (a text that is no UTF-8, a line that is too long, no memory). */
char *stdio_call_write(const struct stdio_call *call, size_t *ret_len, struct stdio_error *reterr);
char *stdio_answer_write(const struct stdio_answer *answer, size_t *ret_len,
                         struct stdio_error *reterr);

#endif
