/* See flyway.h. */
#include "sim/sinks/database/flyway.h"

#include "sim/os/files.h"
#include "sim/sinks/database/flyway_settings.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <strings.h>

/* --- names ------------------------------------------------------------------------------------ */

/* Scripts are sorted in this order. */
enum role { BASELINE, VERSIONED, REPEATABLE, CALLBACK, IGNORED, MISNAMED, PROGRAM };

struct script {
    const char *path;
    enum role role;
    text_view label; /* the version, or the event of a callback */
    text_view description;
};

static bool is_version(text_view text) {
    bool follows_digit = false;
    for (size_t i = 0; i < text.len; i++) {
        bool is_digit = isdigit((unsigned char)text.ptr[i]);
        if (!is_digit && !(follows_digit && (text.ptr[i] == '.' || text.ptr[i] == '_'))) {
            return false;
        }
        follows_digit = is_digit;
    }
    return follows_digit;
}

static bool is_callback(const char *name) {
    static const char events[] =
        "@(createSchema|@(before|after)?(Each)@(Migrate|Undo|Clean|Info|Validate|Baseline|Repair|"
        "Connect|Repeatables|Versioned|CreateSchema|Deploy)?(Statement)"
        "?(Error|Applied|OperationFinish))@(__|.)*";
    return fnmatch(events, name, FNM_EXTMATCH) == 0;
}

static struct script parse_name(const char *path) {
    const char *name = basename(path), *suffix = strrchr(name, '.'), *gap = strstr(name, "__");
    struct script script = {.path = path, .role = IGNORED};
    if (suffix == NULL || strcasecmp(suffix, ".sql") != 0) {
        bool is_code = fnmatch("@(V[0-9]*|R)__*.@(java|kt|class|sh|py)", name, FNM_EXTMATCH) == 0;
        script.role = is_code ? PROGRAM : IGNORED;
        return script;
    }
    script.label = text_between(name, gap != NULL ? gap : suffix);
    script.description = text_between(gap != NULL ? gap + 2 : suffix, suffix);
    if (strchr("BVU", name[0]) != NULL && is_version((text_view){name + 1, script.label.len - 1})) {
        script.label = (text_view){name + 1, script.label.len - 1};
        script.role = name[0] == 'B' ? BASELINE : name[0] == 'V' ? VERSIONED : IGNORED;
    } else if (text_is(script.label, "R")) {
        script.role = REPEATABLE;
    } else {
        script.role = is_callback(name) ? CALLBACK : MISNAMED;
    }
    return script;
}

/* --- order ------------------------------------------------------------------------------------ */

/* Without leading zeros, so a missing part equals 0. It can have any length. */
static text_view next_number(text_view version, size_t *at) {
    while (*at < version.len && version.ptr[*at] == '0') {
        ++*at;
    }
    text_view digits = {version.ptr + *at, 0};
    while (*at < version.len && isdigit((unsigned char)version.ptr[(*at)++])) {
        digits.len++;
    }
    return digits;
}

static int compare_versions(text_view a, text_view b) {
    int order = 0;
    for (size_t i = 0, k = 0; order == 0 && (i < a.len || k < b.len);) {
        text_view x = next_number(a, &i), y = next_number(b, &k);
        order = x.len != y.len ? (int)x.len - (int)y.len : memcmp(x.ptr, y.ptr, x.len);
    }
    return order;
}

/* An underscore stands for a space. */
static int compare_descriptions(text_view a, text_view b) {
    for (size_t i = 0; i < a.len && i < b.len; i++) {
        int x = a.ptr[i] == '_' ? ' ' : (unsigned char)a.ptr[i];
        int y = b.ptr[i] == '_' ? ' ' : (unsigned char)b.ptr[i];
        if (x != y) {
            return x - y;
        }
    }
    return (int)a.len - (int)b.len;
}

static int compare_ranks(const struct script *a, const struct script *b) {
    if (a->role != b->role) {
        return (int)a->role - (int)b->role;
    }
    return a->role <= VERSIONED ? compare_versions(a->label, b->label)
                                : compare_descriptions(a->description, b->description);
}

static int compare_scripts(const void *left, const void *right) {
    const struct script *a = left, *b = right;
    int order = compare_ranks(a, b);
    return order != 0 ? order : strcmp(a->path, b->path);
}

struct plan {
    struct script *scripts; /* sorted */
    size_t count;
    struct sim_schema_files *files;
};

/* Flyway skips a misnamed file, but then the exporter would be blamed for a missing table. */
static bool check_names(const struct plan *plan, struct text *error) {
    size_t before = error->len;
    for (size_t i = 0; i < plan->count && error->len == before; i++) {
        const struct script *script = &plan->scripts[i];
        if (script->role == MISNAMED) {
            text_format(error,
                        "%s: Flyway would not run a file with this name. Name it like "
                        "V1__tables.sql or R__views.sql, or move it out of the folder",
                        script->path);
        } else if (script->role == PROGRAM) {
            text_format(error,
                        "%s: only SQL migrations can be applied. Use a dump of the migrated "
                        "database as the schema",
                        script->path);
        } else if (i > 0 && script->role <= REPEATABLE && compare_ranks(script - 1, script) == 0) {
            text_format(error,
                        "%s: it has the same %s as %s. Rename one of them, or name the subfolder "
                        "for your database",
                        script->path, script->role == REPEATABLE ? "description" : "version",
                        script[-1].path);
        }
    }
    return error->len == before;
}

static void add(struct sim_schema_files *files, const char *path, enum sim_schema_kind kind) {
    files->items =
        sim_must_grow(files->items, &files->capacity, files->count + 1, sizeof *files->items);
    files->items[files->count++] = (struct sim_schema_file){sim_must_copy(path), NULL, kind};
}

static void add_callbacks(const struct plan *plan, const char *events) {
    for (text_view rest = text_of(events); rest.len > 0;) {
        text_view event = text_cut(&rest, ' ');
        for (size_t i = 0; i < plan->count; i++) {
            if (plan->scripts[i].role == CALLBACK && text_equal(plan->scripts[i].label, event)) {
                add(plan->files, plan->scripts[i].path, SIM_SCHEMA_CALLBACK);
            }
        }
    }
}

static void add_migration(const struct plan *plan, const struct script *script) {
    add_callbacks(plan, "beforeEachMigrate");
    add(plan->files, script->path, SIM_SCHEMA_MIGRATION);
    add_callbacks(plan, "afterEachMigrate");
}

/* The latest baseline replaces all versions up to its own. */
static void add_all(const struct plan *plan) {
    const struct script *next = plan->scripts, *end = next + plan->count, *baseline = NULL;
    add_callbacks(plan, "afterConnect beforeValidate afterValidate createSchema beforeCreateSchema "
                        "beforeMigrate");
    while (next < end && next->role == BASELINE) {
        baseline = next++;
    }
    if (baseline != NULL) {
        add_migration(plan, baseline);
    }
    for (; next < end && next->role == VERSIONED; next++) {
        if (baseline == NULL || compare_versions(next->label, baseline->label) > 0) {
            add_migration(plan, next);
        }
    }
    add_callbacks(plan, "afterVersioned");
    add_callbacks(plan, next < end && next->role == REPEATABLE ? "beforeRepeatables" : "");
    for (; next < end && next->role == REPEATABLE; next++) {
        add_migration(plan, next);
    }
    add_callbacks(plan, "afterMigrateApplied afterMigrate afterMigrateOperationFinish");
}

/* The other callbacks belong to other commands, or to failures. */
static void name_omitted_files(const struct plan *plan) {
    for (size_t i = 0; i < plan->count; i++) {
        const char *name = basename(plan->scripts[i].path);
        if (fnmatch("@(@(before|after)EachMigrateStatement?(__*).sql|flyway?(.user).toml)", name,
                    FNM_EXTMATCH) == 0) {
            char *warning = cli_text("the file %s is ignored", name);
            sim_db_names_add(&plan->files->warnings, warning);
            free(warning);
        }
    }
}

bool sim_flyway_order(char *const *paths, size_t count, struct sim_schema_files *files,
                      struct text *error) {
    struct plan plan = {sim_must_alloc(count * sizeof *plan.scripts), count, files};
    for (size_t i = 0; i < count; i++) {
        plan.scripts[i] = parse_name(paths[i]);
    }
    qsort(plan.scripts, count, sizeof *plan.scripts, compare_scripts);
    bool is_valid = check_names(&plan, error);
    if (is_valid && count > 0 && plan.scripts[0].role <= REPEATABLE) {
        add_all(&plan);
        name_omitted_files(&plan);
    }
    free(plan.scripts);
    return is_valid;
}

/* --- placeholders ----------------------------------------------------------------------------- */

static bool put_value(const struct sim_schema_file *file, text_view name, const char *settings,
                      struct text *out, struct text *error) {
    char *key = cli_text("placeholders.%.*s", TEXT_ARG(name));
    char *variable = cli_text("FLYWAY_PLACEHOLDERS_%.*s", TEXT_ARG(name));
    for (char *c = variable; *c != '\0'; c++) {
        *c = isalnum((unsigned char)*c) ? (char)toupper((unsigned char)*c) : '_';
    }
    text_view value = sim_flyway_setting(settings, key, variable);
    if (value.ptr == NULL) {
        text_format(error,
                    "%s:%zu: the placeholder ${%.*s} has no value. Set the variable %s, or write "
                    "flyway.%s=VALUE or flyway.placeholderReplacement=false in a file flyway.conf "
                    "in the schema's folder",
                    file->path, sim_schema_line(file, name.ptr), TEXT_ARG(name), variable, key);
    }
    text_put(out, value);
    free(key);
    free(variable);
    return value.ptr != NULL;
}

bool sim_flyway_expand(struct sim_schema_file *file, const char *settings, struct text *error) {
    const char *variable = "FLYWAY_PLACEHOLDER_REPLACEMENT";
    if (text_is(sim_flyway_setting(settings, "placeholderReplacement", variable), "false")) {
        return true;
    }
    struct text out = {0};
    const char *copied = file->text;
    bool is_complete = true;
    for (const char *at = copied; is_complete && (at = strstr(at, "${")) != NULL; at += 2) {
        text_view name = {at + 2, strcspn(at + 2, "{}\"', \n")};
        if (name.len > 0 && name.ptr[name.len] == '}') {
            text_put(&out, text_between(copied, at));
            is_complete = put_value(file, name, settings, &out, error);
            copied = name.ptr + name.len + 1;
        }
    }
    text_add(&out, copied);
    free(file->text);
    file->text = text_terminate(&out);
    return is_complete;
}
