/* What a sink lacks although that need not be a defect: the end of the log, and whole types of
 * records. Too large a shortfall leaves the audit incomplete (audit_report.h). */
#include "reports/audit/audit_report.h"
#include "reports/result_json.h"

#include <inttypes.h>
#include <jansson.h>

#define TYPES_NAMED 4u
#define USUAL_LAG_MS (5 * 60 * 1000) /* a flush interval, and the time between two dumps */
#define LONGEST_MS (INT64_MAX / 1000000)

static const struct {
    enum wg_copy_type type;
    const char *key, *plural;
} record_types[] = {{WG_COPY_EVENT, "EVENT", "events"},
                    {WG_COPY_COMMAND, "COMMAND", "commands"},
                    {WG_COPY_REJECTION, "COMMAND_REJECTION", "rejections"}};
enum { RECORD_TYPES = sizeof record_types / sizeof *record_types };

/* --- the end of the log ----------------------------------------------------------------------- */

int64_t wg_audit_time_behind(const struct wg_audit_partition *partition) {
    int64_t from = partition->sink_end_ms, to = partition->log_end_ms;
    return from >= 0 && to >= from && to - from < LONGEST_MS ? to - from : -1;
}

struct wg_phrase wg_audit_lag_phrase(const struct wg_audit *audit) {
    const struct wg_audit_partition *last = NULL;
    uint64_t records = 0;
    uint32_t count = 0;
    int64_t longest = 0;
    for (size_t p = 1; p <= audit->highest_partition; p++) {
        const struct wg_audit_partition *own = &audit->partitions[p];
        if (own->behind > 0) {
            last = own;
            count++;
            records += own->behind;
            longest = wg_audit_time_behind(own) > longest ? wg_audit_time_behind(own) : longest;
        }
    }
    if (last == NULL || audit->incomplete.text[0] != '\0') {
        return (struct wg_phrase){""};
    }
    struct wg_phrase lag = wg_counted(records, "record");
    if (longest > 0) {
        wg_phrase_add(&lag, " and %s%s", count > 1 ? "up to " : "",
                      wg_span(longest * 1000000).text);
    }
    if (count > 1) {
        return wg_phrase("in %u partitions, the sink is %s behind the log", count, lag.text);
    }
    struct wg_phrase place = {""};
    if (audit->highest_partition > 1) {
        place = wg_phrase(" of partition %u", (unsigned)(last - audit->partitions));
    }
    return wg_phrase("the sink ends at position %" PRId64 "%s, which is %s behind the log",
                     last->sink.high, place.text, lag.text);
}

/* --- types ------------------------------------------------------------------------------------ */

static size_t name_count(const struct wg_audit *audit) { return json_array_size(audit->names); }

/* As bits. Only a complete dump of a sink shows them. */
static unsigned lacking_of(const struct wg_audit *audit, size_t value_type) {
    bool is_known = wg_audit_sink_copies(audit) > 0 && audit->incomplete.text[0] == '\0';
    return is_known && value_type > 0 ? audit->lacking[value_type] : 0;
}

struct list {
    struct wg_phrase named[TYPES_NAMED];
    uint32_t count;
};

static void add_item(struct list *list, const char *kind, const char *plural) {
    if (list->count < TYPES_NAMED) {
        list->named[list->count] = wg_phrase("%.40s%s%s", kind, kind[0] != '\0' ? " " : "", plural);
    }
    list->count++;
}

/* A type of record that the sink has for no value type is named once. */
static void add_record_type(struct list *list, const struct wg_audit *audit, size_t index) {
    unsigned bit = 1u << record_types[index].type, exported = 0, lacking = 0;
    for (size_t i = 0; i < name_count(audit); i++) {
        exported |= audit->exported[i] & bit;
        lacking |= lacking_of(audit, i) & bit;
    }
    if (exported == 0 && lacking != 0) {
        add_item(list, list->count > 0 ? "all" : "", record_types[index].plural);
    }
    for (size_t i = 0; exported != 0 && i < name_count(audit); i++) {
        if ((lacking_of(audit, i) & bit) != 0) {
            add_item(list, wg_audit_name(audit, (uint16_t)i), record_types[index].plural);
        }
    }
}

struct wg_phrase wg_audit_lacking_phrase(const struct wg_audit *audit) {
    struct list list = {.count = 0};
    struct wg_phrase text = {""};
    for (size_t i = 0; i < RECORD_TYPES; i++) {
        add_record_type(&list, audit, i);
    }
    for (uint32_t i = 0; i < list.count && i < TYPES_NAMED; i++) {
        wg_phrase_add(&text, "%s%s", i == 0 ? "the sink lacks all " : wg_joint(i, list.count),
                      list.named[i].text);
    }
    if (list.count > TYPES_NAMED) {
        wg_phrase_add(&text, " and %s", wg_counted(list.count - TYPES_NAMED, "more type").text);
    }
    return text;
}

json_t *wg_audit_lacking_json(const struct wg_audit *audit) {
    json_t *types = json_array();
    for (size_t i = 0; i < name_count(audit); i++) {
        for (size_t k = 0; k < RECORD_TYPES; k++) {
            if ((lacking_of(audit, i) >> record_types[k].type & 1) != 0) {
                json_array_append_new(types,
                                      json_pack("{s:o, s:s}", "value_type",
                                                wg_json_text(wg_audit_name(audit, (uint16_t)i)),
                                                "record_type", record_types[k].key));
            }
        }
    }
    return types;
}

/* --- the result ------------------------------------------------------------------------------- */

static bool is_far_behind(const struct wg_audit *audit) {
    bool found = false;
    for (size_t p = 1; p <= audit->highest_partition; p++) {
        int64_t lag_ms = wg_audit_time_behind(&audit->partitions[p]);
        found |= audit->partitions[p].behind > 0 && (lag_ms < 0 || lag_ms > USUAL_LAG_MS);
    }
    return found;
}

/* Malformed lines are no such damage: a crash of the exporter can leave one. */
static bool has_damaged_file(const struct wg_audit *audit) {
    bool found = false;
    for (uint32_t i = 0; i < audit->file_count; i++) {
        const struct wg_audit_file *file = &audit->files[i];
        found |= file->broken > 0 && (file->is_cut_short || file->is_segment);
    }
    return found;
}

const char *wg_audit_remedy(const struct wg_audit *audit) {
    bool has_log = audit->copies[WG_SHAPE_ZDB] + audit->copies[WG_SHAPE_JOURNAL] > 0;
    if (audit->incomplete.text[0] != '\0') {
        return "repeat the search, with all of its pages";
    }
    if (has_damaged_file(audit)) {
        return "copy the damaged file again, or leave it out";
    }
    if (is_far_behind(audit)) {
        return "dump the sink after copying the log, and check that the exporter is running";
    }
    return has_log && wg_audit_sink_copies(audit) > 0 && audit->compared == 0
               ? "pass a log and a sink that cover the same positions"
               : NULL;
}

enum wg_overview_verdict wg_audit_result(const struct wg_audit *audit) {
    return wg_audit_defects(audit) > 0      ? WG_OVERVIEW_FAILED
           : wg_audit_remedy(audit) != NULL ? WG_OVERVIEW_INCOMPLETE
                                            : WG_OVERVIEW_PASSED;
}
