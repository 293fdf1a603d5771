/* Names the exporter in a summary, and abridges lists of names. */
#include "sim/kit/target/naming.h"

#include "reports/phrase.h"
#include "sim/base/junit_caller.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"

#include <ctype.h>
#include <stdlib.h>
#include <sys/stat.h>

#define SEPARATOR ", "
enum { ROW_WIDTH = WG_OVERVIEW_COLUMNS - sizeof "  not checked  " };

static const char *after_last(const char *text, char mark) {
    const char *found = strrchr(text, mark);
    return found != NULL && found[1] != '\0' ? found + 1 : text;
}

/* The first word that names a file, apart from an interpreter's absolute path. Other words could be
 * passwords. */
static const char *main_word(const struct kit_target_words *given) {
    struct stat info;
    for (uint32_t i = given->words[0][0] == '/'; i < given->count; i++) {
        if (stat(given->words[i], &info) == 0 && S_ISREG(info.st_mode)) {
            return given->words[i];
        }
    }
    return given->words[0];
}

struct kit_naming kit_naming_of(const struct kit_target_words *given,
                                const struct kit_target *target) {
    struct kit_naming naming = {.id = target->exporter->id,
                                .is_scenario = kit_target_is_scenario(given)};
    json_t *program = json_loads(target->exporter->program_json, 0, NULL);
    const char *class_name = json_string_value(json_object_get(program, "className"));
    snprintf(naming.name, sizeof naming.name, "%s",
             class_name != NULL              ? after_last(class_name, '.')
             : kit_target_is_scenario(given) ? naming.id
                                             : after_last(main_word(given), '/'));
    bool takes_scenario_name = class_name == NULL && naming.is_scenario;
    bool is_one_of_several = takes_scenario_name && target->source->exporter_count > 1;
    snprintf(naming.package, sizeof naming.package, "%s%s%s",
             takes_scenario_name ? target->source->name : naming.name, is_one_of_several ? "." : "",
             is_one_of_several ? naming.id : "");
    json_decref(program);
    return naming;
}

/* An ID such as `mine` is also a word, so it is replaced only after one of these. */
static const struct mention {
    const char *before, *after, *kept;
} mentions[] = {{"Exporter ", "", ""},
                {"exporter ", "", ""},
                {"exporter \"", "\"", ""},
                {"sink of ", "", "sink of "},
                {" on ", "", " on "}};

static size_t length_of_mention(const struct mention *mention, const char *id, const char *text) {
    struct wg_phrase words = wg_phrase("%s%s%s", mention->before, id, mention->after);
    size_t len = strlen(words.text);
    bool is_found = strncmp(text, words.text, len) == 0 && !isalnum((unsigned char)text[len]) &&
                    text[len] != '-' && text[len] != '_' &&
                    !(text[len] == '.' && isalnum((unsigned char)text[len + 1])); /* a file */
    return is_found ? len : 0;
}

char *kit_with_name(const struct kit_naming *naming, const char *text) {
    size_t count = strcmp(naming->id, naming->name) == 0 ? 0 : sizeof mentions / sizeof *mentions;
    struct text out = {0};
    while (*text != '\0') {
        size_t len = 0;
        for (size_t i = 0; i < count && len == 0; i++) {
            len = length_of_mention(&mentions[i], naming->id, text);
            if (len > 0) {
                text_format(&out, "%s%s", mentions[i].kept, naming->name);
            }
        }
        text_put(&out, (text_view){text, len == 0});
        text += len == 0 ? 1 : len;
    }
    return text_terminate(&out);
}

static size_t count_separators(const char *names) {
    size_t count = 0;
    for (names = strstr(names, SEPARATOR); names != NULL; names = strstr(names + 1, SEPARATOR)) {
        count++;
    }
    return count;
}

/* The end of the names that are shown, which are at least one. */
static const char *end_of_shown(const char *names, size_t used) {
    const char *end = names + strlen(names);
    if (sim_is_verbose() || used + strlen(names) <= ROW_WIDTH || count_separators(names) < 2) {
        return end;
    }
    end = strstr(names, SEPARATOR);
    for (const char *at = end; at != NULL; at = strstr(at + 1, SEPARATOR)) {
        end = used + (size_t)(at - names) + strlen(" and 100 more") <= ROW_WIDTH ? at : end;
    }
    return end;
}

struct wg_overview_row *kit_add_list(struct wg_overview *overview, enum wg_row_kind kind,
                                     const char *label, const char *before, const char *names,
                                     const char *after) {
    const char *end = end_of_shown(names, strlen(before) + strlen(after));
    struct wg_phrase more = {""};
    if (*end != '\0') {
        more = wg_phrase(" and %zu more", count_separators(end));
    }
    return wg_overview_add(overview, kind, label, "%s%.*s%s%s", before, (int)(end - names), names,
                           more.text, after);
}

void kit_set_verbose_hint(struct wg_overview *overview) {
    static struct wg_phrase hint; /* a summary does not own it */
    if (sim_caller_is_junit()) {
        char *command = sim_junit_command(SIM_JUNIT_VERBOSE, "");
        hint = wg_phrase("`%s`", command);
        overview->verbose_hint = hint.text;
        free(command);
    }
}
