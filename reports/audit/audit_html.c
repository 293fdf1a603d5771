/* An audit as a page like that of a run: verdict, figures, one axis, tables. */
#include "reports/audit/audit_report.h"
#include "reports/html/chart.h"

#include <time.h>

#define ROWS_SHOWN 50u
#define DEFECTS_IN_HEADING 2u
#define DAY_MS 86400000

static void put_head(const struct wg_audit *audit, FILE *out) {
    const struct wg_audit_finding *found = audit->findings;
    struct wg_phrase name = audit->file_count == 1 ? wg_phrase("%s", audit->files->path)
                                                   : wg_counted(audit->file_count, "file");
    uint32_t defects = wg_audit_defects(audit);
    wg_html_begin(out, wg_phrase("Audit of %s", name.text).text);
    wg_html(out, "<p class=\"meta\">Audit of %s</p>\n", name.text);
    if (defects > DEFECTS_IN_HEADING) {
        wg_html(out,
                "<h1><span class=\"bad\">Found:</span> %u kinds of defects.</h1>\n<p "
                "class=\"lead\">%s.</p>\n",
                defects, wg_audit_verdict(audit).text);
    } else {
        wg_html(out,
                defects > 0 ? "<h1><span class=\"bad\">Found:</span> %s.</h1>\n" : "<h1>%s.</h1>\n",
                wg_sentence(wg_audit_verdict(audit).text).text);
    }
    uint64_t documents = audit->copies[WG_SHAPE_BULK] + audit->copies[WG_SHAPE_HITS];
    uint64_t telling = documents - audit->hits_without_version + audit->copies[WG_SHAPE_LINES] +
                       audit->copies[WG_SHAPE_KAFKA];
    uint64_t twice = found[WG_STORED_TWICE].count + found[WG_SPLIT_BY_DATE].count +
                     found[WG_SPLIT_BY_VERSION].count;
    documents += audit->copies[WG_SHAPE_ROWS];
    bool is_incomplete = audit->incomplete.text[0] != '\0';
    bool sees_loss = !is_incomplete && (audit->compared > 0 ||
                                        (audit->options.unfiltered && telling + documents > 0));
    fputs("<dl class=\"figures\">\n", out);
    wg_html_figure(out, "Records", wg_count(audit->records).text,
                   wg_phrase("%s read, %s", wg_count(audit->positions.count).text,
                             wg_counted(audit->broken, "malformed line").text)
                       .text);
    uint64_t absent = found[WG_ABSENT_PARTITIONS].count;
    wg_html_figure(out, "Missing",
                   sees_loss ? wg_count(found[WG_MISSING].count + absent).text : "unknown",
                   absent > 0      ? "including those of absent partitions"
                   : sees_loss     ? "between the sink's first and last record"
                   : is_incomplete ? "a search was incomplete"
                                   : "requires both the log and the sink");
    wg_html_figure(
        out, "Delivered again",
        telling > 0 ? wg_count(found[WG_DELIVERED_AGAIN].count).text : "unknown",
        telling > 0
            ? wg_phrase("in %s", wg_counted(found[WG_DELIVERED_AGAIN].stretches, "burst").text).text
            : "not visible in these files");
    wg_html_figure(out, "Stored twice", documents > 0 ? wg_count(twice).text : "unknown",
                   documents > 0 ? "in one index or in two" : "there are no documents");
    fputs("</dl>\n", out);
}

static struct wg_phrase utc(int64_t ms, bool with_date) {
    time_t seconds = ms / 1000;
    struct tm t;
    gmtime_r(&seconds, &t);
    return with_date ? wg_phrase("%d-%02d-%02d %02d:%02d", t.tm_year + 1900, t.tm_mon + 1,
                                 t.tm_mday, t.tm_hour, t.tm_min)
                     : wg_phrase("%02d:%02d:%02d", t.tm_hour, t.tm_min, t.tm_sec);
}

static void put_bins(const uint64_t *bins, const char *label, const char *style, FILE *out) {
    struct wg_scale scale = {0, 0, WG_CHART_HEIGHT};
    uint64_t most = 0;
    for (uint32_t i = 0; i < WG_AUDIT_BINS; i++) {
        most = bins[i] > most ? bins[i] : most;
    }
    scale.high = (double)most;
    struct wg_phrase tallest = wg_phrase("tallest: %s", wg_count(most).text);
    wg_chart_row(out, label, tallest.text, scale.height + 16, tallest.text);
    for (uint32_t i = 0; i < WG_AUDIT_BINS; i++) {
        double y = wg_scale_y(scale, (double)bins[i]) - 2, x = 100.0 * i / WG_AUDIT_BINS;
        if (bins[i] > 0) {
            wg_chart_bar(out, style, x, x + 85.0 / WG_AUDIT_BINS, y, scale.height - y,
                         wg_count(bins[i]).text);
        }
    }
    wg_chart_base(out, scale.height + 1);
    wg_chart_row_end(out);
}

static void put_chart(const struct wg_audit *audit, FILE *out) {
    bool by_time = wg_audit_is_by_time(audit);
    const struct wg_range *axis = by_time ? &audit->timestamps : &audit->positions;
    uint64_t quarter =
        ((uint64_t)(axis->high - axis->low) / WG_AUDIT_BINS + 1) * (WG_AUDIT_BINS / 4);
    if (by_time) {
        wg_html(out, "<h2>The records were written within %s, from %s UTC</h2>\n",
                (quarter > DAY_MS ? wg_counted(4 * quarter / DAY_MS + 1, "day")
                                  : wg_span((axis->high - axis->low) * 1000000))
                    .text,
                utc(axis->low, true).text);
    } else {
        wg_html(out, "<h2>The records have positions %s</h2>\n",
                wg_audit_range_phrase(axis->low, axis->high).text);
    }
    fputs("<div class=\"chart\">\n", out);
    wg_chart_axis(out, by_time ? "UTC" : "position");
    for (uint32_t i = 0; i <= 4; i++) {
        uint64_t at = (uint64_t)axis->low + i * quarter;
        wg_chart_tick(out, 25 * i, i % 4 == 0,
                      (by_time ? utc((int64_t)at, 4 * quarter > DAY_MS) : wg_count(at)).text);
    }
    wg_chart_row_end(out);
    put_bins(audit->bins, "All records", "idle", out);
    for (uint32_t kind = 0; kind < WG_AUDIT_KINDS; kind++) {
        const struct wg_audit_words *words = wg_audit_words(kind);
        if (audit->findings[kind].count > 0) {
            put_bins(audit->findings[kind].bins,
                     wg_phrase("%ss %s", wg_sentence(words->noun).text, words->label).text,
                     kind < WG_DEFECTS ? "bad" : "e0", out);
        }
    }
    fputs("</div>\n", out);
}

static uint64_t beyond(uint64_t all, uint64_t shown) {
    return all > shown ? all - shown : 0;
}

static void put_finding(const struct wg_audit *audit, uint32_t kind, FILE *out) {
    const struct wg_audit_finding *finding = &audit->findings[kind];
    wg_html(out, "<h2>%s</h2>\n<p class=\"soft\">%s</p>\n", wg_audit_count_phrase(audit, kind).text,
            wg_audit_words(kind)->meaning);
    struct wg_html_table table = wg_html_table(out, "Positions|>Partition|>Count");
    for (uint32_t i = 0; i < finding->stretches && i < WG_AUDIT_EXAMPLES; i++) {
        const struct wg_stretch *stretch = &finding->examples[i];
        struct wg_phrase cells[] = {wg_audit_range_phrase(stretch->from, stretch->to),
                                    wg_phrase("%u", stretch->partition), wg_count(stretch->count)};
        struct wg_phrase note =
            wg_phrase("%s%s%s", stretch->detail.text, stretch->detail.text[0] == '\0' ? "" : " · ",
                      wg_audit_place_phrase(audit, stretch->place).text);
        wg_html_row(&table, cells, note.text);
    }
    wg_html_table_end(&table, beyond(finding->stretches, WG_AUDIT_EXAMPLES));
}

static struct wg_phrase range_cell(const struct wg_range *range) {
    return range->count == 0 ? wg_phrase("none") : wg_audit_range_phrase(range->low, range->high);
}

static void put_inputs(const struct wg_audit *audit, FILE *out) {
    fputs("<h2>Input files</h2>\n", out);
    struct wg_html_table table = wg_html_table(out, "Format and file|>Read|>Malformed lines");
    for (uint32_t i = 0; i < audit->file_count && i < ROWS_SHOWN; i++) {
        const struct wg_audit_file *file = &audit->files[i];
        struct wg_phrase cells[] = {wg_sentence(wg_audit_shapes_phrase(file).text),
                                    wg_count(file->copies), wg_count(file->broken)};
        wg_html_row(&table, cells, file->path);
    }
    wg_html_table_end(&table, beyond(audit->file_count, ROWS_SHOWN));
    table = wg_html_table(out, "Partition|Positions in the sink|In the log|>Records");
    uint32_t rows = 0;
    for (uint32_t p = 1; p <= audit->highest_partition; p++) {
        const struct wg_audit_partition *own = &audit->partitions[p];
        if (own->records > 0 && rows++ < ROWS_SHOWN) {
            struct wg_phrase cells[] = {wg_phrase("%u", p), range_cell(&own->sink),
                                        range_cell(&own->log), wg_count(own->records)};
            wg_html_row(&table, cells, NULL);
        }
    }
    wg_html_table_end(&table, beyond(rows, ROWS_SHOWN));
}

static void put_broken(const struct wg_audit *audit, FILE *out) {
    struct wg_html_table table = wg_html_table(out, "Malformed lines");
    for (uint32_t i = 0; i < audit->broken && i < WG_AUDIT_EXAMPLES; i++) {
        struct wg_phrase why = wg_sentence(audit->first_broken[i].why);
        wg_html_row(&table, &why, wg_audit_place_phrase(audit, audit->first_broken[i].place).text);
    }
    wg_html_table_end(&table, beyond(audit->broken, WG_AUDIT_EXAMPLES));
}

static void put_unread(const struct wg_audit *audit, FILE *out) {
    struct wg_html_table table = wg_html_table(out, "Not read completely");
    for (uint32_t i = 0; i < audit->unread_count && i < ROWS_SHOWN; i++) {
        const struct wg_audit_unread *unread = &audit->unread[i];
        struct wg_phrase why =
            wg_phrase("%s: %s", unread->is_partial ? "Read in part" : "Skipped", unread->why);
        wg_html_row(&table, &why, unread->path);
    }
    wg_html_table_end(&table, beyond(audit->unread_count, ROWS_SHOWN));
}

void wg_audit_html(const struct wg_audit *audit, const char *version, FILE *out) {
    struct wg_audit_limits limits = wg_audit_limits(audit);
    put_head(audit, out);
    put_chart(audit, out);
    for (uint32_t i = 0; i < limits.count; i++) {
        fputs(i == 0 ? "<h2>Limits of this audit</h2>\n<ul class=\"seeds\">\n" : "", out);
        wg_html(out, "<li>%s</li>\n", limits.all[i].text);
    }
    fputs(limits.count > 0 ? "</ul>\n" : "", out);
    for (uint32_t kind = 0; kind < WG_AUDIT_KINDS; kind++) {
        if (audit->findings[kind].count > 0) {
            put_finding(audit, kind, out);
        }
    }
    put_inputs(audit, out);
    if (audit->unread_count > 0) {
        put_unread(audit, out);
    }
    if (audit->broken > 0) {
        put_broken(audit, out);
    }
    wg_html_end(
        out,
        wg_phrase("Waggle %s · a record is identified by its partition and position",
                  version).text);
}
