/* The words of an audit, and its text for the terminal. */
#include "reports/audit/audit_report.h"
#include "reports/text.h"
#include "reports/verdict/doubts.h"

#include <inttypes.h>

#define FILES_SHOWN 20u
#define HARMLESS_SHOWN 3u
#define PARTITIONS_NAMED 8u

static const struct wg_audit_words words[WG_AUDIT_KINDS] = {
    [WG_MISSING] =
        {"missing", "record", "missing from the sink",
         "The exporter accepts records of this type, and the sink has records before and after "
         "them."},
    [WG_ABSENT_PARTITIONS] = {"absent_partitions", "record", "of absent partitions",
                              "The exporter accepts records of this type, but the sink has no "
                              "record of their partition."},
    [WG_LOG_HOLES] =
        {"log_holes", "position", "missing from the log",
         "Log positions are consecutive, so part of the log is corrupted or was not provided."},
    [WG_KEYS_REUSED] = {"keys_reused", "key", "assigned twice",
                        "Two events create different entities with the same key."},
    [WG_POSITIONS_REUSED] = {"positions_reused", "position", "used by different records",
                             "The log restarted from an earlier position, as after a restore, or "
                             "the files come from different clusters."},
    [WG_SEQUENCES_REUSED] = {"sequences_reused", "sequence", "assigned twice",
                             "Importers that page by sequence may skip one of the two records."},
    [WG_STORED_TWICE] =
        {"stored_twice", "record", "stored twice",
         "A repeated write did not overwrite the first copy because its ID, routing or index "
         "differs."},
    [WG_SPLIT_BY_DATE] =
        {"split_by_date", "record", "stored in indices of two dates",
         "A repeated write went to the index of another day, so searches find the record twice."},
    [WG_SPLIT_BY_VERSION] = {"split_by_version", "record", "stored in indices of two versions",
                             "A repeated write after an upgrade went to the new version's index, "
                             "so searches find the record twice."},
    [WG_OUT_OF_ORDER] =
        {"out_of_order", "record", "out of order",
         "They first arrived after a record with a higher position in their partition."},
    [WG_DELIVERED_AGAIN] =
        {"delivered_again", "record", "delivered again",
         "Exporting is at least once: this is normal after a failover, a restart or a retry."},
    [WG_SEQUENCES_CHANGED] = {"sequences_changed", "record", "repeated with another sequence",
                              "Importers that page by sequence may read them twice."},
    [WG_SEQUENCES_SKIPPED] = {"sequences_skipped", "sequence", "left out",
                              "These files lack records with these sequence numbers, unless the "
                              "exporter skipped numbers when it retried."},
    [WG_GAPS] = {"gaps", "position", "in gaps", "Filtered or lost: add the log to find out which."},
    [WG_READ_TWICE] = {
        "read_twice", "record", "dumped twice",
        "The same document, offset or log entry: the dumps overlap. These are not duplicates."},
    [WG_NOT_RETURNED] = {"not_returned", "record", "not returned by an incomplete search",
                         "They may be in the sink. Repeat the search, with all of its pages."},
    [WG_ORDERED_BY_TYPE] = {
        "ordered_by_type", "record", "behind later records of other value types",
        "They are in order within their value type, as with one Kafka topic for each type. If the "
        "lines are a single stream, this is a defect: check them with --order arrival."}};

const struct wg_audit_words *wg_audit_words(uint32_t kind) {
    return &words[kind];
}

static bool is_absent(const struct wg_audit *audit, uint32_t p) {
    return audit->partitions[p].absent;
}

static bool is_unaccounted_for(const struct wg_audit *audit, uint32_t p) {
    return audit->partitions[p].sink.count == 0 && !is_absent(audit, p);
}

/* "partition 2", "partitions 2, 3, ..."; empty if none is meant. Partitions are numbered from 1
 * without gaps, so all up to the highest in the files exist. */
static struct wg_phrase partitions_phrase(const struct wg_audit *audit,
                                          bool (*is_meant)(const struct wg_audit *, uint32_t)) {
    struct wg_phrase list = {""};
    uint32_t count = 0;
    for (uint32_t p = 1; p <= audit->highest_partition && count <= PARTITIONS_NAMED; p++) {
        if (is_meant(audit, p)) {
            wg_phrase_add(&list, "%s%s", count == 0 ? "" : ", ",
                          count == PARTITIONS_NAMED ? "..." : wg_phrase("%u", p).text);
            count++;
        }
    }
    return count == 0 ? list : wg_phrase("partition%s %s", count == 1 ? "" : "s", list.text);
}

struct wg_phrase wg_audit_count_phrase(const struct wg_audit *audit, uint32_t kind) {
    struct wg_phrase count = wg_counted(audit->findings[kind].count, words[kind].noun);
    if (kind == WG_ABSENT_PARTITIONS) {
        return wg_phrase("%s absent from the sink (%s)", partitions_phrase(audit, is_absent).text,
                         count.text);
    }
    return wg_phrase("%s %s", count.text, words[kind].label);
}

/* "no record in dump.json"; empty if every file has records. */
static struct wg_phrase empty_files_phrase(const struct wg_audit *audit) {
    struct wg_phrase text = {""};
    uint32_t count = 0;
    for (uint32_t i = 0; i < audit->file_count; i++) {
        if (audit->files[i].empty && count++ == 0) {
            text = wg_phrase("no record in %.200s", audit->files[i].path);
        }
    }
    if (count > 1) {
        wg_phrase_add(&text, " or in %s", wg_counted(count - 1, "other file").text);
    }
    return text;
}

uint32_t wg_audit_defects(const struct wg_audit *audit) {
    uint32_t count = empty_files_phrase(audit).text[0] != '\0';
    for (uint32_t kind = 0; kind < WG_DEFECTS; kind++) {
        count += audit->findings[kind].count > 0;
    }
    return count;
}

struct wg_phrase wg_audit_unread_suffix(const struct wg_audit *audit) {
    struct wg_phrase text = {""};
    uint32_t partial = 0;
    for (uint32_t i = 0; i < audit->unread_count; i++) {
        partial += audit->unread[i].is_partial;
    }
    uint32_t skipped = audit->unread_count - partial;
    if (skipped > 0) {
        wg_phrase_add(&text, "; %s skipped", wg_counted(skipped, "file").text);
    }
    if (partial > 0) {
        wg_phrase_add(&text, "%s %s read only in part", skipped > 0 ? " and" : ";",
                      wg_counted(partial, "file").text);
    }
    return text;
}

static void add_limits_of_pass(const struct wg_audit *audit, struct wg_phrase *text) {
    struct wg_audit_limits limits = wg_audit_limits(audit);
    for (uint32_t i = 0; i < limits.count; i++) {
        const char *brief = wg_doubt_row(limits.doubts[i])->brief;
        if (brief != NULL && strstr(text->text, brief) == NULL) {
            wg_phrase_add(text, "; %s", brief);
        }
    }
}

struct wg_phrase wg_audit_verdict(const struct wg_audit *audit) {
    struct wg_phrase text = empty_files_phrase(audit);
    uint32_t defects = wg_audit_defects(audit);
    for (uint32_t kind = 0, told = text.text[0] != '\0'; kind < WG_DEFECTS; kind++) {
        if (audit->findings[kind].count > 0) {
            wg_phrase_add(&text, "%s%s", wg_joint(told++, defects),
                          wg_audit_count_phrase(audit, kind).text);
        }
    }
    bool is_incomplete = wg_audit_result(audit) == WG_OVERVIEW_INCOMPLETE;
    if (defects == 0) {
        text = wg_phrase("%s", is_incomplete ? "the audit is incomplete" : "no defect found");
    }
    const struct wg_phrase shortfalls[] = {
        wg_audit_start_phrase(audit), wg_audit_lag_phrase(audit), wg_audit_lacking_phrase(audit)};
    for (size_t i = 0; i < sizeof shortfalls / sizeof *shortfalls; i++) {
        if (shortfalls[i].text[0] != '\0') {
            wg_phrase_add(&text, "; %s", shortfalls[i].text);
        }
    }
    wg_phrase_add(&text, "%s", wg_audit_unread_suffix(audit).text);
    if (audit->incomplete.text[0] != '\0') {
        wg_phrase_add(&text, "; losses are unknown because a search was incomplete");
    }
    if (defects == 0 && !is_incomplete) {
        add_limits_of_pass(audit, &text);
    }
    if (is_incomplete) {
        wg_phrase_add(&text, "; to complete it, %s", wg_audit_remedy(audit).text);
    }
    return text;
}

struct wg_phrase wg_audit_shapes_phrase(const struct wg_audit_file *file) {
    static const char *const names[WG_SHAPES] = {
        "plain records", "Kafka messages", "bulk bodies", "Elasticsearch hits",
        "table rows",    "printed log",    "journal"};
    struct wg_phrase text = {""};
    for (uint32_t shape = 0; shape < WG_SHAPES; shape++) {
        if ((file->shapes >> shape & 1) != 0) {
            wg_phrase_add(&text, "%s%s", text.text[0] == '\0' ? "" : ", ", names[shape]);
        }
    }
    return file->shapes == 0 ? wg_phrase("unknown format") : text;
}

struct wg_phrase wg_audit_place_phrase(const struct wg_audit *audit, struct wg_place place) {
    return wg_phrase("%.400s:%" PRIu64, audit->files[place.file].path, (uint64_t)place.line);
}

struct wg_phrase wg_audit_range_phrase(int64_t from, int64_t to) {
    return from == to ? wg_phrase("%" PRId64, from)
                      : wg_phrase("%" PRId64 " to %" PRId64, from, to);
}

static void limit_if(struct wg_audit_limits *limits, enum wg_doubt doubt, bool holds,
                     struct wg_phrase text) {
    if (holds) {
        limits->doubts[limits->count] = doubt;
        limits->all[limits->count++] = text;
    }
}

/* What the tools that wrote the dumps have lost. */
static void add_limits_of_tools(const struct wg_audit *audit, struct wg_audit_limits *limits) {
    const char *rounded = NULL;
    for (uint32_t i = audit->file_count; i-- > 0;) {
        rounded = wg_rounding_is_seen(&audit->files[i].rounding) ? audit->files[i].path : rounded;
    }
    limit_if(limits, DOUBT_UNKNOWN_ORDER, audit->copies[WG_SHAPE_ROWS] > 0,
             wg_phrase("The order in which table rows arrived, and whether one was overwritten."));
    limit_if(limits, DOUBT_INCOMPLETE_SEARCH, audit->incomplete.text[0] != '\0',
             wg_phrase("Whether records were lost: %s.", audit->incomplete.text));
    limit_if(limits, DOUBT_UNKNOWN_KEYS, rounded != NULL,
             wg_phrase("Whether keys and sequences above 2^53 are unique: in %.200s they are "
                       "rounded, as by jq 1.6, JavaScript or Kibana. Only reuse that rounding "
                       "cannot explain is reported.",
                       rounded != NULL ? rounded : ""));
}

struct wg_audit_limits wg_audit_limits(const struct wg_audit *audit) {
    struct wg_audit_limits limits = {.count = 0};
    uint64_t log = audit->copies[WG_SHAPE_ZDB] + audit->copies[WG_SHAPE_JOURNAL];
    struct wg_phrase unseen = partitions_phrase(audit, is_unaccounted_for);
    uint64_t sink = wg_audit_sink_copies(audit), hits = audit->copies[WG_SHAPE_HITS];
    limit_if(&limits, DOUBT_ONLY_LOG, sink == 0,
             wg_phrase("Which records were exported: only the log was provided. Add a dump of the "
                       "sink."));
    limit_if(
        &limits, DOUBT_ONLY_SINK, log == 0,
        wg_phrase(
            "Whether records were lost %sbefore the first or after the last one: this requires the "
            "log. Add its journal, or the output of zdb log print.",
            audit->findings[WG_GAPS].count > 0 ? "in the gaps, " : ""));
    limit_if(&limits, DOUBT_OUTSIDE_SINK, sink > 0 && audit->outside > 0,
             wg_phrase("What happened to %s of the log before the sink's first record or after its "
                       "last: they may be deleted, not yet exported, or lost.",
                       wg_counted(audit->outside, "record").text));
    limit_if(&limits, DOUBT_FILTERED_TYPES, audit->filtered > 0,
             wg_phrase("Whether %s of the log should be in the sink: it has none of their record "
                       "and value type, so they count as filtered.",
                       wg_counted(audit->filtered, "record").text));
    limit_if(&limits, DOUBT_UNKNOWN_ORDER, hits > 0,
             wg_phrase("The order in which search hits arrived: an index does not preserve it."));
    limit_if(
        &limits, DOUBT_UNKNOWN_VERSIONS, audit->hits_without_version > 0,
        wg_phrase(
            "Whether %s were delivered again: a repeated write overwrites the document. Search "
            "with \"version\": true.",
            audit->hits_without_version == hits ? "the hits" : "hits without _version"));
    add_limits_of_tools(audit, &limits);
    limit_if(&limits, DOUBT_UNKNOWN_KEYS, audit->has_untyped && log == 0,
             wg_phrase("Whether keys are unique in records that lack their valueType or "
                       "recordType. Add these fields, with key and intent."));
    limit_if(&limits, DOUBT_UNORDERED_LINES,
             audit->findings[WG_OUT_OF_ORDER].count > 0 && audit->copies[WG_SHAPE_LINES] > 0,
             wg_phrase("Whether the lines are in order of arrival: they are not if they come from "
                       "a search or a database. Then use --order none."));
    limit_if(&limits, DOUBT_MALFORMED_LINES, audit->broken > 0,
             wg_phrase("What the malformed lines contained: their records count as absent."));
    limit_if(
        &limits, DOUBT_UNSEEN_PARTITION, sink > 0 && unseen.text[0] != '\0',
        wg_phrase("Whether the sink should have records of %s: it has none.", unseen.text));
    return limits;
}

/* --- the terminal ----------------------------------------------------------------------------- */

static void put_line(struct wg_phrase line, FILE *out) {
    wg_print_safe(line.text, out);
    fputc('\n', out);
}

static void put_rest(uint64_t all, uint64_t shown, FILE *out) {
    if (all > shown) {
        fprintf(out, "  and %s more\n", wg_count(all - shown).text);
    }
}

static void put_finding(const struct wg_audit *audit, uint32_t kind, FILE *out) {
    const struct wg_audit_finding *finding = &audit->findings[kind];
    uint32_t shown = kind < WG_DEFECTS ? WG_AUDIT_EXAMPLES : HARMLESS_SHOWN;
    fprintf(out, "\n%s%s. %s\n", kind < WG_DEFECTS ? "DEFECT " : "",
            wg_audit_count_phrase(audit, kind).text, words[kind].meaning);
    for (uint32_t i = 0; i < finding->stretches && i < shown; i++) {
        const struct wg_stretch *stretch = &finding->examples[i];
        put_line(wg_phrase("  %s: partition %u, position%s %s%s%s",
                           wg_audit_place_phrase(audit, stretch->place).text, stretch->partition,
                           stretch->from == stretch->to ? "" : "s",
                           wg_audit_range_phrase(stretch->from, stretch->to).text,
                           stretch->detail.text[0] == '\0' ? "" : ": ", stretch->detail.text),
                 out);
    }
    put_rest(finding->stretches, shown, out);
}

static void put_unread(const struct wg_audit *audit, FILE *out) {
    for (uint32_t i = 0; i < audit->unread_count && i < WG_AUDIT_EXAMPLES; i++) {
        const struct wg_audit_unread *unread = &audit->unread[i];
        fputs(i == 0 ? "\nNot read completely:\n" : "", out);
        put_line(wg_phrase("  %.360s: %s: %s", unread->path,
                           unread->is_partial ? "read in part" : "skipped", unread->why),
                 out);
    }
    put_rest(audit->unread_count, WG_AUDIT_EXAMPLES, out);
}

void wg_audit_text(const struct wg_audit *audit, FILE *out) {
    for (uint32_t i = 0; i < audit->file_count && i < FILES_SHOWN; i++) {
        const struct wg_audit_file *file = &audit->files[i];
        put_line(wg_phrase("%s: %s, %s read", file->path, wg_audit_shapes_phrase(file).text,
                           wg_count(file->copies).text),
                 out);
    }
    put_rest(audit->file_count, FILES_SHOWN, out);
    struct wg_phrase empty = empty_files_phrase(audit);
    if (empty.text[0] != '\0') {
        fputc('\n', out);
        put_line(wg_phrase("DEFECT %s. The sink is empty, or its dump failed.", empty.text), out);
    }
    for (uint32_t kind = 0; kind < WG_AUDIT_KINDS; kind++) {
        if (audit->findings[kind].count > 0) {
            put_finding(audit, kind, out);
        }
    }
    if (audit->broken > 0) {
        fprintf(out, "\n%s:\n", wg_counted(audit->broken, "malformed line").text);
    }
    for (uint32_t i = 0; i < audit->broken && i < WG_AUDIT_EXAMPLES; i++) {
        put_line(wg_phrase("  %s: %s",
                           wg_audit_place_phrase(audit, audit->first_broken[i].place).text,
                           audit->first_broken[i].why),
                 out);
    }
    put_rest(audit->broken, WG_AUDIT_EXAMPLES, out);
    put_unread(audit, out);
    struct wg_audit_limits limits = wg_audit_limits(audit);
    for (uint32_t i = 0; i < limits.count; i++) {
        fprintf(out, "%s  %s\n", i == 0 ? "\nThis audit cannot determine:\n"
                                        : "", limits.all[i].text);
    }
    fprintf(out, "\n%s", wg_counted(audit->records, "record").text);
    if (audit->compared > 0) {
        fprintf(out, ", %s compared between log and sink", wg_count(audit->compared).text);
    }
    put_line(wg_phrase(": %s", wg_audit_verdict(audit).text), out);
}
