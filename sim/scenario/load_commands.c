/* See load_commands.h. */
#include "sim/scenario/load_commands.h"

#include "reports/import/import_value.h"
#include "sim/base/memory.h"
#include "sim/scenario/load_records.h"
#include "sim/scenario/yaml_write.h"
#include "sim/world/spec/stand_in.h"

#include <stdlib.h>
#include <string.h>

#define LABEL_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."
#define COMMAND(member) offsetof(struct sim_command, member)
#define USUAL_DELAY (20 * WG_MS)
enum { COMMANDS_MAX = 200, TAGS_MAX = 10, TAG_BYTES = 100, VALUE_BYTES = 64 << 10 };

/* --- labels ----------------------------------------------------------------------------------- */

SIM_READER(sim_read_label) {
    const char *text = sim_scalar_text(loader, node);
    if (text != NULL && (strlen(text) > field->max || text[strspn(text, LABEL_CHARACTERS)] != 0)) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "expected up to %u letters, digits, `_`, `-` and `.`", (unsigned)field->max);
    } else if (text != NULL) {
        *(char **)((char *)target + field->offset) = sim_must_copy(text);
    }
}

static SIM_READER(read_tag) {
    (void)field;
    sim_read_label(loader, node, &(struct sim_field){.max = TAG_BYTES}, target);
}

SIM_READER(sim_read_tags) {
    struct sim_process *process = target;
    (void)field;
    process->tags =
        sim_load_list(loader, node, sizeof *process->tags, TAGS_MAX, read_tag, &process->tag_count);
}

/* --- commands --------------------------------------------------------------------------------- */

static const char *const target_names[] = {"entity",     "element", "instance",
                                           "definition", "job",     "nothing"};
static const struct sim_words targets = {target_names, SIM_COUNT_OF(target_names)};

static const struct sim_field rows[] = {
    {"when", sim_read_text, COMMAND(when), 0, 0, true, NULL,
     "The event that triggers the command, such as `JOB.CREATED`. Its value must have this "
     "process as its `bpmnProcessId`.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"where", sim_read_args, COMMAND(where), 0, 0, false, NULL,
     "Strings that fields of the event's value must equal, such as `{ elementId: ship }`.", NULL,
     NULL, SIM_SHAPE_ARGS},
    {"nth", sim_read_count, COMMAND(nth), 1, 1000, false, NULL,
     "Which of the matching events of each element instance triggers it.", "1", NULL, 0},
    {"after", sim_read_duration, COMMAND(after), (uint64_t)WG_MS, (uint64_t)WG_MINUTE, false, NULL,
     "Delay after the event.", "20ms", NULL, 0},
    {"send", sim_read_text, COMMAND(send), 0, 0, true, NULL,
     "The command, such as `JOB.FAIL`. It is not sent again after a rejection.", NULL, NULL,
     SIM_SHAPE_TEXT},
    {"for", sim_read_word, COMMAND(target), 0, 0, false, &targets,
     "The command's target: the event's own entity, or the element instance, process instance, "
     "process definition or job that it names. A modification for an `element` terminates it.",
     "entity", NULL, 0},
    {"migrateTo", sim_read_text, COMMAND(migrate_to), 0, 0, false, NULL,
     "For a migration: the process whose newest version is the target.", NULL, NULL,
     SIM_SHAPE_TEXT},
    {"value", sim_read_args, COMMAND(json), 0, 0, false, NULL,
     "Properties of the command's value, as in exporter JSON; the others have their defaults.",
     NULL, NULL, SIM_SHAPE_ARGS},
};
SIM_TABLE(sim_command_keys, rows);

static const struct sim_command defaults = {.nth = 1, .after = USUAL_DELAY};

/* Imports VALUE_TYPE.INTENT with that value. false: an error was reported. */
static bool import(struct sim_loader *loader, const struct sim_yaml_node *node, const char *name,
                   const char *json, bool is_event, struct sim_stand_in *ret_record) {
    char why[WG_IMPORT_WHY_BYTES] = "";
    size_t dot = strcspn(name, ".");
    json_t *object = json_pack("{ss ss% ss so}", "recordType", is_event ? "EVENT" : "COMMAND",
                               "valueType", name, dot, "intent", name + dot + (name[dot] != '\0'),
                               "value", json_loads(json != NULL ? json : "{}", 0, NULL));
    struct sim_cluster_options cluster = loader->scenario->cluster;
    cluster.has_version = true;
    bool is_valid = object != NULL && sim_stand_in_import(object, &cluster, ret_record, why);
    const struct wg_record *record = &ret_record->record;
    if (!is_valid) {
        sim_load_error(loader, node, SIM_WG_JSON, "invalid `%.60s`: %s", name, why);
    } else if (wg_intent_is_event(record->value_type, record->intent) != is_event) {
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "`%.60s` is not %s", name,
                       is_event ? "an event" : "a command");
    } else if (record->value.len > VALUE_BYTES) {
        sim_load_error(loader, node, SIM_WG_RANGE, "the value is larger than 64 KiB");
    } else if (record->value_type == WG_VT_DEPLOYMENT && json != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "a deployment cannot have a `value`");
    }
    json_decref(object);
    return is_valid;
}

static void compile_condition(struct sim_loader *loader, const struct sim_yaml_node *node,
                              struct sim_command *command) {
    const char *where = command->where != NULL ? command->where : "{}", *name;
    json_t *object = json_loads(where, 0, NULL), *value;
    size_t room = 2 * strlen(where);
    struct wg_writer out = wg_writer_on(sim_must_alloc(room), room);
    bool has_only_texts = object != NULL && wg_import_variable(&out, object);
    json_object_foreach(object, name, value) {
        has_only_texts &= json_is_string(value);
    }
    if (!has_only_texts) {
        sim_load_error(loader, node, SIM_WG_JSON, "`where` can only compare texts");
    }
    command->condition = wg_bytes_of(out.start, (size_t)(out.at - out.start));
    json_decref(object);
}

static SIM_READER(read_command) {
    struct sim_command *command = target;
    struct sim_stand_in event = {0}, sent = {0};
    (void)field;
    *command = defaults;
    if (!sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), command) ||
        command->when == NULL || command->send == NULL) {
        return;
    }
    if (import(loader, sim_find_key(node, "when"), command->when, NULL, true, &event) &&
        import(loader, sim_find_key(node, "send"), command->send, command->json, false, &sent)) {
        struct wg_bytes value = sent.record.value;
        command->event_type = event.record.value_type;
        command->event_intent = event.record.intent;
        command->value_type = sent.record.value_type;
        command->intent = sent.record.intent;
        command->value =
            wg_bytes_of(memcpy(sim_must_alloc(value.len), value.ptr, value.len), value.len);
    }
    compile_condition(loader, node, command);
    free(event.memory);
    free(sent.memory);
}

SIM_READER(sim_read_commands) {
    struct sim_process *process = target;
    (void)field;
    process->commands = sim_load_list(loader, node, sizeof *process->commands, COMMANDS_MAX,
                                      read_command, &process->command_count);
}

bool sim_process_has_client_options(const struct sim_process *process) {
    return process->command_count > 0 || process->tenant != NULL || process->tag_count > 0 ||
           process->business_id != NULL;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool write_object(struct sim_writer *writer, const struct sim_field *field,
                         const void *source) {
    const char *json = field->read == sim_read_args
                           ? *(char *const *)((const char *)source + field->offset)
                           : NULL;
    if (json != NULL) {
        fputs(json, sim_write_key(writer, field->key));
    }
    return field->read == sim_read_args;
}

static void write_label(const char *before, const char *label, FILE *out) {
    if (label != NULL) {
        fputs(before, out);
        sim_yaml_write_text(label, out);
    }
}

void sim_dump_client_options(struct sim_copy *copy, const struct sim_process *process, FILE *out) {
    write_label(", tenant: ", process->tenant, out);
    write_label(", businessId: ", process->business_id, out);
    for (uint32_t i = 0; i < process->tag_count; i++) {
        write_label(i == 0 ? ", tags: [" : ", ", process->tags[i], out);
    }
    fputs(process->tag_count > 0 ? "]" : "", out);
    for (uint32_t i = 0; i < process->command_count; i++) {
        struct sim_writer writer = {
            .copy = copy, .out = out, .first = "{ ", .special = write_object};
        fputs(i == 0 ? ", commands: [\n      " : ",\n      ", out);
        sim_write_fields(&writer, &sim_command_keys, &process->commands[i], &defaults);
        fputs(" }", out);
    }
    fputs(process->command_count > 0 ? "]" : "", out);
}
