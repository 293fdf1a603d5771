/* See trace_follower.h. */
#include "sim/run/observers/trace_follower.h"

#include "waggle/node.h"

#define CLAIM(name) SIM_TRACE_OF_CLAIM(WG_CLAIM_##name)

static const char *step_in_log(struct sim_follower *follower, const struct sim_trace_event *event) {
    const uint64_t *n = event->numbers;
    wg_index *index = &follower->index[event->node];
    const char *removal = NULL;
    switch (event->kind) {
    case CLAIM(APPEND):
        if ((wg_position)n[2] > follower->position || (wg_position)n[3] < follower->position) {
            return NULL;
        }
        *index = n[0];
        follower->was_written = true;
        return "written";
    case CLAIM(TRUNCATE):
        removal = n[0] < *index ? "truncated" : NULL;
        break;
    case CLAIM(COMPACT):
        removal = *index != 0 && n[0] > *index ? "compacted" : NULL;
        break;
    case CLAIM(LOG_RESET):
    case SIM_FACT_DISK_WIPED:
        removal = *index != 0 ? "discarded" : NULL;
        break;
    default:
        break;
    }
    *index = removal != NULL ? 0 : *index;
    return removal;
}

static const char *step_in_exporter(struct sim_follower *follower,
                                    const struct sim_trace_event *event) {
    const uint64_t *n = event->numbers;
    uint64_t position = (uint64_t)follower->position;
    switch (event->kind) {
    case SIM_FACT_PLUGIN_CALL:
        if (n[2] != WG_PLUGIN_EXPORT || n[3] != position) {
            return NULL;
        }
        follower->is_acknowledged[n[1]] = false;
        return "delivered";
    case SIM_FACT_PLUGIN_RETURN:
        return n[2] >> 8 != WG_PLUGIN_EXPORT || n[3] != position ? NULL
               : (n[2] & 0xff) == WG_PLUGIN_FAILED               ? "failed"
               : (n[2] & 0xff) == WG_PLUGIN_FILTERED             ? "filtered"
                                                                 : NULL;
    case SIM_FACT_PLUGIN_ACK:
        if ((wg_position)n[2] < follower->position || follower->is_acknowledged[n[1]]) {
            return NULL;
        }
        follower->is_acknowledged[n[1]] = true;
        return "acknowledged";
    case SIM_FACT_PLUGIN_SKIP:
        return n[2] == position ? "skipped" : NULL;
    default:
        return NULL;
    }
}

static bool is_listed(const struct sim_trace_event *event, wg_position position) {
    const struct sim_stored *entries = event->bytes;
    bool is_found = false;
    for (uint64_t i = 0; entries != NULL && i < event->numbers[1]; i++) {
        is_found |= entries[i].position == position;
    }
    return is_found;
}

static const char *step_in_sink(const struct sim_follower *follower,
                                const struct sim_trace_event *event) {
    bool is_meant = (wg_position)event->numbers[1] == follower->position;
    switch (event->kind) {
    case SIM_TRACE_RECORD_COMMITTED:
        return (wg_position)event->numbers[0] == follower->position ? "committed" : NULL;
    case SIM_FACT_SINK_PUT:
        return is_meant ? "sent" : NULL;
    case SIM_FACT_SINK_DURABLE:
        return is_meant ? "stored" : NULL;
    case SIM_FACT_SINK_HOLDS:
        return !is_meant ? NULL : event->numbers[3] > SIM_HOLD_DROPPED ? "removed" : "";
    case SIM_FACT_STORAGE:
        return !follower->was_written                 ? NULL
               : is_listed(event, follower->position) ? "stored"
                                                      : "missing";
    default:
        return NULL;
    }
}

static bool is_disturbance(const struct sim_trace_event *event) {
    uint32_t kind = event->kind;
    return kind == SIM_FACT_FAULT_BEGIN || kind == SIM_FACT_FAULT_END ||
           kind == SIM_FACT_BROKER_START || kind == SIM_FACT_BROKER_END ||
           kind == SIM_FACT_RESTORED || kind == SIM_FACT_SINK_RESTORED ||
           kind == CLAIM(EXPORTER_START) ||
           (kind == CLAIM(ROLE) && event->numbers[0] == WG_ROLE_LEADER);
}

static bool is_in_log(const struct sim_follower *follower) {
    bool found = false;
    for (uint32_t node = 0; node < SIM_BROKERS_MAX; node++) {
        found |= follower->index[node] != 0;
    }
    return found;
}

/* A pause or a disabled exporter lasts, so it also concerns records that are written later. */
static bool is_relevant_request(const struct sim_follower *follower, uint64_t kind) {
    bool lasts = kind <= WG_ADMIN_RESUME_PROCESSING || kind == WG_ADMIN_ENABLE_EXPORTER ||
                 kind == WG_ADMIN_DISABLE_EXPORTER || kind == WG_ADMIN_DELETE_EXPORTER;
    bool only_reads = kind == WG_ADMIN_BACKUP_STATUS || kind == WG_ADMIN_LIST_BACKUPS;
    return is_in_log(follower) ? !only_reads : lasts && !follower->was_written;
}

const char *sim_follower_step(struct sim_follower *follower, const struct sim_trace_event *event) {
    if (event->partition != 0 && event->partition != follower->partition) {
        return NULL;
    }
    if (event->kind == SIM_FACT_ADMIN) {
        return is_relevant_request(follower, event->numbers[1]) ? "" : NULL;
    }
    if (is_disturbance(event)) {
        return is_in_log(follower) ? "" : NULL;
    }
    const char *step = event->node < SIM_BROKERS_MAX ? step_in_log(follower, event) : NULL;
    step = step != NULL ? step : step_in_exporter(follower, event);
    return step != NULL ? step : step_in_sink(follower, event);
}
