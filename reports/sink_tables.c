/* See sink_tables.h. */
#include "reports/sink_tables.h"

#include "reports/fields.h"
#include "reports/overview/overview.h"
#include "reports/result_json.h"
#include "sim/base/text.h"

#include <jansson.h>
#include <stdlib.h>

enum { TABLES_NAMED = 12 }; /* of each role, apart from declared ones */
enum { REASONS_SHOWN = 3 }; /* even on a full screen */

static const struct role {
    const char *name, *heading;
    int rank;
    const char *declared;
} roles[] = {{WG_EMPTY_TABLE, "empty, although the filter accepts its records", 0, "declared"},
             {"archive", "archive", 2, "declared"},
             {"projection", "projection", 1, "declared"},
             {"dead-letters", "dead letters", 4, "declared"},
             {"housekeeping", "housekeeping", 3, "declared, so not checked"}};
#define FOR_ROLES(role)                                                                            \
    for (const struct role *role = roles; role < roles + sizeof roles / sizeof *roles; role++)

static int rank_of(const char *name) {
    FOR_ROLES(role) {
        if (strcmp(role->name, name) == 0) {
            return role->rank;
        }
    }
    return -1;
}

static struct wg_sink_table *find_or_add(struct wg_sink_tables *tables, const char *name) {
    for (uint32_t i = 0; i < tables->count; i++) {
        if (strcmp(tables->items[i].name, name) == 0) {
            return &tables->items[i];
        }
    }
    tables->items = sim_must_realloc(tables->items, (tables->count + 1) * sizeof *tables->items);
    tables->items[tables->count] =
        (struct wg_sink_table){.name = sim_must_copy(name), .role = sim_must_copy("")};
    return &tables->items[tables->count++];
}

void wg_sink_tables_add(struct wg_sink_tables *tables, const char *name, const char *role,
                        bool is_declared, uint64_t records) {
    struct wg_sink_table *table = find_or_add(tables, name);
    if (rank_of(role) > rank_of(table->role)) {
        free(table->role);
        table->role = sim_must_copy(role);
    }
    table->is_declared |= is_declared;
    table->records = records > table->records ? records : table->records;
}

bool wg_reasons_alike(const char *one, const char *other) {
    for (;; one++, other++) {
        one += strspn(one, "0123456789");
        other += strspn(other, "0123456789");
        if (*one != *other || strchr(",{", *one) != NULL || strncmp(one, ": \"", 3) == 0) {
            return *one == *other || *one == '\0' || *other == '\0';
        }
    }
}

static void add_reason(struct wg_sink_table *table, const char *reason, const char *record) {
    table->reasons = table->reasons != NULL ? table->reasons : sim_must(json_array());
    for (size_t i = 0; i < json_array_size(table->reasons); i++) {
        const char *known = wg_text_field(json_array_get(table->reasons, i), "reason");
        if (wg_reasons_alike(known, reason)) {
            return;
        }
    }
    json_array_append_new(table->reasons, json_pack("{so so}", "reason", wg_json_text(reason),
                                                    "record", wg_json_text(record)));
}

static void add_notes(struct wg_sink_table *table, const json_t *reasons, const char *clean_up) {
    for (size_t i = 0; i < json_array_size(reasons); i++) {
        const json_t *each = json_array_get(reasons, i);
        add_reason(table, wg_text_field(each, "reason"), wg_text_field(each, "record"));
    }
    if (table->clean_up == NULL && clean_up != NULL) {
        table->clean_up = sim_must_copy(clean_up);
    }
}

void wg_sink_tables_note(struct wg_sink_tables *tables, const char *name, const char *words,
                         const char *record) {
    if (record[0] == '\0') {
        add_notes(find_or_add(tables, name), NULL, words);
    } else {
        add_reason(find_or_add(tables, name), words, record);
    }
}

void wg_sink_tables_merge(struct wg_sink_tables *tables, const struct wg_sink_tables *more) {
    for (uint32_t i = 0; i < more->count; i++) {
        const struct wg_sink_table *each = &more->items[i];
        wg_sink_tables_add(tables, each->name, each->role, each->is_declared, each->records);
        add_notes(find_or_add(tables, each->name), each->reasons, each->clean_up);
    }
}

void wg_sink_tables_done(struct wg_sink_tables *tables) {
    for (uint32_t i = 0; i < tables->count; i++) {
        free(tables->items[i].name);
        free(tables->items[i].role);
        free(tables->items[i].clean_up);
        json_decref(tables->items[i].reasons);
    }
    free(tables->items);
    *tables = (struct wg_sink_tables){0};
}

/* --- for people ------------------------------------------------------------------------------- */

static void put_table(const struct wg_sink_table *table, const struct role *role,
                      struct text *out) {
    text_add(out, table->name);
    if (table->records > 0) {
        text_format(out, " (%s%sup to %llu record%s in one run)",
                    table->is_declared ? role->declared : "", table->is_declared ? ", " : "",
                    (unsigned long long)table->records, table->records == 1 ? "" : "s");
    } else if (table->is_declared) {
        text_format(out, " (%s)", role->declared);
    }
}

static void put_role(const struct wg_sink_tables *tables, const struct role *role,
                     struct text *out) {
    uint32_t named = 0, others = 0;
    for (uint32_t i = 0; i < tables->count; i++) {
        const struct wg_sink_table *table = &tables->items[i];
        if (strcmp(table->role, role->name) != 0) {
            continue;
        }
        if (named >= TABLES_NAMED && !table->is_declared) {
            others++;
            continue;
        }
        if (named++ == 0) {
            text_format(out, "%s%s: ", out->len > 0 ? "; " : "", role->heading);
        } else {
            text_add(out, ", ");
        }
        put_table(table, role, out);
    }
    if (others > 0) {
        text_format(out, " and %u more", others);
    }
}

char *wg_sink_tables_text(const struct wg_sink_tables *tables) {
    struct text text = {0};
    FOR_ROLES(role) {
        put_role(tables, role, &text);
    }
    return text_terminate(&text);
}

void wg_add_table_notes(struct wg_overview *overview, const struct wg_sink_tables *tables,
                        int priority) {
    for (uint32_t i = 0; i < tables->count; i++) {
        const struct wg_sink_table *table = &tables->items[i];
        for (size_t k = 0; k < json_array_size(table->reasons); k++) {
            const json_t *each = json_array_get(table->reasons, k);
            wg_overview_add(overview, WG_ROW_FIGURE, "set aside", "%s, for %s",
                            wg_text_field(each, "reason"), wg_text_field(each, "record"))
                ->priority = k < REASONS_SHOWN ? priority : WG_ROW_PRIORITY(WG_ROW_FIGURE);
        }
        if (table->clean_up != NULL) {
            wg_overview_add(overview, WG_ROW_FIGURE, "clean-up", "%s: %s", table->name,
                            table->clean_up)
                ->priority = priority;
        }
    }
}

/* --- JSON ------------------------------------------------------------------------------------- */

json_t *wg_sink_tables_to_json(const struct wg_sink_tables *tables) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < tables->count; i++) {
        const struct wg_sink_table *each = &tables->items[i];
        json_array_append_new(
            list, json_pack("{so ss sb sI sO* so*}", "name", wg_json_text(each->name), "role",
                            each->role, "declared", each->is_declared, "dead_letters",
                            (json_int_t)each->records, "reasons", each->reasons, "clean_up",
                            each->clean_up != NULL ? wg_json_text(each->clean_up) : NULL));
    }
    return list;
}

struct wg_sink_tables wg_sink_tables_from_json(const json_t *list) {
    struct wg_sink_tables tables = {0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *name, *role;
        int is_declared;
        json_int_t records;
        if (json_unpack(json_array_get(list, i), "{ss ss sb sI}", "name", &name, "role", &role,
                        "declared", &is_declared, "dead_letters", &records) == 0) {
            wg_sink_tables_add(&tables, name, role, is_declared != 0, (uint64_t)records);
            add_notes(find_or_add(&tables, name),
                      json_object_get(json_array_get(list, i), "reasons"),
                      json_string_value(json_object_get(json_array_get(list, i), "clean_up")));
        }
    }
    return tables;
}
