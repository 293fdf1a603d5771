/* The settings of an index. However they were written, they are kept and shown as real engines show
 * them: nested under "index", with texts for values. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"

/* Those that have an effect here, and those that change nothing that a request could see. */
#define ACCEPTED                                                                                   \
    "number_of_shards,lifecycle.name,mapping.total_fields.limit,max_*,number_of_replicas,"         \
    "number_of_routing_shards,auto_expand_replicas,refresh_interval,codec,priority,analysis.*,"    \
    "translog.*,routing.allocation.*,queries.*,query.*,merge.*,store.*,search.*,indexing.*,"       \
    "unassigned.*,write.*,requests.*,soft_deletes.*,similarity.*,highlight.*,mapping.nested_*,"    \
    "lifecycle.rollover_alias,plugins.index_state_management.*"

enum { LONGEST_NAME = 255 };

struct walk {
    struct text name; /* of the setting, with dots */
    bool (*visit)(struct walk *walk, text_view name, text_view value);
    const struct search_engine *engine;
    struct search_refusal *refusal;
    struct text *settings;
};

/* Visits each setting by its name without "index.". */
static bool walk_over(struct walk *walk, text_view object) {
    size_t len = walk->name.len;
    bool good = true;
    for (struct scan member = scan_members(object); good && scan_next(&member);) {
        walk->name.len = len;
        text_add(&walk->name, len == 0 ? "" : ".");
        text_put(&walk->name, member.name);
        text_view name = text_all(&walk->name), inner = name;
        good = scan_begins(member.value, '{')
                   ? walk_over(walk, member.value)
                   : walk->visit(walk, text_is(text_cut(&inner, '.'), "index") ? inner : name,
                                 member.value);
    }
    return good;
}

static bool check_one(struct walk *walk, text_view name, text_view value) {
    const char *foreign = walk->engine->options->is_opensearch ? "lifecycle.*" : "plugins.*";
    if (name.len > LONGEST_NAME || search_name_fits(text_of(foreign), name)) {
        return search_refuse(walk->refusal, 400, "settings_exception",
                             "unknown setting [index.%.*s]", TEXT_ARG(name));
    }
    bool is_off = text_is(value, "null") ||
                  (search_name_fits(text_of("blocks.*,hidden,mapping.ignore_malformed"), name) &&
                   text_is(scan_text(value), "false"));
    return is_off || search_name_fits(text_of(ACCEPTED), name) ||
           search_not_simulated(walk->refusal, "settings_exception",
                                "the setting [index.%.*s] is unknown or not simulated",
                                TEXT_ARG(name));
}

bool search_settings_check(const struct search_engine *engine, text_view json,
                           struct search_refusal *refusal) {
    struct walk walk = {.visit = check_one, .engine = engine, .refusal = refusal};
    bool good = walk_over(&walk, json);
    text_free(&walk.name);
    return good;
}

static void put_nested(struct text *out, text_view name, text_view value) {
    if (name.len > 0) {
        text_view step = text_cut(&name, '.');
        text_format(out, "{\"%.*s\":", TEXT_ARG(step));
        put_nested(out, name, value);
        text_add(out, "}");
    } else if (strchr("\"[n", value.ptr[0]) != NULL) {
        text_put(out, value);
    } else {
        text_format(out, "\"%.*s\"", TEXT_ARG(value));
    }
}

/* A null resets a setting. */
static void put_without_nulls(struct text *out, text_view object) {
    text_add(out, "{");
    for (struct scan member = scan_members(object); scan_next(&member);) {
        size_t before = out->len;
        text_comma(out);
        text_format(out, "\"%.*s\":", TEXT_ARG(member.name));
        size_t value_at = out->len;
        if (scan_begins(member.value, '{')) {
            put_without_nulls(out, member.value);
        } else {
            text_put(out, member.value);
        }
        text_view value = text_between(out->ptr + value_at, out->ptr + out->len);
        out->len = text_is(value, "null") || text_is(value, "{}") ? before : out->len;
    }
    text_add(out, "}");
}

static bool merge_one(struct walk *walk, text_view name, text_view value) {
    struct text patch = {.ptr = NULL}, merged = {.ptr = NULL};
    text_add(&patch, "{\"index\":");
    put_nested(&patch, name, value);
    text_add(&patch, "}");
    scan_merge(&merged, text_all(walk->settings), text_all(&patch));
    walk->settings->len = 0;
    put_without_nulls(walk->settings, text_all(&merged));
    text_free(&patch);
    text_free(&merged);
    return true;
}

void search_settings_merge(struct text *settings, text_view json) {
    struct walk walk = {.visit = merge_one, .settings = settings};
    text_add(settings, settings->len == 0 ? "{}" : "");
    walk_over(&walk, json);
    text_free(&walk.name);
}

text_view search_setting(const struct text *settings, const char *name) {
    return scan_path(scan_get(text_all(settings), "index"), text_of(name));
}
