/* What a sink lacks although that need not be a defect: the start or end of the log, and whole
 * types of records. What nothing explains leaves the audit incomplete (audit_report.h). */
#include "reports/audit/audit_report.h"
#include "reports/result_json.h"
#include "reports/verdict/verdict.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#define TYPES_NAMED 4u
#define USUAL_LAG_MS (5 * 60 * 1000) /* a flush interval, and the time between two dumps */
#define LONGEST_MS (INT64_MAX / 1000000)
/* The events that Camunda's Elasticsearch exporter leaves out by default. */
#define USUALLY_FILTERED "CHECKPOINT,JOB_BATCH,MESSAGE_BATCH,PROCESS_EVENT,PROCESS_INSTANCE_BATCH"

static const struct {
    enum wg_copy_type type;
    const char *key, *plural;
} record_types[] = {{WG_COPY_EVENT, "EVENT", "events"},
                    {WG_COPY_COMMAND, "COMMAND", "commands"},
                    {WG_COPY_REJECTION, "COMMAND_REJECTION", "rejections"}};
enum { RECORD_TYPES = sizeof record_types / sizeof *record_types };

/* --- the start of the log --------------------------------------------------------------------- */

static uint64_t records_before(const struct wg_audit *audit) {
    uint64_t records = 0;
    for (size_t p = 1; p <= audit->highest_partition; p++) {
        records += audit->partitions[p].before;
    }
    return records;
}

struct wg_phrase wg_audit_start_phrase(const struct wg_audit *audit) {
    uint64_t records = records_before(audit);
    return records == 0 || audit->incomplete.text[0] != '\0'
               ? (struct wg_phrase){""}
               : wg_phrase("the sink lacks %s at the start of the log",
                           wg_counted(records, "record").text);
}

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

/* `list` is separated by commas, and may be NULL. */
static bool is_listed(const char *list, const char *name) {
    for (text_view rest = text_of(list != NULL ? list : ""); rest.len > 0;) {
        text_view item = text_cut(&rest, ',');
        if (item.len == strlen(name) && memcmp(item.ptr, name, item.len) == 0) {
            return true;
        }
    }
    return false;
}

/* "JOB,TIMER". Only events count: commands and rejections change no state, and few sinks keep
 * them. */
static struct wg_phrase unexplained_types(const struct wg_audit *audit) {
    struct wg_phrase names = {""};
    for (size_t i = 0; i < name_count(audit); i++) {
        const char *name = wg_audit_name(audit, (uint16_t)i);
        if (((lacking_of(audit, i) & audit->overdue[i]) >> WG_COPY_EVENT & 1) != 0 &&
            !is_listed(USUALLY_FILTERED, name) && !is_listed(audit->options.filtered, name)) {
            wg_phrase_add(&names, "%s%.60s", names.text[0] != '\0' ? "," : "", name);
        }
    }
    return names;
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

/* However short the log is, most of it must have been compared. */
static bool is_far_behind(const struct wg_audit *audit) {
    bool found = false;
    uint64_t records = 0;
    for (size_t p = 1; p <= audit->highest_partition; p++) {
        int64_t lag_ms = wg_audit_time_behind(&audit->partitions[p]);
        found |= audit->partitions[p].behind > 0 && (lag_ms < 0 || lag_ms > USUAL_LAG_MS);
        records += audit->partitions[p].behind;
    }
    return found || (audit->compared > 0 && records >= audit->compared);
}

/* A file that is being written, or whose writer crashed, has one malformed record. More are
 * harmless only if the log accounts for every position that the sink lacks. */
static bool has_damaged_file(const struct wg_audit *audit) {
    bool found = false, is_accounted = audit->compared > 0 && audit->findings[WG_GAPS].count == 0;
    for (uint32_t i = 0; i < audit->file_count; i++) {
        const struct wg_audit_file *file = &audit->files[i];
        found |= file->broken > 0 && (file->is_cut_short || file->is_segment);
        found |= file->broken > file->other_text + 1 && file->copies > 0 && !is_accounted;
    }
    return found;
}

/* Those that would explain what the sink lacks, each after a space. */
static struct wg_phrase missing_options(const struct wg_audit *audit) {
    struct wg_phrase options = {""}, types = unexplained_types(audit);
    if (records_before(audit) > 0 && !audit->options.trimmed) {
        options = wg_phrase(" --trimmed");
    }
    if (types.text[0] != '\0') {
        const char *stated = audit->options.filtered;
        wg_phrase_add(&options, " --filtered %s%s%s", stated != NULL ? stated : "",
                      stated != NULL ? "," : "", types.text);
    }
    return options;
}

static enum wg_doubt first_gap(const struct wg_audit *audit) {
    struct wg_audit_limits limits = wg_audit_limits(audit);
    for (uint32_t i = 0; i < limits.count; i++) {
        if (wg_doubt_is_gap(limits.doubts[i])) {
            return limits.doubts[i];
        }
    }
    bool has_log = audit->copies[WG_SHAPE_ZDB] + audit->copies[WG_SHAPE_JOURNAL] > 0;
    bool are_disjoint = has_log && wg_audit_sink_copies(audit) > 0 && audit->compared == 0;
    return has_damaged_file(audit)                  ? DOUBT_DAMAGED_DUMP
           : is_far_behind(audit)                   ? DOUBT_SINK_FAR_BEHIND
           : are_disjoint                           ? DOUBT_NO_COMMON_POSITIONS
           : missing_options(audit).text[0] != '\0' ? DOUBT_UNEXPLAINED_ABSENCE
                                                    : DOUBT_NONE;
}

struct wg_phrase wg_audit_remedy(const struct wg_audit *audit) {
    enum wg_doubt gap = first_gap(audit);
    const char *remedy = wg_doubt_row(gap)->remedy;
    struct wg_phrase text = wg_phrase("%s", remedy != NULL ? remedy : "");
    if (gap == DOUBT_UNEXPLAINED_ABSENCE) {
        wg_phrase_add(&text, ", or if that is intended, pass%s", missing_options(audit).text);
    }
    return text;
}

enum wg_overview_verdict wg_audit_result(const struct wg_audit *audit) {
    struct wg_audit_limits limits = wg_audit_limits(audit);
    enum wg_doubt gravest = wg_audit_defects(audit) > 0 ? DOUBT_FAILURE : first_gap(audit);
    struct wg_notices notices = {0};
    for (uint32_t i = 0; i < limits.count; i++) {
        wg_notices_add(&notices, (struct wg_notice){.doubt = limits.doubts[i],
                                                    .text = limits.all[i].text});
    }
    if (gravest != DOUBT_NONE) {
        wg_notices_add(&notices, (struct wg_notice){.doubt = gravest});
    }
    enum wg_overview_verdict verdict = wg_verdict_of(&notices, (struct wg_unmet){0});
    wg_notices_done(&notices);
    return verdict;
}
