/* The tables of a sink with their roles, in one run or in several. */
#ifndef WG_REPORTS_SINK_TABLES_H
#define WG_REPORTS_SINK_TABLES_H

#include <stdbool.h>
#include <stdint.h>

struct json_t;

struct wg_sink_table {
    char *name, *role;
    bool is_declared;
    uint64_t records; /* in dead letters; of several runs, the most */
};

/* All-zero is empty. */
struct wg_sink_tables {
    struct wg_sink_table *items;
    uint32_t count;
};

/* A table keeps one role. What only some runs can show wins: dead letters, then housekeeping. */
void wg_sink_tables_add(struct wg_sink_tables *tables, const char *name, const char *role,
                        bool is_declared, uint64_t records);
void wg_sink_tables_merge(struct wg_sink_tables *tables, const struct wg_sink_tables *more);
void wg_sink_tables_done(struct wg_sink_tables *tables);

/* Such as "archive: events; housekeeping: locks (declared, not checked)". To be freed. */
char *wg_sink_tables_text(const struct wg_sink_tables *tables);
struct json_t *wg_sink_tables_to_json(const struct wg_sink_tables *tables);
struct wg_sink_tables wg_sink_tables_from_json(const struct json_t *list);

#endif
