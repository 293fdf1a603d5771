/* See load_record_kind.h. */
#include "sim/scenario/load_record_kind.h"

#include "reports/import/import_value.h"
#include "waggle/record.h"

#include <string.h>

enum { NUMBERS = 255 };

static const char *take_record_type(const char *text, struct sim_record_kind *kind) {
    static const uint8_t types[] = {WG_EVENT, WG_COMMAND, WG_REJECTION};
    for (size_t i = 0; i < SIM_COUNT_OF(types); i++) {
        const char *name = wg_record_type_name(types[i]);
        if (strncmp(text, name, strlen(name)) == 0 && text[strlen(name)] == '.') {
            kind->record_type = types[i];
            return text + strlen(name) + 1;
        }
    }
    kind->record_type = SIM_RECORD_TYPE_ANY;
    return text;
}

/* Suggests an intent of that value type, or a value type if it is negative. */
static void suggest(struct sim_diagnostic *entry, const char *word, uint32_t protocol, int type) {
    const char *names[NUMBERS];
    size_t count = 0;
    for (uint8_t i = 0; i < (uint8_t)NUMBERS; i++) {
        const char *name =
            type < 0 ? wg_value_type_name(i) : wg_intent_name_in(protocol, (uint8_t)type, i);
        if (name != NULL) {
            names[count++] = name;
        }
    }
    sim_help_nearest(entry, word, names, count);
}

/* Versions of Zeebe give some numbers to different intents. */
static int find_intent(uint32_t protocol, uint8_t type, const char *name) {
    int intent = wg_import_intent(type, name);
    const char *known = intent < 0 ? NULL : wg_intent_name_in(protocol, type, (uint8_t)intent);
    return intent == NUMBERS || (known != NULL && strcmp(known, name) != 0) ? -1 : intent;
}

SIM_READER(sim_read_record_kind) {
    struct sim_record_kind *kind = (void *)((char *)target + field->offset);
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    const char *rest = take_record_type(text, kind);
    const char *dot = strchr(rest, '.');
    if (dot == NULL || strlen(text) >= sizeof kind->name) {
        sim_diagnostic_help(sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                                           "`%.60s` is not a kind of record", text),
                            "write a value type and an intent, as in `JOB.COMPLETED`");
        return;
    }
    char word[sizeof kind->name];
    snprintf(word, sizeof word, "%.*s", (int)(dot - rest), rest);
    uint32_t protocol = wg_zeebe_traits[loader->scenario->cluster.version].protocol;
    int type = wg_import_value_type(word);
    int intent = type < 0 ? -1 : find_intent(protocol, (uint8_t)type, dot + 1);
    if (type < 0) {
        suggest(sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown value type `%s`", word),
                word, protocol, type);
    } else if (intent < 0) {
        suggest(sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "%s has no intent `%s`", word,
                               dot + 1),
                dot + 1, protocol, type);
    }
    kind->value_type = (uint8_t)type;
    kind->intent = (uint8_t)intent;
    snprintf(kind->name, sizeof kind->name, "%s", text);
}
