/* See variant_args.h. */
#include "sim/kit/target/variant_args.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/scenario/yaml_write.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A broker ignores case and hyphens in the names of a JAR's args. */
static bool is_same_name(const struct kit_target *target, const char *one, const char *other) {
    if (!kit_target_is_jar(target)) {
        return strcmp(one, other) == 0;
    }
    for (;; one++, other++) {
        one += strspn(one, "-_");
        other += strspn(other, "-_");
        if (*one == '\0' || tolower((unsigned char)*one) != tolower((unsigned char)*other)) {
            return *one == *other;
        }
    }
}

const char *kit_key_in(const struct kit_target *target, json_t *object, const char *name) {
    const char *key;
    json_t *unused;
    json_object_foreach(object, key, unused) {
        if (is_same_name(target, key, name)) {
            return key;
        }
    }
    return NULL;
}

static void set_path(const struct kit_target *target, json_t *args, const char *path,
                     const json_t *value) {
    size_t len = kit_key_in(target, args, path) != NULL ? strlen(path) : strcspn(path, ".");
    char *first = cli_text("%.*s", (int)len, path);
    const char *key =
        kit_key_in(target, args, first) != NULL ? kit_key_in(target, args, first) : first;
    if (path[len] == '\0') {
        json_object_set_new(args, key, json_deep_copy(value));
    } else {
        if (!json_is_object(json_object_get(args, key))) {
            json_object_set_new(args, key, json_object());
        }
        set_path(target, json_object_get(args, key), path + len + 1, value);
    }
    free(first);
}

/* One scalar, because the values are the user's, and only the scenario's loader may reject them. */
json_t *kit_variant_args(const struct kit_target *target, const json_t *variant) {
    const char *name;
    json_t *value, *args = json_loads(target->exporter->args_json, JSON_ALLOW_NUL, NULL);
    json_object_foreach((json_t *)(uintptr_t)variant, name, value) {
        set_path(target, args, name, value);
    }
    char *json = json_dumps(args, JSON_COMPACT);
    struct text yaml = {0};
    FILE *out = sim_must(open_memstream(&yaml.ptr, &yaml.len));
    sim_yaml_write_json(json != NULL ? json : target->exporter->args_json, target->source->secrets,
                        out);
    fclose(out);
    json_t *scalar = json_string_nocheck(yaml.ptr);
    text_free(&yaml);
    free(json);
    json_decref(args);
    return scalar;
}
