/* See clean_ups.h. A reference run gets the beginning of the log, and then a few more records at
 * each of several ages, because a clean-up may be part of a flush. */
#include "sim/storage_checks/clean_ups.h"

#include "sim/base/calendar.h"
#include "sim/sinks/model/protobuf.h"

#include <sys/param.h>

enum { MOST_RECORDS = 240, MARGIN_MS = 5000, VALUE_WIDTH = 30, MOST_WORDS = 3 };

static const int64_t ages_ms[] = {0,          SIM_MINUTE_MS,  5 * SIM_MINUTE_MS, SIM_HOUR_MS,
                                  SIM_DAY_MS, 7 * SIM_DAY_MS, 30 * SIM_DAY_MS,   400 * SIM_DAY_MS};
enum { AGES = sizeof ages_ms / sizeof *ages_ms };

struct ladder {
    const struct sim_subject *subject;
    struct sim_rowset states[AGES];
    size_t count; /* of the states that could be read */
};

struct wg_phrase sim_age_phrase(int64_t ms) {
    return ms >= SIM_DAY_MS ? wg_counted((uint64_t)(ms / SIM_DAY_MS), "day")
                            : wg_span(MAX(ms, 0) * WG_MS);
}

static void read_state(void *ctx, struct sim_run_names names, size_t step, bool is_settled) {
    struct ladder *ladder = ctx;
    char why[400];
    ladder->count += step == ladder->count && is_settled &&
                     sim_sink_read(ladder->subject, names, &ladder->states[step], why,
                                   sizeof why) == SIM_READ_OK;
}

static void climb(struct ladder *ladder, const struct sim_feed *feed, bool lets_time_pass) {
    size_t ends[AGES], slice = feed->count / 2 / (AGES - 1);
    int64_t clocks_ms[AGES];
    for (size_t i = 0; i < AGES; i++) {
        ends[i] = feed->count - (AGES - 1 - i) * slice;
        clocks_ms[i] = feed->records[ends[0] - 1]->record.timestamp_ms +
                       (lets_time_pass && i > 0 ? ages_ms[i] + MARGIN_MS : 0);
    }
    struct sim_feed_steps steps = {
        ends, AGES, read_state, ladder, .start_ms = clocks_ms[0], .clocks_ms = clocks_ms};
    sim_experiment(ladder->subject, SIM_REFERENCE_PACED, (struct sim_trial){feed, .steps = &steps});
}

/* The rows of a table that only the first state has. */
static struct sim_rowset rows_gone(const struct sim_rowset *before, const struct sim_rowset *after,
                                   const char *table) {
    struct sim_difference found = sim_rows_compare(before, after, SIM_MATCH_EQUAL);
    struct sim_rowset gone = {0};
    for (size_t i = 0; i < found.missing.count; i++) {
        if (strcmp(found.missing.items[i]->head.kind, table) == 0) {
            sim_rows_share(&gone, found.missing.items[i]);
        }
    }
    sim_difference_done(&found);
    return gone;
}

/* Counts the rows of the table whose cell is in `words`, after adding it if it `learns`. */
static size_t count_words(const struct sim_rowset *rows, const char *table, const char *column,
                          json_t *words, bool learns) {
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        SIM_FOR_CELLS(cell, rows->items[i]) {
            if (strcmp(rows->items[i]->head.kind, table) == 0 && strcmp(cell->name, column) == 0 &&
                cell->value.len > 0 && cell->value.len <= VALUE_WIDTH &&
                sim_is_plain_text(cell->value)) {
                json_object_set_new(learns ? words : NULL, cell->value.ptr, json_true());
                count += sim_set_has(words, cell->value.ptr);
            }
        }
    }
    return count;
}

/* Names a column whose few values only the deleted rows have. */
static void put_selection(const struct sim_rowset *all, const struct sim_rowset *gone,
                          struct text *out) {
    const char *table = gone->items[0]->head.kind, *word;
    size_t start = out->len;
    text_add(out, gone->count == sim_rows_count(all, table) ? "all rows" : "");
    SIM_FOR_CELLS(cell, gone->items[0]) {
        json_t *words = sim_must(json_object()), *unused;
        if (out->len == start && count_words(gone, table, cell->name, words, true) == gone->count &&
            json_object_size(words) <= MIN(MOST_WORDS, gone->count / 2) &&
            count_words(all, table, cell->name, words, false) == gone->count) {
            json_object_foreach(words, word, unused) {
                text_format(out, out->len == start ? "rows with %s=" : " or ", cell->name);
                sim_put_printable(out, text_of(word), VALUE_WIDTH);
            }
        }
        json_decref(words);
    }
    if (out->len == start) {
        text_format(out, "%zu of %zu rows", gone->count, sim_rows_count(all, table));
    }
}

/* Later records may delete rows too, so a run in which no time passes must keep them. */
static void report_table(const struct ladder *aged, struct ladder *young,
                         const struct sim_feed *feed, const char *table) {
    struct sim_rowset gone = rows_gone(&aged->states[0], &aged->states[aged->count - 1], table);
    bool is_open = gone.count > 0;
    sim_rows_free(&gone);
    if (is_open && young->subject == NULL) {
        young->subject = aged->subject;
        climb(young, feed, false);
    }
    for (size_t step = 1; is_open && step < MIN(aged->count, young->count); step++) {
        gone = rows_gone(&young->states[step], &aged->states[step], table);
        if (gone.count > 0 && sim_rows_count(&aged->states[step], table) <
                                  sim_rows_count(&young->states[step], table)) {
            struct text text = {0};
            text_format(&text, "%s\n", table);
            put_selection(&young->states[step], &gone, &text);
            text_format(&text, " are deleted after %s to %s",
                        sim_age_phrase(ages_ms[step - 1]).text, sim_age_phrase(ages_ms[step]).text);
            sim_subject_find(aged->subject, SIM_FOUND_CLEAN_UP, 0, text_terminate(&text));
            text_free(&text);
            is_open = false;
        }
        sim_rows_free(&gone);
    }
}

void sim_report_clean_ups(const struct sim_study *study) {
    const struct sim_subject *subject = study->subject;
    struct sim_feed feed = {study->feed->records, 0};
    while (feed.count < MIN(study->feed->count, MOST_RECORDS) &&
           feed.records[feed.count]->partition == feed.records[0]->partition) {
        feed.count++;
    }
    if (subject->scenario->contract_check != SIM_CHECK_SAMPLE_LOG || subject->model == NULL ||
        !sim_sink_has_tables(&subject->sink) || feed.count < 2 * (size_t)AGES) {
        return;
    }
    struct ladder aged = {.subject = subject}, young = {0};
    climb(&aged, &feed, true);
    SIM_FOR_TABLES(table, subject->model) {
        if (aged.count > 1 && table->role != SIM_ROLE_HOUSEKEEPING) {
            report_table(&aged, &young, &feed, table->name);
        }
    }
    for (size_t i = 0; i < AGES; i++) {
        sim_rows_free(&aged.states[i]);
        sim_rows_free(&young.states[i]);
    }
}
