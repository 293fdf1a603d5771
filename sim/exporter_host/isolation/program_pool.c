/* See program_pool.h. */
#include "sim/exporter_host/isolation/program_pool.h"

#include "exporters/loader/launch.h"
#include "sim/exporter_host/sink_access/traced_files.h"

#include <unistd.h>

#define IDLE_MAX 4 /* the brokers of a usual cluster, and a reference run */

struct idle {
    struct sim_program_talk talk;
    json_t *program;
    int64_t instances;
    bool is_traced;
};

static struct {
    pid_t owner; /* 0 = off. A forked copy starts its own programs. */
    uint32_t count;
    struct idle all[IDLE_MAX];
} pool;

void sim_program_pool_enable(void) { pool.owner = getpid(); }

bool sim_program_pool_is_enabled(void) { return pool.owner == getpid(); }

/* Memory that earlier runs have freed would hide a leak, and Python measures from its start. */
bool sim_program_pool_serves(const struct sim_plugin_port_options *port) {
    /* A race to initialise static state occurs only in a new process. */
    return sim_program_pool_is_enabled() && port->tape == NULL && !port->checks_growth &&
           !port->is_concurrent;
}

static bool is_traced(const struct sim_program_pipe *pipe) {
    return sim_traced_files_traces(pipe->files, pipe->exporter);
}

static void drop_oldest(void) {
    struct idle *oldest = &pool.all[0];
    oldest->talk.pipe.files = NULL;
    sim_program_pipe_end(&oldest->talk.pipe);
    json_decref(oldest->program);
    pool.count--;
    for (uint32_t i = 0; i < pool.count; i++) {
        pool.all[i] = pool.all[i + 1];
    }
}

bool sim_program_pool_put(const struct sim_program_talk *talk, const json_t *program,
                          int64_t instances) {
    if (!sim_program_pool_serves(talk->port)) {
        return false;
    }
    if (pool.count == IDLE_MAX) {
        drop_oldest();
    }
    pool.all[pool.count++] =
        (struct idle){*talk, json_deep_copy(program), instances, is_traced(&talk->pipe)};
    if (is_traced(&talk->pipe)) {
        sim_traced_files_leave(talk->pipe.files, talk->pipe.pid);
    }
    return true;
}

bool sim_program_pool_take(struct sim_program_talk *talk, const json_t *program,
                           int64_t *ret_instances) {
    for (uint32_t i = pool.count; i-- > 0 && sim_program_pool_serves(talk->port);) {
        struct idle *idle = &pool.all[i];
        struct sim_program_pipe own = talk->pipe;
        if (!wg_launch_is_same(idle->program, program) || idle->is_traced != is_traced(&own)) {
            continue;
        }
        talk->calls = idle->talk.calls;
        talk->pipe = idle->talk.pipe;
        talk->pipe.files = own.files;
        talk->pipe.programs = own.programs;
        talk->pipe.exporter = own.exporter;
        sim_traced_files_adopt(own.files, talk->pipe.pid, own.programs, own.exporter);
        *ret_instances = idle->instances;
        json_decref(idle->program);
        *idle = pool.all[--pool.count];
        return true;
    }
    return false;
}
