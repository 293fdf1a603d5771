/* See builtin_args.h. Only keys in the exporter's table are copied, so no secret can be. Whether a
 * value is valid is decided by the exporter itself. */
#include "sim/scenario/builtin_args.h"

#include "exporters/camunda/camunda.h"
#include "exporters/elasticsearch/elasticsearch.h"
#include "exporters/rdbms/rdbms.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/search_versions.h"
#include "sim/zeebe/deployment/setting_impact.h"
#include "sim/zeebe/spring/spring_names.h"

#include <stdlib.h>

struct conversion {
    const char *type;
    uint32_t version;
    json_t *root, *dropped;
};

/* --- asking the exporter ---------------------------------------------------------------------- */

static struct wg_exporter_str give_args(struct wg_exporter_ctx *ctx) {
    return text_of((const char *)ctx);
}

static int32_t accept_filter(struct wg_exporter_ctx *ctx, const struct wg_exporter_filter *filter) {
    (void)ctx, (void)filter;
    return WG_EXPORTER_OK;
}

static void discard_log(struct wg_exporter_ctx *ctx, int32_t level, struct wg_exporter_str text) {
    (void)ctx, (void)level, (void)text;
}

/* These are the only host functions that `configure` of these exporters calls. */
static bool is_accepted(const struct conversion *conversion) {
    static const struct wg_exporter_host host = {.struct_size = sizeof host,
                                                 .args_json = give_args,
                                                 .set_filter = accept_filter,
                                                 .log = discard_log};
    wg_exporter_entry entry = strcmp(conversion->type, "camunda") == 0 ? wg_camunda_exporter
                              : strcmp(conversion->type, "rdbms") == 0 ? wg_rdbms_exporter
                                                                       : wg_elasticsearch_exporter;
    const struct wg_exporter_plugin *plugin = entry(WG_EXPORTER_ABI_MAJOR, WG_EXPORTER_ABI_MINOR);
    void *json = sim_must(json_dumps(conversion->root, JSON_COMPACT));
    void *instance = plugin->create(&host, json);
    bool is_valid = plugin->configure(instance) == WG_EXPORTER_OK;
    plugin->destroy(instance);
    free(json);
    return is_valid;
}

/* --- converting ------------------------------------------------------------------------------- */

static bool is_one_of(const char *key, const char *const *names) {
    while (*names != NULL &&
           !sim_spring_is_alike(sim_spring_name_of(key), sim_spring_name_of(*names))) {
        names++;
    }
    return *names != NULL;
}

/* NULL if one of the names is a placeholder. */
static json_t *resolved_names(json_t *value) {
    json_t *names = sim_search_arg_names(value);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (name != NULL && strstr(name, "${") != NULL) {
            json_decref(names);
            return NULL;
        }
    }
    return names;
}

/* Variables make strings of all values. A new value, or NULL. */
static json_t *typed(const struct sim_field *field, json_t *value) {
    const char *text = json_string_value(value);
    uint64_t number;
    if (field->shape == SIM_SHAPE_NAMES) {
        return resolved_names(value);
    }
    if (field->shape == SIM_SHAPE_TEXT && json_is_integer(value)) {
        return json_sprintf("%" JSON_INTEGER_FORMAT, json_integer_value(value));
    }
    if (text == NULL || field->shape == SIM_SHAPE_TEXT) {
        return text != NULL && strchr(text, '$') != NULL ? NULL : json_deep_copy(value);
    }
    if (field->words != NULL) {
        int flag = sim_deployment_flag(text);
        return flag < 0 ? json_deep_copy(value) : json_boolean(flag);
    }
    if (cli_parse_u64(text, INT64_MAX, &number)) {
        return json_integer((json_int_t)number);
    }
    /* The keys of 8.8 take a duration where arguments take milliseconds. */
    bool is_time = strstr(field->key, "Runs") != NULL || strstr(field->key, "Timeout") != NULL;
    int64_t ns = is_time ? sim_compact_quantity_value(&sim_durations, text) : -1;
    return ns >= 0 ? json_integer(ns / 1000000) : json_deep_copy(value);
}

/* The settings of the relational database are bound by Spring: a number without a unit is in
 * milliseconds, and the spelling of a word does not matter. */
static json_t *typed_by_spring(const struct sim_field *field, json_t *value) {
    json_t *plain = typed(field, value), *bound = NULL;
    if (field->shape == SIM_SHAPE_ARG_DURATION && json_is_integer(plain)) {
        bound = json_sprintf("%" JSON_INTEGER_FORMAT "ms", json_integer_value(plain));
    }
    for (size_t i = 0; json_is_string(plain) && field->words != NULL && i < field->words->count;
         i++) {
        const char *word[] = {field->words->names[i], NULL};
        bound = bound == NULL && is_one_of(json_string_value(plain), word) ? json_string(word[0])
                                                                           : bound;
    }
    if (bound == NULL) {
        return plain;
    }
    json_decref(plain);
    return bound;
}

/* False, and nothing is changed, if the exporter rejects the value. */
static bool try_value(struct conversion *conversion, const struct sim_field *field, json_t *value,
                      json_t *args) {
    json_t *earlier = json_incref(json_object_get(args, field->key));
    json_t *own = strcmp(conversion->type, "rdbms") == 0 ? typed_by_spring(field, value)
                                                         : typed(field, value);
    bool is_valid = json_object_set_new(args, field->key, own) == 0 && is_accepted(conversion);
    if (!is_valid) {
        json_object_del(args, field->key);
        json_object_set(args, field->key, earlier);
    }
    json_decref(earlier);
    return is_valid;
}

static void convert_section(struct conversion *conversion, const struct sim_table *table,
                            json_t *configured, json_t *args, const char *path);

/* False: it is not simulated. */
static bool convert(struct conversion *conversion, const struct sim_field *field, json_t *value,
                    json_t *args, const char *path) {
    /* Nothing else in a run would create the schema. */
    static const char *const unsupported[] = {"createSchema", "quirks", NULL};
    if (is_one_of(field->key, unsupported)) {
        return json_is_true(value) || sim_deployment_flag(json_string_value(value)) == 1;
    }
    if (!sim_search_arg_exists(conversion->version, field->key)) {
        return false;
    }
    if (field->table != NULL && json_is_object(value)) {
        if (json_object_get(args, field->key) == NULL) {
            json_object_set_new(args, field->key, json_object());
        }
        json_t *section = json_object_get(args, field->key);
        convert_section(conversion, field->table, value, section, path);
        if (json_object_size(section) == 0) {
            json_object_del(args, field->key);
        }
        return true;
    }
    return try_value(conversion, field, value, args);
}

static void convert_section(struct conversion *conversion, const struct sim_table *table,
                            json_t *configured, json_t *args, const char *path) {
    /* The simulated service takes their place. */
    static const char *const of_connection[] = {
        "url", "urls", "authentication", "username", "password", "type", NULL};
    const char *key;
    json_t *value;
    json_object_foreach(configured, key, value) {
        char inner[160];
        const struct sim_field *field = sim_search_arg_like(table, key);
        snprintf(inner, sizeof inner, "%.70s%s%.70s", path, path[0] == '\0' ? "" : ".",
                 field != NULL ? field->key : key);
        bool is_empty = json_is_string(value) && json_string_length(value) == 0;
        bool is_connection = is_one_of(key, of_connection) && strcmp(path, "asyncReplication") != 0;
        if (!is_empty && !is_connection &&
            (field == NULL || !convert(conversion, field, value, args, inner))) {
            json_object_set_new_nocheck(
                conversion->dropped, inner,
                json_integer(sim_setting_impact(inner, SIM_IMPACT_EXPORTING)));
        }
    }
}

json_t *sim_builtin_args(const char *type, json_t *configured, uint32_t version, json_t *dropped) {
    struct conversion conversion = {type, version, json_object(), dropped};
    /* Twice, because an argument may be valid only together with a later one. */
    for (int pass = 0; pass < 2; pass++) {
        json_object_clear(dropped);
        convert_section(&conversion, sim_exporter_type(type)->args, configured, conversion.root,
                        "");
    }
    return conversion.root;
}
