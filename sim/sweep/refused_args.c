/* Points at the argument in the scenario that an exporter has rejected. The plugin interface gives
 * an exporter's error only as text, in the forms that exporters/common/args.h defines. */
#include "sim/sweep/refused_args.h"

#include "exporters/common/args.h"
#include "exporters/loader/loader.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/scenario_errors.h"
#include "sim/scenario/scenario_locate.h"
#include "sim/scenario/schema_fields.h"

#include <string.h>

#define KEYS_MAX 64
#define KEY_MAX 64

struct names {
    char text[KEYS_MAX][KEY_MAX];
    const char *list[KEYS_MAX];
    size_t count;
};

static void collect(const struct sim_table *table, const char *prefix, struct names *names) {
    for (size_t i = 0; i < table->count && names->count < KEYS_MAX; i++) {
        char *name = names->text[names->count];
        int n = snprintf(name, KEY_MAX, "%s%s%s", prefix, prefix[0] == '\0' ? "" : ".",
                         table->fields[i].key);
        if (n < 0 || n >= KEY_MAX) {
            continue;
        }
        names->list[names->count++] = name;
        if (table->fields[i].table != NULL) {
            collect(table->fields[i].table, name, names);
        }
    }
}

static const char *nearest_argument(const char *type_name, const char *word, struct names *names) {
    const struct sim_exporter_type *type = sim_exporter_type(type_name);
    if (type == NULL || type->args == NULL) {
        return NULL;
    }
    collect(type->args, "", names);
    return sim_nearest(word, names->list, names->count);
}

/* The key that `reason` is about: in quotes if it is unknown, else up to the colon. */
static bool key_of(const char *reason, bool unknown, char *out, size_t size) {
    const char *at = unknown ? reason + strlen(EXPORTER_ARGS_UNKNOWN) : reason;
    size_t len = strcspn(at, unknown ? "\"" : ":");
    if (len >= size || at[len] == '\0' || memchr(at, ' ', len) != NULL) {
        return false;
    }
    memcpy(out, at, len);
    out[len] = '\0';
    return true;
}

static void complain(const struct sim_scenario *scenario, uint32_t exporter, const char *reason,
                     FILE *out) {
    const char *type = scenario->exporters[exporter].type;
    char where[200], message[300], help[120];
    char key[100] = "";
    struct names names = {.count = 0};
    bool unknown = strncmp(reason, EXPORTER_ARGS_UNKNOWN, strlen(EXPORTER_ARGS_UNKNOWN)) == 0;
    bool named = key_of(reason, unknown, key, sizeof key) && strcmp(key, "args") != 0;
    snprintf(where, sizeof where, "exporters[%u].args%s%s", exporter, named ? "." : "",
             named ? key : "");
    const char *rest = named && !unknown ? reason + strlen(key) + 2 : reason;
    snprintf(message, sizeof message, "%s rejects this value: %s", type, rest);
    const char *nearest = unknown && named ? nearest_argument(type, key, &names) : NULL;
    if (nearest != NULL) {
        snprintf(help, sizeof help, "did you mean `%s`?", nearest);
    } else {
        snprintf(help, sizeof help, "`waggle explain %s` shows its args", type);
    }
    struct sim_complaint complaint = {SIM_WG_ARGS, where, unknown, message, help};
    sim_scenario_complain_with(scenario->path, scenario->overrides, &complaint, out);
}

bool cli_explain_refusal(const struct sim_scenario *scenario, const char *message, FILE *out) {
    for (uint32_t i = 0; message != NULL && i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        struct wg_exporter_spec spec = {
            .id = exporter->id, .type = exporter->type, .path = exporter->path};
        const char *error = spec.type == NULL ? NULL : wg_loader_configure_error(&spec, message);
        if (error != NULL) {
            complain(scenario, i, error, out);
            return true;
        }
    }
    return false;
}
