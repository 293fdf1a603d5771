/* The tables of a sink with their roles, in one run or in several. */
#ifndef WG_REPORTS_SINK_TABLES_H
#define WG_REPORTS_SINK_TABLES_H

#include <stdint.h>

struct json_t;
struct wg_overview;

#define WG_EMPTY_TABLE "empty" /* in place of a role, until a run fills the table */

struct wg_sink_table {
    char *name, *role;
    bool is_declared;
    uint64_t records; /* in dead letters; of several runs, the most */
    struct json_t *reasons; /* of those: an array of { reason, record }, or NULL */
    char *clean_up;         /* which rows it deletes and when, or NULL */
};

/* All-zero is empty. */
struct wg_sink_tables {
    struct wg_sink_table *items;
    uint32_t count;
};

/* A table keeps one role. What only some runs can show wins: dead letters, then housekeeping. */
void wg_sink_tables_add(struct wg_sink_tables *tables, const char *name, const char *role,
                        bool is_declared, uint64_t records);
/* Whether they differ at most in numbers and in the values that follow their first words. */
bool wg_reasons_alike(const char *one, const char *other);
/* Adds the reason of a dead letter, unless the table has a similar one. Without a record, `words`
 * describe its clean-up. */
void wg_sink_tables_note(struct wg_sink_tables *tables, const char *name, const char *words,
                         const char *record);
void wg_sink_tables_merge(struct wg_sink_tables *tables, const struct wg_sink_tables *more);
void wg_sink_tables_done(struct wg_sink_tables *tables);

/* Such as "archive: events; housekeeping: locks (declared, not checked)". To be freed. */
char *wg_sink_tables_text(const struct wg_sink_tables *tables);
/* A row for each reason of dead letters, and for each clean-up. */
void wg_add_table_notes(struct wg_overview *overview, const struct wg_sink_tables *tables,
                        int priority);
struct json_t *wg_sink_tables_to_json(const struct wg_sink_tables *tables);
struct wg_sink_tables wg_sink_tables_from_json(const struct json_t *list);

#endif
