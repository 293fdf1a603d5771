/* The clients of a process with `commands`. Each command follows a committed event, and is sent
 * until it has any response. */
#include "sim/run/workload/guide.h"

#include "waggle/base/hash.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/value_layout.h"
#include "waggle/zeebe_version.h"

/* The first token of a property's value; nil if the map has no such property. */
static struct wg_mp_token property_of(struct wg_bytes map, struct wg_bytes name) {
    struct wg_bytes entries, value;
    struct wg_mp_token each, found = {.kind = WG_MP_NIL};
    workload_entries(map, &entries);
    for (struct wg_reader in = wg_reader_on(entries);
         wg_mp_read(&in, &each) && wg_mp_skip(&in, &value);) {
        struct wg_reader inner = wg_reader_on(value);
        if (wg_bytes_equal(each.bytes, name) && wg_mp_read(&inner, &found)) {
            break;
        }
    }
    return found;
}

static wg_key key_in(const struct wg_record *event, const char *name, wg_key otherwise) {
    struct wg_mp_token key = property_of(event->value, wg_bytes_str(name));
    return key.kind == WG_MP_INT && key.number > 0 ? key.number : otherwise;
}

static bool matches(const struct sim_command *command, const struct wg_record *event) {
    struct wg_bytes entries;
    struct wg_mp_token name, wanted;
    bool holds = command->event_type == event->value_type && command->event_intent == event->intent;
    workload_entries(command->condition, &entries);
    for (struct wg_reader in = wg_reader_on(entries);
         holds && wg_mp_read(&in, &name) && wg_mp_read(&in, &wanted);) {
        struct wg_mp_token found = property_of(event->value, name.bytes);
        holds = found.kind == WG_MP_STR && wg_bytes_equal(found.bytes, wanted.bytes);
    }
    return holds;
}

static wg_key target_of(const struct sim_command *command, const struct wg_record *event) {
    switch ((enum sim_command_target)command->target) {
    case SIM_FOR_ELEMENT:
        return key_in(event, "elementInstanceKey", event->key);
    case SIM_FOR_INSTANCE:
        return key_in(event, "processInstanceKey", WG_KEY_NONE);
    case SIM_FOR_DEFINITION:
        return key_in(event, "processDefinitionKey", WG_KEY_NONE);
    case SIM_FOR_JOB:
        return key_in(event, "jobKey", WG_KEY_NONE);
    case SIM_FOR_NOTHING:
        return WG_KEY_NONE;
    default:
        return event->key;
    }
}

/* A command is sent at most once for an element instance, so it cannot trigger itself for ever. */
static bool is_due(struct guide *g, uint32_t number, const struct sim_command *command,
                   const struct wg_record *event) {
    uint64_t slot = wg_hash_mix((uint64_t)key_in(event, "elementInstanceKey", event->key), number);
    uint64_t count = 0;
    judge_map_get(&g->matches, slot, &count);
    judge_map_put(&g->matches, slot, ++count);
    return count == command->nth;
}

void guide_follow_script(struct sim_workload *w, wg_partition_id partition,
                         const struct wg_record *event, wg_time now) {
    struct wg_bytes id = property_of(event->value, wg_bytes_str("bpmnProcessId")).bytes;
    for (uint32_t p = 0; p < w->process_count && !w->guide->giving_up; p++) {
        const struct sim_process *source = w->processes[p].source;
        bool is_own = source != NULL && wg_bytes_equal(id, wg_bytes_str(source->id));
        for (uint32_t i = 0; is_own && i < source->command_count; i++) {
            const struct sim_command *command = &source->commands[i];
            if (matches(command, event) && is_due(w->guide, i, command, event)) {
                wg_key key = target_of(command, event);
                uint32_t slot = workload_job_add(w, PURPOSE_SCRIPTED,
                                                 key > 0 ? wg_key_partition(key) : partition, key,
                                                 now + command->after);
                w->jobs[slot].command = command;
                w->jobs[slot].instance = key_in(event, "processInstanceKey", WG_KEY_NONE);
                w->jobs[slot].mistaken = true;
            }
        }
    }
}

/* Where each type of command names its target. Any other has it as the key of its record. */
static const struct address {
    const char *property; /* or NULL */
    uint8_t value_type;
    bool has_key;
} addresses[] = {
    {"userTaskKey", WG_VT_USER_TASK, true},
    {"adHocSubProcessInstanceKey", WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, true},
    {"processInstanceKey", WG_VT_PROCESS_INSTANCE_MIGRATION, true},
    {"processInstanceKey", WG_VT_PROCESS_INSTANCE_MODIFICATION, true},
    {"scopeKey", WG_VT_VARIABLE_DOCUMENT, false},
    {"processDefinitionKey", WG_VT_PROCESS_INSTANCE_CREATION, false},
    {"resourceKey", WG_VT_RESOURCE_DELETION, false},
    {NULL, WG_VT_JOB_BATCH, false},
    {NULL, WG_VT_MESSAGE, false},
    {NULL, WG_VT_SIGNAL, false},
    {NULL, WG_VT_DEPLOYMENT, false},
};

static struct address address_of(uint8_t value_type) {
    for (size_t i = 0; i < sizeof addresses / sizeof *addresses; i++) {
        if (addresses[i].value_type == value_type) {
            return addresses[i];
        }
    }
    return (struct address){NULL, value_type, true};
}

/* -1 if no such process is deployed, so that the command is rejected. */
static wg_key definition_named(const struct sim_workload *w, wg_partition_id partition,
                               const char *id) {
    uint32_t process = guide_process_named(w, wg_bytes_str(id));
    return strcmp(w->processes[process].id, id) == 0
               ? guide_newest_definition(w->guide, partition, process)
               : WG_KEY_NONE;
}

static struct wg_bytes termination_of(struct guide *g, wg_key element) {
    struct wg_writer out = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
    wg_mp_write_array(&out, 1);
    wg_mp_write_map(&out, 1);
    wg_mp_write_str(&out, wg_bytes_str("elementInstanceKey"));
    wg_mp_write_int(&out, element);
    return wg_writer_bytes(&out);
}

bool workload_send_scripted(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct job_slot *j = &w->jobs[slot];
    const struct sim_command *command = j->command;
    struct address address = address_of(command->value_type);
    struct wg_writer out = wg_writer_on(w->scratch, w->scratch_size);
    struct wg_draft draft;
    wg_draft_init(&draft, wg_zeebe_traits[w->cluster->version].protocol, command->value_type);
    wg_draft_take(&draft, command->value);
    wg_key key = j->job;
    if (command->value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION &&
        command->target == SIM_FOR_ELEMENT) {
        wg_draft_set_encoded(&draft, "terminateInstructions", termination_of(w->guide, key));
        key = j->instance;
    }
    if (address.property != NULL) {
        wg_draft_set_number(&draft, address.property, key);
    }
    if (command->migrate_to != NULL) {
        wg_draft_set_number(&draft, "targetProcessDefinitionKey",
                            definition_named(w, j->partition, command->migrate_to));
    }
    if (command->value_type == WG_VT_MESSAGE) {
        j->partition = workload_partition_of(w, wg_draft_text(&draft, "correlationKey"));
    }
    wg_draft_write(&draft, &out);
    return workload_send(w, now, PURPOSE_SCRIPTED, j->partition, slot, command->value_type,
                         command->intent, address.has_key ? key : WG_KEY_NONE,
                         wg_writer_bytes(&out));
}
