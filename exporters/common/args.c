/* Reads are destructive: a key that was understood is removed from its object, so that what is left
 * at the end is what the user misspelt. */
#include "exporters/common/args.h"

#include "exporters/common/names.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const int64_t MS = 1000000;

void exporter_args_fail(struct exporter_args *args, const char *format, ...) {
    if (args->failed) {
        return;
    }
    args->failed = true;
    va_list list;
    va_start(list, format);
    vsnprintf(args->message, sizeof args->message, format, list);
    va_end(list);
}

bool exporter_args_parse(struct exporter_args *args, struct wg_exporter_str json) {
    *args = (struct exporter_args){.root = NULL};
    json_error_t error;
    args->root = json.len == 0 ? json_object()
                               : json_loadb(json.ptr, (size_t)json.len, JSON_REJECT_DUPLICATES,
                                            &error);
    if (args->root == NULL) {
        exporter_args_fail(args, "args: %s", error.text);
    } else if (!json_is_object(args->root)) {
        exporter_args_fail(args, "args: expected an object");
    }
    return !args->failed;
}

void exporter_args_free(struct exporter_args *args) {
    json_decref(args->root);
    args->root = NULL;
}

/* The value of `key` with a reference of its own, removed from `object`; NULL = absent. */
static json_t *take(struct exporter_args *args, json_t *object, const char *key) {
    json_t *value = args->failed ? NULL : json_object_get(object, key);
    if (value != NULL) {
        json_incref(value);
        json_object_del(object, key);
    }
    return value;
}

/* Like take, but digits in quotes become a number, as in Spring. */
static json_t *take_number(struct exporter_args *args, json_t *object, const char *key) {
    json_t *value = take(args, object, key);
    uint64_t number;
    if (!json_is_string(value) || !cli_parse_u64(json_string_value(value), INT64_MAX, &number)) {
        return value;
    }
    json_decref(value);
    return json_integer((json_int_t)number);
}

void exporter_args_int(struct exporter_args *args, json_t *object, const char *key,
                       const char *path, int64_t least, int64_t *value) {
    json_t *found = take_number(args, object, key);
    if (found == NULL) {
        return;
    }
    if (!json_is_integer(found) || json_integer_value(found) < least) {
        exporter_args_fail(args, "%s: expected a whole number of at least %" PRId64 "", path,
                           least);
    } else {
        *value = json_integer_value(found);
    }
    json_decref(found);
}

void exporter_args_duration(struct exporter_args *args, json_t *object, const char *key,
                            const char *path, int64_t *value) {
    json_t *found = take_number(args, object, key);
    if (found == NULL) {
        return;
    }
    int64_t ns = -1;
    if (json_is_string(found)) {
        ns = sim_quantity_value(&sim_durations, json_string_value(found));
    } else if (json_is_integer(found) && json_integer_value(found) >= 0 &&
               json_integer_value(found) <= 86400) {
        ns = json_integer_value(found) * 1000 * MS;
    }
    if (ns < 0 || ns > INT64_MAX / 2) {
        exporter_args_fail(args, "%s: expected a duration such as \"50ms\" or \"1s\"", path);
    } else {
        *value = ns;
    }
    json_decref(found);
}

void exporter_args_choice(struct exporter_args *args, json_t *object, const char *key,
                          const char *path, const char *const *names, uint32_t *value) {
    json_t *found = take(args, object, key);
    if (found == NULL) {
        return;
    }
    const char *text = json_is_string(found) ? json_string_value(found) : "";
    uint32_t i = 0;
    while (names[i] != NULL && strcmp(names[i], text) != 0) {
        i++;
    }
    if (names[i] == NULL) {
        exporter_args_fail(args, "%s: unknown value \"%s\"", path, text);
    } else {
        *value = i;
    }
    json_decref(found);
}

void exporter_args_end(struct exporter_args *args, json_t *object, const char *prefix) {
    const char *key;
    json_t *value;
    json_object_foreach(object, key, value) {
        exporter_args_fail(args, EXPORTER_ARGS_UNKNOWN "%s%s\"", prefix, key);
    }
}

void exporter_args_bool(struct exporter_args *args, json_t *object, const char *key,
                        const char *path, bool *value) {
    json_t *found = take(args, object, key);
    const char *word = json_is_string(found) ? json_string_value(found) : "";
    if (json_is_boolean(found) || strcmp(word, "true") == 0 || strcmp(word, "false") == 0) {
        *value = json_is_true(found) || word[0] == 't';
    } else if (found != NULL) {
        exporter_args_fail(args, "%s: expected true or false", path);
    }
    json_decref(found);
}

void exporter_args_text(struct exporter_args *args, json_t *object, const char *key,
                        const char *path, char *value, size_t room) {
    json_t *found = take(args, object, key);
    if (json_is_string(found) && json_string_length(found) < room) {
        snprintf(value, room, "%s", json_string_value(found));
    } else if (found != NULL) {
        exporter_args_fail(args, "%s: expected a string of at most %zu bytes", path, room - 1);
    }
    json_decref(found);
}

void exporter_args_flags(struct exporter_args *args, const char *key, const char *const *names,
                         uint32_t *bits) {
    json_t *list = take(args, args->root, key);
    if (list != NULL && !json_is_array(list)) {
        exporter_args_fail(args, "%s: expected a list of names", key);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *one = json_pack("{sO}", key, json_array_get(list, i));
        uint32_t number = 0;
        exporter_args_choice(args, one, key, key, names, &number);
        *bits |= 1u << number;
        json_decref(one);
    }
    json_decref(list);
}

void exporter_args_leave(struct exporter_args *args, json_t *object, const char *prefix) {
    exporter_args_end(args, object, prefix);
    json_decref(object);
}

json_t *exporter_args_enter(struct exporter_args *args, json_t *object, const char *key) {
    json_t *found = take(args, object, key);
    if (found != NULL && !json_is_object(found)) {
        exporter_args_fail(args, "%s: expected an object", key);
        json_decref(found);
        return NULL;
    }
    return found;
}

/* A number without a unit is in bytes; -1 if the text is invalid. */
static int64_t parse_size(const char *text) {
    uint64_t bytes;
    return cli_parse_u64(text, INT64_MAX, &bytes) ? (int64_t)bytes
                                                  : sim_quantity_value(&sim_sizes, text);
}

void exporter_args_size(struct exporter_args *args, json_t *object, const char *key,
                        const char *path, int64_t *bytes) {
    json_t *found = take(args, object, key);
    if (found == NULL) {
        return;
    }
    int64_t size = json_is_string(found) ? parse_size(json_string_value(found))
                                         : json_integer_value(found);
    if (size < 1) {
        exporter_args_fail(args, "%s: expected a size such as \"64KiB\" or a number of bytes",
                           path);
    } else {
        *bytes = size;
    }
    json_decref(found);
}

void exporter_args_bulk(struct exporter_args *args, struct exporter_bulk *bulk) {
    json_t *found = exporter_args_enter(args, args->root, "bulk");
    if (found != NULL) {
        exporter_args_int(args, found, "size", "bulk.size", 1, &bulk->size);
        exporter_args_duration(args, found, "delay", "bulk.delay", &bulk->delay_ns);
        exporter_args_size(args, found, "memoryLimit", "bulk.memoryLimit", &bulk->memory_limit);
        exporter_args_end(args, found, "bulk.");
        json_decref(found);
    }
}

/* Sets one bit of `mask` per listed name. */
static void read_names(struct exporter_args *args, json_t *filter, const char *key,
                       int (*number_of)(const char *name), uint64_t *mask, uint32_t words) {
    json_t *list = take(args, filter, key);
    if (list == NULL) {
        return;
    }
    memset(mask, 0, words * sizeof *mask);
    if (!json_is_array(list)) {
        exporter_args_fail(args, "filter.%s: expected a list of names", key);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *name = json_string_value(json_array_get(list, i));
        int number = name == NULL ? -1 : number_of(name);
        if (number < 0) {
            exporter_args_fail(args, "filter.%s: unknown name \"%s\"", key, name == NULL ? "" : name);
            break;
        }
        mask[number / 64] |= (uint64_t)1 << (number % 64);
    }
    json_decref(list);
}

void exporter_args_filter(struct exporter_args *args, struct wg_exporter_filter *filter) {
    memset(filter, 0xFF, sizeof *filter);
    filter->struct_size = sizeof *filter;
    filter->reserved = 0;
    json_t *found = exporter_args_enter(args, args->root, "filter");
    if (found != NULL) {
        read_names(args, found, "recordTypes", exporter_record_type, &filter->record_types, 1);
        read_names(args, found, "valueTypes", exporter_value_type, filter->value_types, 4);
        exporter_args_end(args, found, "filter.");
        json_decref(found);
    }
}

int32_t exporter_args_apply(struct exporter_args *args, const struct wg_exporter_host *host,
                            struct wg_exporter_ctx *ctx, const struct wg_exporter_filter *filter) {
    exporter_args_end(args, args->root, "");
    int32_t result = WG_EXPORTER_FATAL;
    if (args->failed) {
        struct wg_exporter_str text = {args->message, strlen(args->message)};
        host->log(ctx, 0, text);
    } else {
        result = host->set_filter(ctx, filter);
    }
    exporter_args_free(args);
    return result;
}
