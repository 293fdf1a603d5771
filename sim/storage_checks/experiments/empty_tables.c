/* Finds tables that the sample log leaves empty although it has records for them (sample_run.h).
 *
 * Only its name shows what an empty table is for, so the result is reported, but fails nothing. */
#include "sim/storage_checks/experiments/sample_run.h"

#include "sim/sinks/database/database.h"

#include <string.h>

/* Such as `zeebe_process_instances` for PROCESS_INSTANCE, or `vars` for VARIABLE. */
static bool is_named_after(const char *table, const char *value_type) {
    constexpr size_t SHORTEST_ABBREVIATION = 3;
    struct text name = {}, type = {};
    sim_put_simplified(&name, table);
    sim_put_simplified(&type, value_type);
    bool is_so = strstr(text_terminate(&name), text_terminate(&type)) != nullptr;
    size_t len = name.len - (name.len > 0 && name.ptr[name.len - 1] == 's');
    is_so |= len >= SHORTEST_ABBREVIATION && strncmp(type.ptr, name.ptr, len) == 0 &&
             strchr(value_type, '_') == nullptr;
    text_free(&name);
    text_free(&type);
    return is_so;
}

/* A second table for a value type, such as `failed_jobs`, is usually meant for exceptions. */
static bool has_table_for(const struct sim_observation *seen, const char *value_type) {
    bool has = false;
    for (size_t i = 0; i < seen->count; i++) {
        has |= is_named_after(seen->tables[i].name, value_type);
    }
    return has;
}

/* The longest value type in its name; NULL if the filter has accepted no such event. */
static const char *accepted_type_for(const struct sim_sample_run *run, const char *table) {
    const char *longest = "";
    bool is_accepted = false;
    for (uint32_t type = 0; type <= UINT8_MAX; type++) {
        const char *name = wg_value_type_name((uint8_t)type);
        if (name != nullptr && strlen(name) > strlen(longest) && is_named_after(table, name)) {
            longest = name;
            is_accepted = run->accepted.has_event[type];
        }
    }
    return is_accepted ? longest : nullptr;
}

json_t *sim_empty_tables(const struct sim_sample_run *run) {
    json_t *empty = nullptr;
    for (size_t i = 0; i < run->tables->count; i++) {
        const char *table = run->tables->items[i], *type = accepted_type_for(run, table);
        if (type != nullptr && !has_table_for(&run->seen, type) &&
            !sim_db_names_have(&sim_database_rows(run->subject->hosted->database)->kept, table)) {
            struct text name = {};
            sim_set_add(sim_table_at(&empty), sim_row_table(table, nullptr, 0, &name));
            text_free(&name);
        }
    }
    return empty;
}
