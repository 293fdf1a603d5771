/* See row_history.h. A reference run gets the log at the times of its records, and the sink is read
 * around each event of the row's entity. A row may be written and deleted in one transaction, so a
 * second run shows which rows exist if the clock is too early for any clean-up. */
#include "sim/storage_checks/row_history.h"

#include "exporters/common/json_scan.h"
#include "sim/base/calendar.h"
#include "sim/base/epoch.h"
#include "sim/storage_checks/checks/interventions.h"
#include "sim/storage_checks/checks/letter_reasons.h"
#include "sim/storage_checks/checks/roles.h"
#include "sim/storage_checks/clean_ups.h"
#include "sim/storage_checks/row_parts.h"

#include <sys/param.h>

enum { MOST_STEPS = 40, MOST_EVENTS = 10, FIRST_GAP_MS = 2000, GAP_FACTOR = 4 };

struct step {
    const struct sim_offered_record *event; /* of the entity, which ends the step; or NULL */
    struct sim_rowset rows;                 /* that have the entity's key */
    int64_t read_at_ms;
    bool is_read;
};

struct history {
    const struct sim_study *study;
    enum sim_mismatch how;
    struct sim_place place;
    wg_key key;
    struct sim_feed feed; /* up to the end of the entity's partition */
    size_t ends[MOST_STEPS], count, after_last_event;
    int64_t clocks_ms[MOST_STEPS];
    struct step paced[MOST_STEPS], timeless[MOST_STEPS], *filled;
    struct sim_feed_steps steps;
};

static void tell(const struct history *h, enum wg_fate fate, struct text *line) {
    sim_subject_find(h->study->subject, SIM_FOUND_HISTORY, fate, text_terminate(line));
    text_free(line);
}

/* --- the runs --------------------------------------------------------------------------------- */

static bool is_own_event(const struct history *h, size_t index) {
    const struct wg_record *record = &h->study->feed->records[index]->record;
    return record->key == h->key && record->record_type == WG_EVENT;
}

/* A generated record may have a time that the exporter's clock has never shown. */
static void add_step(struct history *h, size_t end) {
    const struct sim_subject *subject = h->study->subject;
    if (h->count == MOST_STEPS || end <= (h->count > 0 ? h->ends[h->count - 1] : 0)) {
        return;
    }
    int64_t clock_ms = h->feed.records[end - 1]->record.timestamp_ms;
    if (subject->latest_clock_ms != 0) {
        int64_t start_ms = SIM_EPOCH_MS + subject->scenario->cluster.epoch_offset_ms;
        clock_ms = MAX(MIN(clock_ms, subject->latest_clock_ms), start_ms);
    }
    h->paced[h->count].event = is_own_event(h, end - 1) ? h->feed.records[end - 1] : NULL;
    h->clocks_ms[h->count] = clock_ms;
    h->ends[h->count++] = end;
}

/* After the last event, the steps get longer and longer. false: the entity has too many events. */
static bool plan(struct history *h) {
    const struct sim_feed *all = h->study->feed;
    size_t events = 0;
    int64_t last_ms = 0, gap_ms = FIRST_GAP_MS;
    h->feed = *all;
    for (size_t i = 0; i < h->feed.count; i++) {
        int64_t ms = all->records[i]->record.timestamp_ms;
        if (is_own_event(h, i)) {
            h->count = events++ > 0 ? h->after_last_event : h->count;
            add_step(h, i);
            add_step(h, i + 1);
            h->after_last_event = h->count;
            last_ms = ms;
            gap_ms = FIRST_GAP_MS;
        } else if (events > 0 && ms >= last_ms + gap_ms) {
            add_step(h, i + 1);
            gap_ms = GAP_FACTOR * (ms - last_ms);
        }
        if (i + 1 == all->count || all->records[i + 1]->partition != all->records[i]->partition) {
            add_step(h, i + 1);
            h->feed.count = events > 0 ? i + 1 : all->count;
        }
    }
    return events > 0 && events <= MOST_EVENTS && h->count < MOST_STEPS;
}

static void read_step(void *ctx, struct sim_run_names names, size_t index, bool is_settled) {
    struct history *h = ctx;
    struct step *step = &h->filled[index];
    struct sim_rowset all = {0};
    char why[400];
    enum sim_read_status status = sim_sink_read(h->study->subject, names, &all, why, sizeof why);
    step->is_read = is_settled && (status == SIM_READ_OK || sim_read_may_be_empty(status));
    step->read_at_ms = h->steps.read_at_ms;
    for (size_t i = 0; i < all.count; i++) {
        bool has_key = false;
        SIM_FOR_CELLS(cell, all.items[i]) {
            has_key |= cell->value.ptr != NULL && strstr(cell->value.ptr, h->place.key) != NULL;
        }
        if (has_key) {
            sim_rows_share(&step->rows, all.items[i]);
        }
    }
    sim_rows_free(&all);
}

/* Returns whether the sink was read after every step. */
static bool replay(struct history *h, struct step *filled, const int64_t *clocks_ms) {
    h->filled = filled;
    h->steps = (struct sim_feed_steps){
        h->ends, h->count, read_step, h, .start_ms = clocks_ms[0], .clocks_ms = clocks_ms};
    sim_experiment(h->study->subject, SIM_REFERENCE_PACED,
                   (struct sim_trial){&h->feed, .steps = &h->steps});
    bool is_read = true;
    for (size_t i = 0; i < h->count; i++) {
        is_read &= filled[i].is_read;
    }
    return is_read;
}

/* --- the row ---------------------------------------------------------------------------------- */

static const struct sim_row *row_in(const struct history *h, const struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        bool has_key = text_is(sim_row_entity(row), h->place.key);
        SIM_FOR_CELLS(cell, row) {
            has_key |= cell->is_key && text_is(cell->value, h->place.key);
        }
        if (has_key && (h->place.table[0] == '\0' || strcmp(row->head.kind, h->place.table) == 0)) {
            return row;
        }
    }
    return NULL;
}

/* The wrong cell as ` with state=DONE`, or nothing. */
static struct wg_phrase cell_of(const struct history *h, const struct sim_row *row) {
    SIM_FOR_CELLS(cell, row) {
        if (strcmp(cell->name, h->place.column) == 0) {
            char shown[SIM_PLACE_BYTES];
            sim_place_set(shown, cell->value.ptr != NULL ? cell->value.ptr : "null",
                          h->study->subject->scenario->secrets);
            return wg_phrase(" with %s=%s", cell->name, shown);
        }
    }
    return (struct wg_phrase){""};
}

static bool is_same_row(const struct history *h, const struct sim_row *one,
                        const struct sim_row *other) {
    return one == NULL || other == NULL ? one == other
                                        : strcmp(cell_of(h, one).text, cell_of(h, other).text) == 0;
}

static const char *intent_of(const struct sim_offered_record *event) {
    struct sim_log one = {.records = &(struct sim_log_record){.record = &event->record}};
    return sim_log_intent(&one, 0);
}

/* In a table that has nothing of the entity before this event, unlike an archive. Returns it,
 * or NULL. */
static const char *put_letter(const struct history *h, size_t index, struct text *out) {
    const struct step *step = &h->paced[index];
    struct sim_subject subject = *h->study->subject; /* the log may be the sample */
    sim_offered_init(&subject.offered, step->event->partition, true);
    sim_offered_add(&subject.offered, step->event->partition, &step->event->record);
    const struct sim_offered_record *event =
        sim_offered_find(&subject.offered, step->event->partition, step->event->record.position);
    struct wg_phrase reason = {""};
    const char *table = NULL;
    for (size_t i = 0; index > 0 && i < step->rows.count && reason.text[0] == '\0'; i++) {
        table = step->rows.items[i]->head.kind;
        if (sim_rows_count(&step[-1].rows, table) == 0 && strcmp(table, h->place.table) != 0 &&
            (reason = sim_letter_reason(&subject, &step->rows, table, event)).text[0] != '\0') {
            text_format(out, "%s is set aside in %s with %s > ", intent_of(event), table,
                        reason.text);
        }
    }
    sim_offered_done(&subject.offered);
    return reason.text[0] != '\0' ? table : NULL;
}

struct telling {
    struct text text;
    const struct sim_row *row;
    const struct sim_offered_record *first, *last; /* of the events so far */
    bool was_deleted;                              /* since it was last seen */
    enum wg_fate fate;
    const char *set_aside_in;
};

/* A clean-up may rightly delete the old row of a finished entity, and old rows of an archive. */
static void put_deletion(const struct history *h, size_t index, struct telling *t) {
    int64_t now_ms = h->paced[index].read_at_ms;
    bool is_open = index + 1 < h->after_last_event;
    int64_t idle_ms = now_ms - t->last->record.timestamp_ms;
    text_format(&t->text, "deleted at an age of %s",
                sim_age_phrase(now_ms - t->first->record.timestamp_ms).text);
    if (t->last != t->first) {
        text_format(&t->text, ", within %s of %s", sim_age_phrase(idle_ms).text,
                    intent_of(t->last));
    }
    text_add(&t->text, is_open ? ", while its entity was open > " : " > ");
    const struct sim_row *kept = row_in(h, &h->timeless[index].rows);
    bool varies = h->how == SIM_DEPENDS_ON_CHANCE || h->how == SIM_DEPENDS_ON_BATCHES;
    if (kept != NULL &&
        (is_open ? sim_model_find(h->study->subject->model, kept->head.kind)->keeps_entities
                 : varies && h->place.column[0] == '\0' && idle_ms < SIM_MINUTE_MS)) {
        t->fate = WG_FATE_DELETED;
    }
    t->was_deleted = true;
}

static void put_step(const struct history *h, size_t index, struct telling *t) {
    const struct step *step = &h->paced[index];
    const struct sim_row *row = row_in(h, &step->rows);
    const char *writer = step->event != NULL ? intent_of(step->event) : "another record";
    t->last = step->event != NULL ? step->event : t->last;
    t->first = t->first != NULL ? t->first : t->last;
    bool is_hidden = row == NULL && t->row == NULL && !t->was_deleted &&
                     row_in(h, &h->timeless[index].rows) != NULL;
    if ((row != NULL && t->row == NULL) || is_hidden) {
        text_format(&t->text, "%s %s%s > ", writer,
                    t->was_deleted ? "creates it again" : "writes it",
                    cell_of(h, is_hidden ? row_in(h, &h->timeless[index].rows) : row).text);
        t->was_deleted = false;
    } else if (row != NULL && row->hash != t->row->hash &&
               (h->place.column[0] == '\0' || !is_same_row(h, row, t->row))) {
        text_format(&t->text, "%s overwrites it%s > ", writer, cell_of(h, row).text);
    } else if (step->event != NULL && (row == NULL ? t->row == NULL : row->hash == t->row->hash)) {
        const char *table = put_letter(h, index, &t->text);
        if (table != NULL) {
            t->set_aside_in = table;
            t->fate = WG_FATE_SET_ASIDE;
        } else if (index + 1 == h->after_last_event && !t->was_deleted) {
            text_format(&t->text, "%s %s > ", writer, row != NULL ? "leaves it" : "writes no row");
        }
    }
    if (row == NULL && (t->row != NULL || is_hidden) && t->last != NULL) {
        put_deletion(h, index, t);
    }
    t->row = row;
}

/* A history that does not end in the wrong row is that of a correct run. */
static void follow_row(struct history *h) {
    if (!plan(h) || !replay(h, h->paced, h->clocks_ms)) {
        return;
    }
    int64_t dawn_ms[MOST_STEPS];
    bool is_ever_absent = false, has_begun = false;
    for (size_t i = 0; i < h->count; i++) {
        has_begun |= h->paced[i].event != NULL;
        is_ever_absent |= has_begun && row_in(h, &h->paced[i].rows) == NULL;
        dawn_ms[i] = 1 + (int64_t)i * FIRST_GAP_MS;
    }
    if (is_ever_absent) {
        replay(h, h->timeless, dawn_ms);
    }
    struct telling t = {0};
    text_format(&t.text, "%s, key %s: ", h->place.table[0] != '\0' ? h->place.table : "the row",
                h->place.key);
    size_t heading = t.text.len;
    for (size_t i = 0; i < h->count; i++) {
        put_step(h, i, &t);
    }
    bool has_two_sides = h->how >= SIM_DEPENDS_ON_PARTITIONS && h->how <= SIM_DEPENDS_ON_DATE;
    bool is_reproduced = !has_two_sides && is_same_row(h, t.row, row_in(h, &h->study->state));
    if (t.text.len > heading && (t.fate != WG_FATE_UNKNOWN || is_reproduced)) {
        t.text.len -= strlen(" > ");
        text_format(&t.text, "\n%s", t.set_aside_in != NULL ? t.set_aside_in : "");
        tell(h, t.fate, &t.text);
    }
    text_free(&t.text);
}

/* --- rows beside it --------------------------------------------------------------------------- */

/* The row is stored if the log lacks the records that were set aside. */
static void blame_neighbour(const struct history *h, const struct sim_run_table *table) {
    const struct sim_feed *feed = h->study->feed;
    bool *is_omitted = sim_must_zeros(feed->count * sizeof *is_omitted), has_begun = false;
    const struct sim_offered_record *nearest = NULL;
    for (size_t i = 0, next = 0, later = 0; i < feed->count; i++) {
        has_begun |= is_own_event(h, i);
        is_omitted[i] =
            next < table->expected.count && table->expected.records[next] == feed->records[i];
        next += is_omitted[i];
        nearest = is_omitted[i] && later == 0 ? feed->records[i] : nearest;
        later += is_omitted[i] && has_begun;
    }
    const struct sim_reference *run = sim_run_without(h->study, SIM_WITH_PART, is_omitted);
    if (nearest != NULL && row_in(h, &run->state) != NULL) {
        struct wg_phrase reason =
            sim_letter_reason(h->study->subject, &h->study->plain->state, table->name, nearest);
        struct text line = {0};
        text_format(&line,
                    "key %s is lost only beside a record that is set aside in %s: ", h->place.key,
                    table->name);
        sim_describe_event(&nearest->record, nearest->partition, &line);
        text_format(&line, "%s%s", reason.text[0] != '\0' ? ", with " : "", reason.text);
        tell(h, WG_FATE_UNKNOWN, &line);
    }
}

/* Such as a lease, which is not compared. */
static void name_leftover(const struct history *h, const struct sim_run_table *table) {
    const struct sim_rowset *state = &h->study->state;
    for (size_t i = 0; i < state->count; i++) {
        if (strcmp(state->items[i]->head.kind, table->name) == 0) {
            struct text line = {0};
            sim_rows_quote(&(struct sim_rowset){state->items + i, .count = 1},
                           h->study->subject->scenario->secrets, &line);
            text_format(&line, " stays, although %s ends up empty without faults", table->name);
            tell(h, WG_FATE_UNKNOWN, &line);
            return;
        }
    }
}

static void look_beside(const struct history *h) {
    const struct sim_study *study = h->study;
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        if (table->role == SIM_ROLE_DEAD_LETTERS && table->expected.count > 0 && h->key > 0 &&
            row_in(h, &study->plain->state) == NULL) {
            blame_neighbour(h, table);
        } else if (table->role == SIM_ROLE_HOUSEKEEPING &&
                   sim_rows_count(&study->plain->state, table->name) == 0) {
            name_leftover(h, table);
        }
    }
}

/* --- the whole -------------------------------------------------------------------------------- */

/* Returns the offset after the exporter's first mismatch, or 0. */
static size_t find_mismatch(struct history *h) {
    const struct sim_subject *subject = h->study->subject;
    struct sim_finding f;
    size_t at = 0;
    for (const char *text; (text = sim_findings_next(subject->findings, &at, &f)) != NULL;) {
        if (f.kind == SIM_FOUND_MISMATCH && f.exporter == subject->index) {
            h->how = (enum sim_mismatch)f.number;
            return at;
        }
        h->place = f.kind == SIM_FOUND_PLACE ? sim_finding_place(&f, text) : (struct sim_place){0};
    }
    return 0;
}

/* What a fault has done is in the observer's evidence, unless it has only moved the clock. */
static bool can_be_replayed(const struct history *h) {
    const struct sim_scenario *scenario = h->study->subject->scenario;
    bool needs_run = h->how == SIM_MISMATCH_LINES_MISSING || h->how == SIM_MISMATCH_LINES_EXTRA;
    bool has_faults = scenario->fault_count > 0 || scenario->nemesis.on;
    return h->key > 0 && h->how != SIM_MISMATCH_EARLY_ACK && h->how != SIM_MISMATCH_DEAD_LETTER &&
           !sim_subject_is_concurrent(h->study->subject) &&
           (!needs_run || !has_faults || sim_has_clean_up(h->study));
}

bool sim_report_history(const struct sim_study *study, size_t earlier) {
    struct history h = {.study = study};
    size_t end = find_mismatch(&h);
    if (end <= earlier || !sim_sink_has_tables(&study->subject->sink) ||
        study->plain->problem[0] != '\0') {
        return end > 0;
    }
    h.key = sim_is_key(text_of(h.place.key)) ? scan_int_or(text_of(h.place.key), 0) : 0;
    struct text parts = {0};
    if (h.key > 0 && sim_describe_row_parts(study, &h.place, &parts)) {
        tell(&h, WG_FATE_UNKNOWN, &parts);
    } else if (can_be_replayed(&h)) {
        follow_row(&h);
    }
    if (h.how != SIM_MISMATCH_DEAD_LETTER) {
        look_beside(&h);
    }
    for (size_t i = 0; i < MOST_STEPS; i++) {
        sim_rows_free(&h.paced[i].rows);
        sim_rows_free(&h.timeless[i].rows);
    }
    return true;
}

/* The way of a record through the requests says less than its row's fate. */
void sim_forward_history(const struct sim_findings *findings, uint32_t exporter,
                         struct wg_evidence *evidence) {
    struct text lines = {0};
    struct sim_finding f;
    size_t at = 0;
    for (const char *line; (line = sim_findings_next(findings, &at, &f)) != NULL;) {
        if (f.kind != SIM_FOUND_HISTORY || f.exporter != exporter) {
            continue;
        }
        text_view table = text_of(line), words = text_cut(&table, '\n');
        text_format(&lines, "%s%.*s", lines.len > 0 ? "\n" : "", TEXT_ARG(words));
        if (table.len > 0 && evidence->set_aside_in == NULL) {
            evidence->set_aside_in = sim_must_copy(table.ptr);
        }
        if (f.number == WG_FATE_DELETED || f.number == WG_FATE_SET_ASIDE) {
            free(evidence->observed);
            evidence->observed = NULL;
            evidence->fate = (enum wg_fate)f.number;
            evidence->began_at_ns = 0;
            evidence->acknowledged_after_failure = evidence->repeated_committed_write = false;
        }
    }
    evidence->history = lines.len > 0 ? text_terminate(&lines) : NULL;
}
