/* What clients may learn about incidents, user tasks and messages: from exported records only, as
 * an application does that reads an index which an exporter fills.
 *
 * Incidents and user tasks are rows in the order in which they were first exported. */
#include "sim/run/cluster/client_view.h"

#include "sim/run/cluster/cluster.h"

#include "waggle/codec/values.h"

#include <stdlib.h>
#include <string.h>

struct user_task {
    wg_partition_id partition;
    wg_key key;
};

struct incident {
    wg_partition_id partition;
    wg_key job, key;
};

struct sim_client_view {
    struct incident *incidents;
    uint32_t incident_count, incident_capacity;
    struct user_task *user_tasks;
    uint32_t user_task_count, user_task_capacity;
    uint32_t *user_task_next; /* [partitions + 1], row that clients look at next */
};

struct sim_client_view *sim_client_view_new(uint32_t partitions) {
    struct sim_client_view *view = sim_must_zeros(sizeof *view);
    view->user_task_next = sim_must_zeros((partitions + 1) * sizeof *view->user_task_next);
    return view;
}

void sim_client_view_free(struct sim_client_view *view) {
    free(view->incidents);
    free(view->user_tasks);
    free(view->user_task_next);
    free(view);
}

void sim_client_view_restored(struct sim_client_view *view, uint32_t partitions) {
    view->incident_count = view->user_task_count = 0;
    memset(view->user_task_next, 0, (partitions + 1) * sizeof *view->user_task_next);
}

/* --- learning --------------------------------------------------------------------------------- */

/* Keys of new user tasks rise with their positions: an older one was exported before. */
static bool knows_user_task(const struct sim_client_view *view, wg_partition_id partition,
                            wg_key key) {
    for (uint32_t i = view->user_task_count; i-- > 0;) {
        if (view->user_tasks[i].partition == partition) {
            return view->user_tasks[i].key >= key;
        }
    }
    return false;
}

__attribute__((noinline))
static void note_user_task(struct sim_client_view *view, wg_partition_id partition, wg_key key) {
    if (knows_user_task(view, partition, key)) {
        return;
    }
    if (view->user_task_count == view->user_task_capacity) {
        view->user_task_capacity =
            view->user_task_capacity == 0 ? 64 : view->user_task_capacity * 2;
        view->user_tasks =
            sim_must_realloc(view->user_tasks, view->user_task_capacity * sizeof *view->user_tasks);
    }
    view->user_tasks[view->user_task_count++] = (struct user_task){partition, key};
}

static bool knows_incident(const struct sim_client_view *view, wg_key key) {
    for (uint32_t i = 0; i < view->incident_count; i++) {
        if (view->incidents[i].key == key) {
            return true;
        }
    }
    return false;
}

__attribute__((noinline))
static void note_incident(struct sim_client_view *view, wg_partition_id partition,
                          const struct wg_record *record) {
    struct wg_value_incident value;
    if (wg_value_decode(WG_VT_INCIDENT, record->value, &value) != WG_OK ||
        knows_incident(view, record->key)) {
        return;
    }
    if (view->incident_count == view->incident_capacity) {
        view->incident_capacity = view->incident_capacity == 0 ? 64 : view->incident_capacity * 2;
        view->incidents =
            sim_must_realloc(view->incidents, view->incident_capacity * sizeof *view->incidents);
    }
    view->incidents[view->incident_count++] =
        (struct incident){partition, value.job_key, record->key};
}

__attribute__((noinline))
static void note_message(struct sim_cluster *c, const struct wg_record *record) {
    struct wg_value_process_message_subscription value;
    if (wg_value_decode(record->value_type, record->value, &value) == WG_OK) {
        sim_workload_message_taken(c->workload, value.message_name, value.correlation_key,
                                   value.message_key, c->now);
    }
}

void sim_client_view_exported(struct sim_cluster *c, const struct wg_plugin_call *call) {
    const struct wg_record *record = call->record;
    if (record->record_type != WG_EVENT) {
        return;
    }
    if (record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
        record->intent == WG_PROCESS_SUBSCRIPTION_CORRELATED) {
        note_message(c, record);
    } else if (record->value_type == WG_VT_USER_TASK && record->intent == WG_USER_TASK_CREATED) {
        note_user_task(c->client_view, call->partition, record->key);
    } else if (record->value_type == WG_VT_INCIDENT && record->intent == WG_INCIDENT_CREATED) {
        note_incident(c->client_view, call->partition, record);
    }
}

/* --- asking ----------------------------------------------------------------------------------- */

bool sim_client_view_next_user_task(void *ctx, wg_partition_id partition, wg_key *ret_key) {
    struct sim_cluster *c = ctx;
    SIM_ASSERT(partition > 0 && partition <= c->partition_count);
    struct sim_client_view *view = c->client_view;
    uint32_t *next = &view->user_task_next[partition];
    while (*next < view->user_task_count) {
        const struct user_task *task = &view->user_tasks[(*next)++];
        if (task->partition == partition) {
            *ret_key = task->key;
            return true;
        }
    }
    return false;
}

bool sim_client_view_find_incident(void *ctx, wg_partition_id partition, wg_key job,
                                   wg_key *ret_key) {
    struct sim_client_view *view = ((struct sim_cluster *)ctx)->client_view;
    for (uint32_t i = view->incident_count; i-- > 0;) {
        if (view->incidents[i].partition == partition && view->incidents[i].job == job) {
            *ret_key = view->incidents[i].key;
            /* Each is asked for once; dropping it keeps the list short. */
            view->incidents[i] = view->incidents[--view->incident_count];
            return true;
        }
    }
    return false;
}
