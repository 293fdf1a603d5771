/* See state_tables.h. */
#include "sim/exporter_host/storage_checks/state_tables.h"

enum { EXAMPLES = 4, NAME_WIDTH = 70, UNKNOWN_NAMED = 20 };

void sim_report_names(const struct sim_subject *subject, enum sim_unchecked code,
                      const char *reason, const struct sim_db_names *names) {
    struct text text = {0};
    for (size_t i = 0; i < names->count && i <= EXAMPLES; i++) {
        text_add(&text, i == 0 ? reason : ", ");
        sim_put_printable(&text, text_of(i < EXAMPLES ? names->items[i] : "..."), NAME_WIDTH);
    }
    if (names->count > 0) {
        sim_subject_find(subject, SIM_FOUND_STATE_NOT_CHECKED, code, text_terminate(&text));
    }
    text_free(&text);
}

static void describe_unknown(const struct sim_subject *subject, const struct sim_db_names *tables) {
    struct text line = {0};
    for (size_t i = 0; i < tables->count && i < UNKNOWN_NAMED; i++, line.len = 0) {
        sim_put_printable(&line, text_of(tables->items[i]), NAME_WIDTH);
        text_add(&line, ": not written for the sample log. Checked only against a reference run");
        sim_subject_find(subject, SIM_FOUND_TABLE, 0, text_terminate(&line));
    }
    text_free(&line);
}

static void report_kept(const struct sim_subject *subject, const struct sim_database *database) {
    struct sim_db_names unexpected = {0};
    sim_report_names(subject, SIM_UNCHECKED_CELLS,
                     "these large tables keep their rows, and were not read: ",
                     sim_database_unread(database));
    sim_database_unexpected_tables(database, &unexpected);
    sim_report_names(subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                     "these tables may hold an earlier export, so name them in sink.emptyTables "
                     "(--empty-table) or sink.keepTables (--keep-table): ",
                     &unexpected);
    sim_db_names_free(&unexpected);
}

struct sim_state_tables sim_state_tables_of(const struct sim_subject *subject, size_t lines) {
    const struct sim_database *database = subject->hosted->database;
    const struct sim_db_state *state = sim_database_last_state(database);
    struct sim_state_tables tables = {.keys = json_incref(state->keys)};
    sim_db_names_add_all(&tables.capped, &state->capped, NULL);
    sim_db_names_add_all(&tables.queues,
                         subject->options->finds_queues ? &state->queues : &state->capped, NULL);
    describe_unknown(subject, &state->unknown);
    if (!sim_database_is_capped(database)) { /* otherwise their records are listed */
        enum sim_unchecked code =
            lines > tables.capped.count ? SIM_UNCHECKED_CELLS : SIM_UNCHECKED_STATE_NOT_COMPARED;
        sim_report_names(subject, code, "these capped queues have lost their oldest entries: ",
                         &tables.capped);
    }
    report_kept(subject, database);
    return tables;
}

void sim_state_tables_done(struct sim_state_tables *tables) {
    json_decref(tables->keys);
    sim_db_names_free(&tables->queues);
    sim_db_names_free(&tables->capped);
}
