/* Derives the advice for a finding from its evidence (advice.h). */
#include "reports/findings/advice.h"

#include "reports/findings/evidence.h"
#include "reports/findings/traits.h"

#include <ctype.h>
#include <string.h>

#define DUPLICATE_KEY                                                                              \
    "The sink has this key already. Make the key unique for each record, and treat a record that " \
    "is written again as stored."

#define MISSING_TABLE                                                                              \
    "If the exporter does not create this table, it must exist before the run. For a private "     \
    "database, pass it with --schema."
#define UNSAFE_SQLITE                                                                              \
    "SQLite keeps its commits only with synchronous = EXTRA, or FULL with WAL, and not with "      \
    "journal_mode OFF or MEMORY. Check these settings, and acknowledge only after the commit."

/* Responses of servers, and errors of embedded databases, that have one cause. */
static const struct {
    const char *part, *advice;
} responses[] = {
    {"25P02 ", "Roll back after a failed statement, or close the connection."},
    {"no partition of relation",
     "Add a default partition. If the tables hold only the present by design, use --skip "
     "new-year,odd-numbers."},
    {"NOSCRIPT ", "Load the script again: the server forgets it when it restarts."},
    {"23505 duplicate key", DUPLICATE_KEY},
    {"1062 Duplicate entry", DUPLICATE_KEY},
    {"E11000 duplicate key", DUPLICATE_KEY},
    {"document already exists", DUPLICATE_KEY},
    {"UNIQUE constraint failed", DUPLICATE_KEY},
    {"42P01 relation", MISSING_TABLE},
    {"1146 Table", MISSING_TABLE},
    {"no such table", MISSING_TABLE},
    {"disk image is malformed", UNSAFE_SQLITE},
    {"unable to open database file",
     "Check the name of the file. With --database sqlite, ${sink.database} is a path, and "
     "${sink.url} and ${sink.jdbcUrl} are URLs."},
};

static const char *advice_on_error(const struct wg_evidence *evidence) {
    const char *response = evidence->response != NULL ? evidence->response
                           : evidence->error != NULL  ? evidence->error
                                                      : "";
    for (size_t i = 0; i < sizeof responses / sizeof *responses; i++) {
        if (strstr(response, responses[i].part) != NULL) {
            return responses[i].advice;
        }
    }
    return evidence->passes_without_value
               ? "Handle this value. No retry can succeed with it, and it blocks the partition."
               : "";
}

static const char *advice_on_stall(const struct wg_evidence *evidence) {
    switch (evidence->stall) {
    case WG_STALL_REQUEST_REJECTED:
    case WG_STALL_KEEPS_FAILING:
        return advice_on_error(evidence);
    case WG_STALL_THREAD_DIED:
        return "Handle this exception where it occurs: nothing restarts the work that it ended.";
    case WG_STALL_NO_TASK:
        return "Keep a task scheduled that flushes and acknowledges. A task runs only once, so "
               "it must schedule the next one on every path.";
    case WG_STALL_PARTIAL_ACK:
        return "After a flush, acknowledge the last record that was written or ignored. If records "
               "remain to be written, schedule another flush.";
    case WG_STALL_IGNORES_RECORDS:
        return "Acknowledge ignored records too, or exclude them with a record filter. Until then, "
               "the broker cannot compact its log.";
    default:
        return "";
    }
}

static const char *const advice_on_fate[WG_FATES] = {
    [WG_FATE_NOT_SENT] = "The exporter dropped this record itself. Check how it fills, splits and "
                         "clears its batch, and which conditions skip a record.",
    [WG_FATE_IGNORED_BY_SINK] =
        "Check the request's condition and the row's ID, and look for a later write that "
        "overwrites or deletes it. A stored position must not get ahead of the stored rows.",
    [WG_FATE_ACKNOWLEDGED_EARLY] = "Acknowledge a position only after the sink has confirmed every "
                                   "record up to it.",
    [WG_FATE_NOT_REPEATED] =
        "A failed write was not repeated. Keep the batch until the sink has confirmed it, and "
        "advance caches and stored positions only with it.",
    [WG_FATE_SKIPPED_AFTER_RESTART] =
        "Check what open takes as already stored. A stored position must be committed with its "
        "rows, or after them.",
    [WG_FATE_REPEATED] = "A write may have succeeded although it was not acknowledged. Make it "
                         "idempotent, or read and update the stored position in its transaction.",
    [WG_FATE_FORMER_LEADER] =
        "A former leader can still write its last batch. Let the sink reject older writes: compare "
        "the stored position in the same transaction or statement.",
    [WG_FATE_FILE_REPLACED] = "Never reuse the name of a file with acknowledged records, and do "
                              "not empty or remove it: append, or choose a new name.",
    [WG_FATE_NOT_SYNCED] = "Sync a file before you rename it or acknowledge its records, and sync "
                           "its folder after you create or rename it.",
    [WG_FATE_DEMOTED_PRIMARY] = "Reconnect after this error: close the connection, and those in "
                                "its pool. Only a new one reaches the new primary.",
    [WG_FATE_AFTER_GAP] = "Positions are not consecutive. Look for code that expects the next "
                          "record within some distance of the last one.",
    [WG_FATE_DELETED] = "Check which rows the clean-up selects, and the unit of its period.",
};

/* NULL if nothing follows from the operations. */
static const char *advice_on_way(const struct wg_evidence *evidence, bool is_loss) {
    enum wg_fate fate = evidence->fate;
    if (evidence->repeated_committed_write && !is_loss &&
        (fate == WG_FATE_REPEATED || fate == WG_FATE_UNKNOWN)) {
        return "A part of the batch was committed before the fault, and the retry wrote it again. "
               "Commit the whole batch in one transaction, or make that write idempotent.";
    }
    if (evidence->retry_lacks_records) {
        return "The retry lacked records. Check how it is built: the first attempt may have "
               "consumed a stream, or removed records from the batch.";
    }
    if (evidence->is_oversized && evidence->began_at_ns == 0 && fate != WG_FATE_REMOVED) {
        return "Look for a limit on the size of a record or a request, also in the client library. "
               "Acknowledge no record that was not stored.";
    }
    if (evidence->acknowledged_after_failure && evidence->error != NULL) {
        return "After the error, the exporter acknowledged without writing again. Keep a batch "
               "until the sink has confirmed it.";
    }
    if (evidence->acknowledged_after_failure) {
        return "After the error, the exporter acknowledged without writing again, and reported "
               "nothing. Check every result, also of each item in a bulk request or a pipeline.";
    }
    if (fate == WG_FATE_IGNORED_BY_SINK && evidence->began_at_ns != 0) {
        return "The second attempt did not do what the first would have. Check what the error "
               "path changes: a cache, a stored position, or where the record is sent.";
    }
    return advice_on_fate[fate];
}

/* --- declarations ----------------------------------------------------------------------------- */

static struct wg_phrase field_name(const struct wg_result_violation *violation) {
    return wg_phrase("%s", violation->field != NULL ? violation->field : "");
}

static struct wg_phrase field_pattern(const struct wg_result_violation *violation) {
    struct wg_phrase name = field_name(violation);
    for (char *at = name.text; (at = strpbrk(at, "[](){}*+?|^$\\'\"`")) != NULL;) {
        *at = '.'; /* which needs no escaping */
    }
    return name.text[0] != '\0' ? wg_phrase("^%s$", name.text) : name;
}

/* A row reads "table: a=1 | b=2". A match that began at the table would hide other cells too. */
static struct wg_phrase cell_pattern(const struct wg_result_violation *violation) {
    const char *column = violation->column;
    bool is_named = violation->table != NULL && column != NULL && !isdigit((unsigned char)*column);
    for (const char *at = column; is_named && *at != '\0'; at++) {
        is_named = isalnum((unsigned char)*at) || *at == '_';
    }
    return is_named ? wg_phrase("\\b%s=([^|]*[^ |])?", column) : (struct wg_phrase){""};
}

static const struct setting {
    const char *key, *option;
    struct wg_phrase (*value)(const struct wg_result_violation *violation); /* empty = unknown */
} content_ignore = {"contentIgnore", "--content-ignore", field_pattern},
  selects_by = {"selectsBy", "--selects-by", field_name},
  state_ignore = {"stateIgnore", "--state-ignore", cell_pattern};

static const struct design {
    enum sim_reason_code reason;
    const char *condition;
    const struct setting *setting;
} designs[] = {
    {REASON_WRONG_COPY, "If the exporter changes this field on purpose", &content_ignore},
    {REASON_ERASED_VALUE, "Keep the stored value if an event has none. If it is erased on purpose",
     &content_ignore},
    {REASON_INCOMPLETE, "If the exporter filters by this field on purpose", &selects_by},
    {REASON_SHARED_ROW, "Identify a row by its entity's key. If the row is shared on purpose",
     &selects_by},
    {REASON_PARTITION_ORDER,
     "Several partitions write this row, each at its own pace. If the column only names the last "
     "writer",
     &state_ignore},
    {REASON_BATCH_ENDS, "If the column only describes the batch", &state_ignore},
};

static struct wg_phrase declare(const struct design *design, const char *value,
                                enum wg_option_style style) {
    const struct setting *setting = design->setting;
    if (style == WG_AS_KEY) {
        return wg_phrase("%s, set `sink.%s: ['%s']`.", design->condition, setting->key, value);
    }
    if (style == WG_AS_OPTION) {
        return wg_phrase("%s, pass `%s '%s'`.", design->condition, setting->option, value);
    }
    struct wg_phrase literal = {""};
    for (const char *at = value; *at != '\0'; at++) {
        wg_phrase_add(&literal, "%s%c", *at == '\\' ? "\\" : "", *at);
    }
    return wg_phrase("%s, call `options(\"%s\", \"%s\")`.", design->condition, setting->option,
                     literal.text);
}

struct wg_phrase wg_declaration(const struct wg_result_violation *violation,
                                enum wg_option_style style) {
    for (size_t i = 0; i < sizeof designs / sizeof *designs; i++) {
        if (wg_has_reason(violation, designs[i].reason)) {
            struct wg_phrase value = designs[i].setting->value(violation);
            return value.text[0] != '\0' ? declare(&designs[i], value.text, style) : value;
        }
    }
    return (struct wg_phrase){""};
}

struct wg_phrase wg_finding_declaration(const struct wg_run_result *run,
                                        const struct wg_result_violation *violation,
                                        enum wg_option_style style) {
    enum wg_fate fate = wg_evidence_of(run, violation)->fate;
    bool loses_rows =
        fate == WG_FATE_LOST_IN_LARGE_BATCH || fate == WG_FATE_DELETED || fate == WG_FATE_SET_ASIDE;
    return loses_rows ? (struct wg_phrase){""} : wg_declaration(violation, style);
}

/* --- the whole -------------------------------------------------------------------------------- */

static bool has_counter(const struct wg_run_result *run, const char *prefix) {
    bool is_found = false;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        is_found |= run->counters[i].value > 0 &&
                    strncmp(run->counters[i].name, prefix, strlen(prefix)) == 0;
    }
    return is_found;
}

/* Whether the run shows the mistake that the checker's own advice is about. Built-in exporters have
 * no observer, so their checker says what they did. */
static bool is_observed(const struct wg_result_violation *violation,
                        const struct wg_evidence *evidence) {
    return wg_violates(violation, INVARIANT_SINK_DUPLICATES)
               ? evidence->fate == WG_FATE_REPEATED && violation->table == NULL
               : evidence->exporter == NULL && wg_violates(violation, INVARIANT_ACK_SOUNDNESS) &&
                     !wg_has_reason(violation, REASON_STORED_RECORD_DISAPPEARED);
}

const char *wg_finding_advice(const struct wg_run_result *run,
                              const struct wg_result_violation *violation) {
    const struct wg_evidence *evidence = wg_evidence_of(run, violation);
    bool is_loss = wg_is_loss(violation);
    if (evidence->released != NULL && strcmp(evidence->released, WG_RELEASED_BY_HOST) == 0) {
        return "Copy what you keep: a record, and whatever a host function returns, is valid only "
               "until the call returns.";
    }
    if ((evidence->is_native && evidence->place != NULL) || evidence->fate == WG_FATE_SET_ASIDE) {
        return "";
    }
    if (evidence->stall != WG_STALL_NONE && evidence->fate == WG_FATE_UNKNOWN) {
        return advice_on_stall(evidence);
    }
    if (wg_finding_declaration(run, violation, WG_AS_KEY).text[0] != '\0') {
        return "";
    }
    bool has_wrong_cell =
        wg_has_reason(violation, REASON_LINES_MISSING) && violation->column != NULL;
    bool lacks_rows = wg_has_trait(violation, TRAIT_MISSING_DATA) && !has_wrong_cell;
    bool may_lack_sync = evidence->uses_sqlite && (evidence->fate == WG_FATE_UNKNOWN ||
                                                   evidence->fate == WG_FATE_NOT_SYNCED);
    if (lacks_rows && may_lack_sync && has_counter(run, "file.powerLosses")) {
        return UNSAFE_SQLITE;
    }
    bool shares_ids =
        wg_has_reason(violation, REASON_LOSS_OVERWRITTEN) && evidence->began_at_ns == 0;
    bool has_own_advice = shares_ids || wg_has_trait(violation, TRAIT_OWN_ADVICE);
    if (!has_own_advice && advice_on_way(evidence, is_loss) != NULL) {
        return advice_on_way(evidence, is_loss);
    }
    return !wg_advice_is_guess(violation) || is_observed(violation, evidence) ? wg_advice(violation)
                                                                              : "";
}
