/* The first leader that processes a command draws whether it fails. Every later attempt has the
 * same outcome, as with a bug in a command's handler. Responses leave before their results are
 * committed, so no engine could keep them true if the next leader decided otherwise. */
#include "sim/run/cluster/command_failures.h"

#include "sim/base/grow.h"
#include "sim/run/cluster/cluster.h"

#include <stdlib.h>

#define FAILURE_STREAM ((uint64_t)33 << 40)
#define SITE_FAILS 1u

struct sim_command_failures { /* of one partition */
    struct sim_stream stream;
    wg_position latest;        /* highest command that was attempted */
    bool is_first_attempt;     /* the one in progress */
    struct judge_deque failed; /* wg_position, ascending */
};

struct sim_command_failures *sim_command_failures_new(const struct sim_cluster *c) {
    struct sim_command_failures *all = sim_must_zeros(c->partition_count * sizeof *all);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        sim_stream_init(&all[i].stream, c->choices, SIM_CONCERN_FAULT, FAILURE_STREAM | i);
        all[i].failed.elem = sizeof(wg_position);
    }
    return all;
}

void sim_command_failures_free(struct sim_cluster *c) {
    for (uint32_t i = 0; c->command_failures != NULL && i < c->partition_count; i++) {
        judge_deque_free(&c->command_failures[i].failed);
    }
    free(c->command_failures);
}

/* How many of the failed commands are at or before `position`. */
static uint32_t failed_up_to(const struct sim_command_failures *own, wg_position position) {
    uint32_t count = own->failed.count;
    while (count > 0 && *(wg_position *)judge_deque_at(&own->failed, count - 1) > position) {
        count--;
    }
    return count;
}

void sim_command_failures_restored(struct sim_cluster *c) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct sim_command_failures *own = &c->command_failures[p - 1];
        wg_position last = sim_judges_last_position(c->judges, p);
        own->latest = last < own->latest ? last : own->latest;
        judge_deque_pop_back(&own->failed, own->failed.count - failed_up_to(own, last));
    }
}

static bool failed_before(const struct sim_command_failures *own, wg_position position) {
    uint32_t count = failed_up_to(own, position);
    return count > 0 && *(wg_position *)judge_deque_at(&own->failed, count - 1) == position;
}

bool sim_command_fails(struct wg_env *env, wg_partition_id partition, wg_position position,
                       uint32_t handled) {
    struct sim_broker *broker = (struct sim_broker *)(void *)env;
    struct sim_cluster *c = broker->cluster;
    struct sim_command_failures *own = &c->command_failures[partition - 1];
    if (handled == 1) {
        own->is_first_attempt = position > own->latest;
        own->latest = own->is_first_attempt ? position : own->latest;
    }
    if (own->is_first_attempt && broker->command_failures > 0 &&
        sim_chance(&own->stream, SITE_FAILS, broker->command_failures)) {
        *(wg_position *)judge_deque_push(&own->failed) = position;
        c->felt.failed_commands++;
    }
    bool fails = failed_before(own, position);
    if (fails) {
        sim_judges_command_fails(c->judges, partition, position);
    }
    return fails;
}
