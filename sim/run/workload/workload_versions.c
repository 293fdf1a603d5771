/* New versions of processes, deployed while the workload runs. One after the other for each workload:
 * a deployment is asked for until it is answered. */
#include "sim/run/workload/workload_internal.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/values.h"

#define AGAIN (500 * WG_MS)
#define LONGEST_PAUSE (5 * WG_MINUTE) /* between two attempts to distribute a command */
#define SLACK WG_MINUTE

static void timer_at(struct sim_workload *w, uint32_t generator, wg_time at) {
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_VERSION, generator), at);
}

static uint32_t process_of(const struct sim_workload *w, uint32_t generator) {
    const struct sim_workload_options *options = w->generators[generator].options;
    return (uint32_t)(workload_process(w, options->process) - w->processes);
}

void workload_versions_start(struct sim_workload *w, wg_time now) {
    for (uint32_t i = 0; i < w->generator_count; i++) {
        const struct sim_workload_options *options = w->generators[i].options;
        if (options->redeploy > 0) {
            timer_at(w, i, now + options->from + options->redeploy);
        }
    }
}

static bool is_over(const struct sim_workload *w, uint32_t generator, wg_time now) {
    return w->trickle || w->quiesced ||
           workload_has_ended(w, w->generators[generator].options, now);
}

static bool send_deletion(struct sim_workload *w, uint32_t generator, wg_time now) {
    struct wg_value_resource_deletion value = {.resource_key = w->generators[generator].doomed};
    return workload_send(w, now, PURPOSE_VERSION, 1, generator, WG_VT_RESOURCE_DELETION,
                         WG_RESOURCE_DELETE, WG_KEY_NONE,
                         workload_encoded(w, WG_VT_RESOURCE_DELETION, &value));
}

/* The key of the first process of a deployment, 0 = none. */
static wg_key deployed_key(const struct wg_reply *reply) {
    struct wg_value_deployment value;
    struct wg_mp_token token;
    if (reply->value == NULL ||
        wg_value_decode(WG_VT_DEPLOYMENT, wg_bytes_of(reply->value->bytes, reply->value->len),
                        &value) != WG_OK) {
        return 0;
    }
    struct wg_reader in = wg_reader_on(value.processes_metadata);
    for (bool is_next = false; wg_mp_read(&in, &token);) {
        if (is_next && token.kind == WG_MP_INT) {
            return token.number;
        }
        is_next = token.kind == WG_MP_STR &&
                  wg_bytes_equal(token.bytes, wg_bytes_str("processDefinitionKey"));
    }
    return 0;
}

void workload_version_timer(struct sim_workload *w, uint32_t generator, wg_time now) {
    uint32_t process = process_of(w, generator);
    if (is_over(w, generator, now)) {
        return;
    }
    if (w->generators[generator].doomed != 0) {
        if (!send_deletion(w, generator, now)) {
            timer_at(w, generator, now + AGAIN);
        }
        return;
    }
    if (!w->clients[1].deployed || !workload_send_version(w, 1, process,
                                                          w->processes[process].versions + 1,
                                                          PURPOSE_VERSION, generator, now)) {
        timer_at(w, generator, now + AGAIN);
    }
}

void workload_version_answered(struct sim_workload *w, uint32_t generator,
                               const struct wg_reply *reply, wg_time now) {
    bool answered = reply != NULL && reply->error == WG_ERR_NONE;
    w->redeployed = now; /* also without an answer: it may have been taken */
    struct generator *g = &w->generators[generator];
    if (answered && g->doomed != 0) {
        g->doomed = 0;
    } else if (answered) {
        w->processes[process_of(w, generator)].versions++;
        g->doomed = g->options->delete_after > 0 ? deployed_key(reply) : 0;
    }
    wg_time pause = g->doomed != 0 ? g->options->delete_after : g->options->redeploy;
    timer_at(w, generator, now + (answered ? pause : AGAIN));
}

/* A distribution that has been going on for some time is tried again after as long, at most. */
bool workload_distributes(const struct sim_workload *w, wg_time now) {
    if (w->redeployed == 0 || w->cluster->partitions == 1) {
        return false;
    }
    wg_time age = w->chaos_over - w->t0;
    return now < w->chaos_over + (age < LONGEST_PAUSE ? age : LONGEST_PAUSE) + SLACK;
}
