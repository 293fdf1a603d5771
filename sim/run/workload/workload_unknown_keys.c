/* Commands with keys that never existed, for the fault client.unknownKeys. A future key may exist
 * by the time its command is processed, so no command does more harm than another client could. */
#include "sim/run/workload/workload_internal.h"

#include "waggle/codec/values.h"
#include "waggle/intents.h"

#define FUTURE_MOST 2000u /* keys ahead of the newest one */

enum { SITE_COMMAND = 1, SITE_KIND, SITE_AHEAD, SITE_KEPT };
enum {
    ZERO,
    MINUS_ONE,
    LOWEST,
    HIGHEST,
    LAST_OF_PARTITION,
    FUTURE,
    NO_PARTITION,
    OTHER_KIND,
    KINDS
};

static const struct command {
    uint8_t value_type, intent;
    uint8_t entity; /* the purpose under which keys that it accepts are kept */
} commands[] = {
    {WG_VT_JOB, WG_JOB_COMPLETE, PURPOSE_COMPLETE},
    {WG_VT_JOB, WG_JOB_FAIL, PURPOSE_COMPLETE},
    {WG_VT_JOB, WG_JOB_THROW_ERROR, PURPOSE_COMPLETE},
    {WG_VT_JOB, WG_JOB_UPDATE_RETRIES, PURPOSE_COMPLETE},
    {WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, PURPOSE_CANCEL},
    {WG_VT_USER_TASK, WG_USER_TASK_COMPLETE, PURPOSE_USER_TASK},
    {WG_VT_INCIDENT, WG_INCIDENT_RESOLVE, PURPOSE_RESOLVE},
    {WG_VT_VARIABLE_DOCUMENT, WG_VARIABLE_DOCUMENT_UPDATE, PURPOSE_CANCEL},
    {WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE, PURPOSE_DEPLOY},
    {WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETE, PURPOSE_DEPLOY},
};

/* A recent key of another kind, or else that of a job batch, which no command accepts. */
static wg_key key_of_other_kind(struct sim_workload *w, const struct command *command,
                                wg_partition_id partition) {
    uint32_t known = w->kept_count < KEYS_KEPT ? w->kept_count : KEYS_KEPT;
    for (uint32_t back = 1 + sim_choose(&w->unknown_keys, SITE_KEPT, 4); back <= known; back++) {
        const struct kept_key *kept = &w->kept[(w->kept_count - back) % KEYS_KEPT];
        if (kept->partition == partition && kept->purpose != command->entity) {
            return kept->key;
        }
    }
    return w->clients[partition].newest_key;
}

static wg_key future_key(struct sim_workload *w, const struct command *command,
                         wg_partition_id partition) {
    int64_t counter = w->clients[partition].newest_key & WG_KEY_COUNTER_MASK;
    counter += 1 + sim_choose(&w->unknown_keys, SITE_AHEAD, FUTURE_MOST);
    /* The workload cannot do without its processes, so a deletion must not hit one by chance. */
    counter += command->entity == PURPOSE_DEPLOY ? INT64_C(1) << 40 : 0;
    return wg_key_encode(partition, counter);
}

static wg_key draw_key(struct sim_workload *w, const struct command *command,
                       wg_partition_id partition) {
    switch (sim_choose(&w->unknown_keys, SITE_KIND, KINDS)) {
    case ZERO:
        return 0;
    case MINUS_ONE:
        return -1;
    case LOWEST:
        return INT64_MIN;
    case HIGHEST:
        return INT64_MAX;
    case LAST_OF_PARTITION:
        return wg_key_encode(partition, WG_KEY_COUNTER_MASK);
    case FUTURE:
        return future_key(w, command, partition);
    case NO_PARTITION: /* its counter is that of a real key */
        return wg_key_encode(w->cluster->partitions + 1,
                             w->kept_count == 0 ? 1
                                                : w->kept[(w->kept_count - 1) % KEYS_KEPT].key &
                                                      WG_KEY_COUNTER_MASK);
    default:
        return key_of_other_kind(w, command, partition);
    }
}

/* Returns the key of the command's record. */
static wg_key fill(const struct command *command, wg_key key, union wg_any_typed_value *value) {
    switch (command->value_type) {
    case WG_VT_JOB:
        value->job.retries = 1;
        value->job.error_code =
            wg_bytes_str(command->intent == WG_JOB_THROW_ERROR ? "UNKNOWN" : "");
        return key;
    case WG_VT_USER_TASK:
        value->user_task.user_task_key = key;
        return key;
    case WG_VT_VARIABLE_DOCUMENT:
        value->variable_document.scope_key = key;
        value->variable_document.update_semantics = wg_bytes_str("PROPAGATE");
        return WG_KEY_NONE;
    case WG_VT_PROCESS_INSTANCE_CREATION:
        value->process_instance_creation.process_definition_key = key;
        return WG_KEY_NONE;
    case WG_VT_RESOURCE_DELETION:
        value->resource_deletion.resource_key = key;
        return WG_KEY_NONE;
    default:
        return key;
    }
}

bool sim_workload_send_unknown_key(struct sim_workload *w, wg_partition_id partition, wg_time now) {
    if (w->stopped) {
        return false;
    }
    w->mistaken = true; /* clients keep their keys from now on */
    const struct command *command =
        &commands[sim_choose(&w->unknown_keys, SITE_COMMAND, sizeof commands / sizeof *commands)];
    union wg_any_typed_value value;
    if (wg_value_init(command->value_type, &value) != WG_OK) {
        return false;
    }
    wg_key key = fill(command, draw_key(w, command, partition), &value);
    return workload_send(w, now, PURPOSE_UNKNOWN_KEY, partition, NO_SLOT, command->value_type,
                         command->intent, key, workload_encoded(w, command->value_type, &value));
}
