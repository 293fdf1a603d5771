/* See player.h. An instance is opened when a step first needs it, so that a failure can come
 * before. It is closed at the end in whatever state the sink is then. */
#include "sim/kit/fuzzer/libfuzzer/player.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/director.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/kit/fuzzer/libfuzzer/web.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define BACK_OFF (2 * WG_SECOND)
enum { PARTITION = 1, TIMERS_OF_WAIT = 6, EXPORT_ATTEMPTS = 2, KEYS_OF_COPY = 2 };

/* A record of the log, and the copies that follow it. */
struct run {
    const struct wg_record *record;
    wg_position first, last;
};

struct player {
    struct kit_worker *worker;
    struct sim_director director;
    struct kit_web *web;
    enum { ABSENT, CONFIGURED, OPEN } state;
    struct run log[KIT_LIFE_STEPS];
    uint32_t run_count;
    wg_position next; /* that the instance gets */
};

void kit_worker_end(struct kit_worker *worker, enum kit_ending ending, const char *problem) {
    snprintf(worker->problem, sizeof worker->problem, "%s", problem);
    worker->ending = ending;
    _exit(ending != KIT_ENDED_WELL);
}

uint32_t kit_thread_count(void) {
    struct stat tasks;
    return stat("/proc/self/task", &tasks) == 0 ? (uint32_t)tasks.st_nlink - 2 : 1;
}

/* --- what the port asks ----------------------------------------------------------------------- */

/* FATAL may follow from records that contradict each other, so the cluster decides on that. */
static void take_fact(void *ctx, const struct sim_fact *fact) {
    const struct player *p = ctx;
    if (fact->kind == SIM_FACT_PLUGIN_BREACH && fact->more != SIM_BREACH_FATAL) {
        kit_worker_end(p->worker, KIT_ENDED_BY_BREACH, fact->ptr);
    }
}

static void before_call(void *ctx, wg_node_id node, const struct wg_plugin_call *call,
                        wg_time now) {
    struct kit_worker *worker = ((struct player *)ctx)->worker;
    (void)node;
    (void)now;
    worker->calls++;
    worker->exports += call->kind == WG_PLUGIN_EXPORT;
    worker->call_kind = call->kind;
    worker->outage.is_armed = call->kind == WG_PLUGIN_OPEN || call->kind == WG_PLUGIN_EXPORT ||
                              call->kind == WG_PLUGIN_TIMER || call->kind == WG_PLUGIN_CLOSE;
}

static void stop(void *ctx, const char *message) {
    kit_worker_end(((struct player *)ctx)->worker, KIT_ENDED_BY_SETUP, message);
}

static void wake(void *ctx, wg_node_id node, wg_node_id process, const struct wg_plugin_call *call,
                 const uint32_t *timer) {
    (void)node;
    (void)process;
    sim_director_wake(&((struct player *)ctx)->director, call, timer);
}

static void set_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    sim_director_set_service_timer(&((struct player *)ctx)->director, at, what, which);
}

/* For host->http, the keeper's port stands for the sink itself. */
static void ask_web(void *ctx, uint32_t exporter, const struct sim_http_request *request,
                    struct sim_http_response *ret_response) {
    const struct player *p = ctx;
    struct sim_http_request direct = *request;
    size_t len = strlen(p->worker->door_url);
    (void)exporter;
    if (strncmp(direct.url, p->worker->door_url, len) == 0 &&
        strchr("/?", direct.url[len]) != NULL) {
        direct.url += len;
    }
    *ret_response = kit_web_respond(p->web, &direct);
}

static bool sink_fails(void *outage) {
    return wg_outage_strikes(outage);
}

/* --- calls ------------------------------------------------------------------------------------ */

static bool call(struct player *p, enum wg_plugin_call_kind kind) {
    struct wg_plugin_call request = {.kind = (uint8_t)kind, .partition = PARTITION};
    return sim_director_call(&p->director, request) == WG_PLUGIN_OK;
}

static void close_instance(struct player *p) {
    if (p->state == OPEN) {
        call(p, WG_PLUGIN_CLOSE);
        p->state = CONFIGURED;
    }
    sim_director_note_close(&p->director, PARTITION);
}

static void end_instance(struct player *p) {
    close_instance(p);
    if (p->state != ABSENT) {
        call(p, WG_PLUGIN_DESTROY);
    }
    p->state = ABSENT;
}

/* After a failed open, brokers either try that instance again or replace it. This does both. */
static bool ensure_open(struct player *p) {
    struct sim_director *director = &p->director;
    if (director->has_failed) {
        end_instance(p);
    }
    bool is_new = p->state == ABSENT;
    if (is_new) {
        p->state = CONFIGURED;
        p->next = sim_director_acknowledged(director, PARTITION) + 1;
    }
    if (p->state == CONFIGURED) {
        bool is_configured = !is_new || call(p, WG_PLUGIN_CONFIGURE);
        if (is_configured && call(p, WG_PLUGIN_OPEN)) {
            p->state = OPEN;
        } else if (!is_new || !is_configured ||
                   !sim_plugin_port_opens_again(director->port, 0, 0)) {
            end_instance(p);
        }
    }
    return p->state == OPEN;
}

/* Timers may be late, so only the first few fire. The plugin's own threads get real time. */
static void pass_time(struct player *p, wg_time span) {
    wg_time until = p->director.now + span;
    bool has_threads = kit_thread_count() > 1;
    for (int i = 0; i < TIMERS_OF_WAIT; i++) {
        if (has_threads) {
            nanosleep(&(struct timespec){.tv_nsec = 1}, NULL);
        }
        if (!sim_director_fire_timer(&p->director, until)) {
            break;
        }
    }
    p->director.now = until > p->director.now ? until : p->director.now;
}

static bool export_next(struct player *p, const struct run *run) {
    struct sim_director *director = &p->director;
    struct wg_record record = *run->record;
    int64_t offset = (p->next - run->first) * KEYS_OF_COPY;
    record.position = p->next;
    record.source_position = record.record_type == WG_COMMAND || p->next == 1 ? -1 : p->next - 1;
    record.key += record.key > 0 && record.key < INT64_MAX - offset ? offset : 0;
    if (!sim_director_accepts(director, PARTITION, &record)) {
        return true;
    }
    for (int i = 0; i < EXPORT_ATTEMPTS && p->state == OPEN && !director->has_failed; i++) {
        if (sim_director_try_export(director, PARTITION, &record) != WG_PLUGIN_FAILED) {
            return true;
        }
        if (director->must_reopen) {
            close_instance(p);
        }
        pass_time(p, BACK_OFF);
    }
    return false;
}

/* Stops at a record that the plugin rejects, which a later step offers again. */
static void deliver(struct player *p) {
    for (uint32_t i = 0; (i > 0 || ensure_open(p)) && i < p->run_count; i++) {
        const struct run *run = &p->log[i];
        for (p->next = p->next < run->first ? run->first : p->next; p->next <= run->last;
             p->next++) {
            if (!export_next(p, run)) {
                return;
            }
        }
    }
}

static void take_step(struct player *p, const struct kit_life_step *step,
                      const struct wg_record *record) {
    struct wg_outage *outage = &p->worker->outage;
    wg_position last = p->run_count > 0 ? p->log[p->run_count - 1].last : 0;
    if (step->verb == KIT_LIFE_FAIL) {
        outage->kind = (int)step->failure;
        outage->spared = (int)step->spared;
        outage->left = (int)step->count;
        return;
    }
    if (step->verb == KIT_LIFE_RECORD && record != NULL) {
        p->log[p->run_count++] = (struct run){record, last + 1, last + 1};
    } else if (step->verb == KIT_LIFE_REPEAT && last > 0) {
        p->log[p->run_count - 1].last += step->count;
    } else if (step->verb == KIT_LIFE_RESTART || step->verb == KIT_LIFE_REWIND) {
        end_instance(p);
    } else if (step->verb == KIT_LIFE_WAIT && ensure_open(p)) {
        pass_time(p, step->count * WG_MS);
    }
    if (step->verb == KIT_LIFE_REWIND) {
        sim_director_forget_position(&p->director, PARTITION);
    }
    deliver(p);
}

static void play(struct player *p, const struct kit_life *life,
                 const struct wg_record *const *records) {
    if (!sim_director_start(&p->director)) {
        stop(p, "the plugin cannot be loaded or configured in the process of the fuzzer");
    }
    for (uint32_t i = 0; i < life->count; i++) {
        take_step(p, &life->steps[i], records[i]);
    }
    end_instance(p);
}

/* To the services, the web is a real address. */
static struct sim_services *new_services(struct player *p, const struct sim_scenario *scenario,
                                         struct sim_choices *choices) {
    struct sim_services_ports ports = kit_unchecked_ports(scenario, choices);
    ports.now = &p->director.now;
    ports.ctx = p;
    ports.set_timer = set_timer;
    ports.ask_real = ask_web;
    return sim_services_new(&ports);
}

void kit_play_life(const struct kit_target *target, struct kit_worker *worker,
                   const struct kit_life *life, const struct wg_record *const *records) {
    struct player p = {worker, .web = kit_web_new(target, &worker->outage)};
    struct sim_exporter_options options = *target->exporter;
    struct sim_scenario alone = {
        .cluster = target->source->cluster, .exporters = &options, .exporter_count = 1};
    struct sim_plugin_exporter exporter = {.id = options.id,
                                           .path = options.path,
                                           .args_json = worker->args_json,
                                           .sink = p.web != NULL ? SIM_SINK_REAL : SIM_SINK_OWN};
    struct sim_plugin_port_options port;
    options.service = 0;
    sim_plugin_port_options_init(&port);
    port.exporters = &exporter;
    port.exporter_count = port.partition_count = 1;
    port.choices = sim_choices_new(1);
    port.services = p.web != NULL ? new_services(&p, &alone, port.choices) : NULL;
    port.zeebe_version = alone.cluster.version;
    port.fact = take_fact;
    port.before = before_call;
    port.fail = stop;
    port.wake = wake;
    port.ctx = &p;
    p.director = (struct sim_director){.port = sim_plugin_port_new(&port),
                                       .services = port.services,
                                       .partition_count = 1,
                                       .wall_offset_ms = alone.cluster.epoch_offset_ms};
    sim_sink_set_gate(p.director.port->exporters[0].sink, sink_fails, &worker->outage);
    worker->outage.left = 0;
    play(&p, life, records);
    worker->outage.is_armed = false;
    sim_plugin_port_cut_off(p.director.port, WG_NODE_NONE);
    sim_plugin_port_free(p.director.port);
    sim_director_done(&p.director);
    if (port.services != NULL) {
        sim_services_free(port.services);
    }
    sim_choices_free(port.choices);
    kit_web_free(p.web);
}
