/* See stated_settings.h. Listing and leaving out are the same walk, so their numbers agree. */
#include "sim/scenario/stated_settings.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/os/attached_overlay.h"
#include "sim/os/secrets/secrets.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/overlay.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/schema_fields.h"
#include "sim/scenario/search_versions.h"
#include "sim/scenario/writer.h"
#include "sim/world/spec/step_table.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define MODEL_KEYS "preset version costs date deployments spareBrokers sparePartitions"
#define SHAPE_KEYS "brokers partitions replicationFactor"
#define SINK_KEYS                                                                                  \
    "sink latency maxRequestSize syncEvery refresh diskSize maxMessageSize capacity readBatch "    \
    "readEvery replicationLag"

struct sim_omission {
    const char *choice;
    struct sim_settings seen;
    int32_t places[SIM_EXPORTERS_MAX];
};

/* Where a walk is. */
struct place {
    struct sim_omission *omission;
    enum sim_setting_kind kind;
    struct wg_phrase prefix, name; /* the key is both together */
    const char *owner;
};

static char *copy_or_null(const char *text) {
    return text != nullptr ? sim_must_copy(text) : nullptr;
}

static struct place below(struct place place, const char *key) {
    wg_phrase_add(&place.name, "%s%s", place.name.text[0] != '\0' ? "." : "", key);
    return place;
}

/* Lists the setting, and returns whether it is left out. */
static bool meet(const struct place *place, const char *value, const char *standard) {
    struct sim_settings *seen = &place->omission->seen;
    uint32_t number = seen->count++;
    seen->numbers = seen->count;
    seen->all = sim_must_realloc(seen->all, seen->count * sizeof *seen->all);
    seen->all[number] = (struct sim_setting){
        .kind = place->kind,
        .number = number,
        .key = sim_must_copy(wg_phrase("%s%s", place->prefix.text, place->name.text).text),
        .name = sim_must_copy(place->name.text),
        .owner = copy_or_null(place->owner),
        .value = copy_or_null(value),
        .standard = standard != nullptr && strchr(standard, ' ') == nullptr ? standard : nullptr};
    const char *choice = place->omission->choice;
    return number < strlen(choice) && choice[number] == SIM_CHOSEN;
}

/* --- keys ------------------------------------------------------------------------------------- */

/* Aliases share nodes, so only copies are changed. */
static struct sim_yaml_node *copy_of(struct sim_yaml_tree *tree, const struct sim_yaml_node *old) {
    struct sim_yaml_node *made = sim_must_alloc(sizeof *made);
    *made = (struct sim_yaml_node){.kind = old->kind,
                                   .line = old->line,
                                   .column = old->column,
                                   .item_count = old->item_count,
                                   .next = tree->all};
    made->items =
        (struct sim_yaml_node **)sim_must_zeros((old->item_count + 1) * sizeof *made->items);
    for (uint32_t i = 0; i < old->item_count; i++) {
        made->items[i] = old->items[i];
    }
    return tree->all = made;
}

static const struct sim_field *field_for(const struct place *place, const struct sim_table *table,
                                         const char *key) {
    bool is_setting = place->kind == SIM_SETTING_OF_SINK ? sim_is_listed(SINK_KEYS, key)
                                                         : !sim_is_listed(MODEL_KEYS, key);
    for (size_t i = 0; is_setting && i < table->count; i++) {
        if (strcmp(table->fields[i].key, key) == 0) {
            return &table->fields[i];
        }
    }
    return nullptr;
}

/* Returns a copy without the chosen keys, and without the mappings that only had those. */
static struct sim_yaml_node *prune(struct sim_yaml_tree *tree, const struct place *place,
                                   const struct sim_table *table, struct sim_yaml_node *mapping) {
    if (mapping->kind != SIM_YAML_MAPPING) {
        return mapping;
    }
    struct sim_yaml_node *made = copy_of(tree, mapping);
    made->item_count = 0;
    for (uint32_t i = 0; i + 1 < mapping->item_count; i += 2) {
        struct sim_yaml_node *key = mapping->items[i], *value = mapping->items[i + 1];
        const struct sim_field *field = field_for(place, table, key->text);
        struct place own = below(*place, key->text);
        bool is_omitted = false;
        if (field != nullptr && field->table != nullptr && field->read != sim_read_latency) {
            value = prune(tree, &own, field->table, value);
            is_omitted = value->item_count == 0 && mapping->items[i + 1]->item_count > 0;
        } else if (field != nullptr) {
            own.kind = sim_is_listed(SHAPE_KEYS, key->text) ? SIM_SETTING_OF_SHAPE : own.kind;
            is_omitted = meet(&own, value->text, field->standard);
        }
        if (!is_omitted) {
            made->items[made->item_count++] = key;
            made->items[made->item_count++] = value;
        }
    }
    return made;
}

static struct sim_yaml_node *prune_sinks(struct sim_omission *omission, struct sim_yaml_tree *tree,
                                         const char *section, const struct sim_yaml_node *list) {
    struct sim_yaml_node *made = copy_of(tree, list);
    for (uint32_t i = 0; i < made->item_count; i++) {
        const struct sim_yaml_node *id = sim_key_in(made->items[i], "id");
        if (id != nullptr && id->text != nullptr) {
            struct place place = {omission, SIM_SETTING_OF_SINK,
                                  wg_phrase("%s.%s.", section, id->text), .owner = id->text};
            made->items[i] = prune(tree, &place, cli_field_find(section)->table, made->items[i]);
        }
    }
    return made;
}

void sim_omit_keys(struct sim_omission *omission, struct sim_yaml_tree *tree) {
    struct sim_yaml_node *root = tree->root;
    for (uint32_t i = 0;
         omission != nullptr && root->kind == SIM_YAML_MAPPING && i + 1 < root->item_count;
         i += 2) {
        const char *section = root->items[i]->text;
        struct sim_yaml_node **value = &root->items[i + 1];
        if (strcmp(section, "cluster") == 0) {
            struct place place = {omission, SIM_SETTING_OF_CLUSTER, .name = {"cluster"}};
            *value = prune(tree, &place, &sim_cluster_keys, *value);
        } else if (sim_is_listed("services exporters", section) &&
                   (*value)->kind == SIM_YAML_SEQUENCE) {
            *value = prune_sinks(omission, tree, section, *value);
        }
    }
}

/* --- args, which may also come from a deployment ------------------------------------------------
 */

bool sim_exporter_is_simulated(const struct sim_exporter_options *exporter) {
    return exporter->type != nullptr && exporter->path == nullptr &&
           exporter->program_json == nullptr && exporter->place == nullptr &&
           exporter->database == nullptr && !exporter->sink.is_remote &&
           !exporter->sink.is_readable;
}

static bool meet_argument(const struct place *place, const json_t *value, const char *standard) {
    char *text = json_is_string(value) ? sim_must_copy(json_string_value(value))
                                       : sim_must(json_dumps(value, JSON_ENCODE_ANY));
    bool is_omitted = meet(place, text, standard);
    free(text);
    return is_omitted;
}

/* An argument without a default, such as a password or a filter, stays. */
static void prune_args(const struct place *place, const struct sim_table *table, json_t *args) {
    const char *key;
    json_t *value;
    void *next;
    json_object_foreach_safe(args, next, key, value) {
        const struct sim_field *field = sim_search_arg_like(table, key);
        struct place own = below(*place, key);
        if (field != nullptr && field->table != nullptr) {
            prune_args(&own, field->table, value);
        } else if (field != nullptr && field->standard != nullptr &&
                   meet_argument(&own, value, field->standard)) {
            json_object_del(args, key);
        }
    }
}

void sim_omit_args(struct sim_omission *omission, struct sim_scenario *scenario) {
    for (uint32_t e = 0; omission != nullptr && e < scenario->exporter_count; e++) {
        struct sim_exporter_options *exporter = &scenario->exporters[e];
        const struct sim_exporter_type *type =
            sim_exporter_is_simulated(exporter) ? sim_exporter_type(exporter->type) : nullptr;
        json_t *args = json_loads(exporter->args_json, JSON_ALLOW_NUL, nullptr);
        if (type != nullptr && type->args != nullptr && args != nullptr) {
            struct place place = {omission, SIM_SETTING_ARGUMENT,
                                  wg_phrase("exporters.%s.args.", exporter->id),
                                  .owner = exporter->id};
            prune_args(&place, type->args, args);
            free(exporter->args_json);
            exporter->args_json = sim_must(json_dumps(args, JSON_COMPACT));
        }
        json_decref(args);
    }
}

/* --- exporters -------------------------------------------------------------------------------- */

/* The experiment without that fault or step covers it. */
static bool is_acted_on(const struct sim_scenario *scenario, int32_t exporter) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        found |= scenario->faults[i].exporter == exporter;
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        found |= step->exporter == exporter || step->source == exporter ||
                 (step->action == SIM_STEP_COPY_SINK && step->copied == exporter);
    }
    return found;
}

static void move(int32_t *exporter, const int32_t *places) {
    *exporter = *exporter >= 0 ? places[*exporter] : *exporter;
}

/* A limit on an exporter that is gone then applies to any, and nothing asks for its value. */
static void move_references(struct sim_scenario *scenario, const int32_t *places) {
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        move(&scenario->faults[i].exporter, places);
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        move(&scenario->steps[i].exporter, places);
        move(&scenario->steps[i].source, places);
        move(&scenario->steps[i].copied, places);
    }
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        move(&scenario->expects[i].exporter, places);
    }
    for (uint32_t i = 0; i < scenario->tolerate_count; i++) {
        move(&scenario->tolerates[i].exporter, places);
    }
}

void sim_omit_exporters(struct sim_omission *omission, struct sim_scenario *scenario) {
    if (omission == nullptr) {
        return;
    }
    int32_t kept = 0;
    for (int32_t e = 0; e < (int32_t)scenario->exporter_count; e++) {
        struct sim_exporter_options *exporter = &scenario->exporters[e];
        struct place place = {
            omission, SIM_SETTING_EXPORTER, {"exporters."}, wg_phrase("%s", exporter->id), nullptr};
        bool is_omitted = scenario->exporter_count > 1 && !is_acted_on(scenario, e) &&
                          meet(&place, nullptr, nullptr);
        omission->places[e] = is_omitted ? -1 : kept;
        if (is_omitted) {
            sim_exporter_options_done(exporter);
        } else {
            scenario->exporters[kept++] = *exporter;
        }
    }
    if (kept < (int32_t)scenario->exporter_count) {
        scenario->exporter_count = (uint32_t)kept;
        move_references(scenario, omission->places);
    }
}

/* --- loading ---------------------------------------------------------------------------------- */

static struct sim_scenario *load(const struct sim_scenario *like, struct sim_omission *omission) {
    struct sim_overlay overlay = {.yaml = sim_overlay_attached_to(like->path),
                                  .overrides = like->overrides,
                                  .omission = omission};
    struct sim_diagnostics diagnostics = {};
    struct sim_scenario *scenario = nullptr;
    sim_scenario_load_with(like->path, nullptr, &overlay, &scenario, &diagnostics);
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

struct sim_scenario *sim_scenario_without(const struct sim_scenario *scenario, const char *choice,
                                          int32_t ret_places[SIM_EXPORTERS_MAX]) {
    struct sim_omission omission = {.choice = choice};
    struct sim_scenario *made = load(scenario, &omission);
    if (ret_places != nullptr) {
        memcpy(ret_places, omission.places, sizeof omission.places);
    }
    sim_settings_done(&omission.seen);
    return made;
}

char *sim_choice_new(const struct sim_settings *settings) {
    return memset(sim_must_zeros(settings->numbers + 1), '-', settings->numbers);
}

/* `text` is that of the scenario with all its settings. */
static bool makes_a_difference(const struct sim_scenario *scenario, const char *text,
                               const struct sim_settings *settings, const struct sim_setting *one) {
    if (one->value != nullptr && one->standard != nullptr && one->kind == SIM_SETTING_ARGUMENT &&
        strcmp(one->value, one->standard) == 0) {
        return false;
    }
    char *choice = sim_choice_new(settings);
    choice[one->number] = SIM_CHOSEN;
    struct sim_scenario *other = sim_scenario_without(scenario, choice, nullptr);
    char *other_text = other != nullptr ? sim_scenario_text(other, nullptr) : nullptr;
    bool differs = other_text != nullptr && strcmp(other_text, text) != 0;
    free(other_text);
    sim_scenario_free(other);
    free(choice);
    return differs;
}

static void setting_done(struct sim_setting *setting) {
    free(setting->key);
    free(setting->name);
    free(setting->owner);
    free(setting->value);
}

struct sim_settings sim_settings_of(const struct sim_scenario *scenario) {
    struct sim_omission omission = {.choice = ""};
    struct sim_scenario *whole = load(scenario, &omission);
    char *text = whole != nullptr ? sim_scenario_text(whole, nullptr) : nullptr;
    struct sim_settings settings = omission.seen;
    settings.count = 0;
    for (uint32_t i = 0; i < settings.numbers; i++) {
        struct sim_setting one = settings.all[i];
        if (text != nullptr && makes_a_difference(scenario, text, &settings, &one)) {
            sim_secrets_mask_text(whole->secrets, one.value);
            settings.all[settings.count++] = one;
        } else {
            setting_done(&one);
        }
    }
    free(text);
    sim_scenario_free(whole);
    return settings;
}

void sim_settings_done(struct sim_settings *settings) {
    for (uint32_t i = 0; i < settings->count; i++) {
        setting_done(&settings->all[i]);
    }
    free(settings->all);
    *settings = (struct sim_settings){};
}
