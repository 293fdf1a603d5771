/* See player.h. An instance is opened when a step first needs it, so that a failure can come
 * before. */
#include "sim/kit/fuzzer/libfuzzer/player.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/clock/library_timers.h"
#include "sim/exporter_host/clock/native_threads.h"
#include "sim/exporter_host/clock/own_clock.h"
#include "sim/exporter_host/director.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/kit/fuzzer/libfuzzer/complaints.h"
#include "sim/kit/fuzzer/libfuzzer/web.h"
#include "sim/kit/fuzzer/libfuzzer/witness.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#define BACK_OFF (2 * WG_SECOND)
#define LONGEST_JUMP (10 * WG_MINUTE)
enum { PARTITION = 1, TIMERS_OF_WAIT = 6, EXPORT_ATTEMPTS = 2, LOG_WARNING = 1 };
/* While it catches up. A round is cheap if a timer only counts or looks at the clock. It is an
 * attempt if the plugin also uses its sink or logs an error, and a retry if it calls `export`. */
enum { PUNCTUAL_ROUNDS = 6, MOST_ROUNDS = 4000, MOST_ATTEMPTS = 400, MOST_RETRIES = 100 };

struct player {
    struct kit_worker *worker;
    struct kit_play *play;
    struct kit_ledger *ledger;
    struct sim_director director;
    struct kit_web *web;
    enum { ABSENT, CONFIGURED, OPEN } state;
    struct kit_life_log log;
    wg_position next;             /* that the instance gets */
    wg_position due;              /* the last record that it has accepted and not skipped */
    wg_position offered, earlier; /* the last ones of any instance, and of the earlier ones */
    struct kit_complaints complaints;
    struct sim_observer *observer; /* may be NULL */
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

struct wg_phrase kit_name_record(const struct wg_record *record) {
    const char *type = wg_value_type_name(record->value_type);
    const char *intent = wg_intent_name(record->value_type, record->intent);
    return wg_phrase("record %" PRId64 " (%s %s)", record->position, type != NULL ? type : "?",
                     intent != NULL ? intent : "?");
}

/* --- what the port asks ----------------------------------------------------------------------- */

static void take_acknowledgement(const struct player *p, wg_position position) {
    wg_position unsound = kit_ledger_acknowledge(p->ledger, position);
    if (unsound == 0 || !p->worker->is_sink_new) {
        return;
    }
    struct wg_phrase text = wg_phrase("it acknowledged position %" PRId64, position);
    if (unsound > p->offered) {
        wg_phrase_add(&text, " while record %" PRId64 " was not delivered to it yet", unsound);
        kit_worker_end(p->worker, KIT_ENDED_BY_FUTURE_ACK, text.text);
    }
    struct wg_record record = kit_log_record(&p->log, unsound);
    wg_phrase_add(&text, " while %s was not durable in its sink", kit_name_record(&record).text);
    p->worker->damaged = unsound;
    kit_witness_conclude(KIT_ENDED_BY_EARLY_ACK, position);
    kit_worker_end(p->worker, KIT_ENDED_BY_EARLY_ACK, text.text);
}

/* After FATAL, the broker tries again, so it counts as a rejection. */
static void take_fact(void *ctx, const struct sim_fact *fact) {
    struct player *p = ctx;
    if (fact->kind == SIM_FACT_PLUGIN_BREACH && fact->more != SIM_BREACH_FATAL) {
        kit_worker_end(p->worker, KIT_ENDED_BY_BREACH, fact->ptr);
    } else if (fact->kind == SIM_FACT_PLUGIN_ACK) {
        take_acknowledgement(p, (wg_position)fact->c);
        kit_complaints_note_progress(&p->complaints, (wg_position)fact->c);
    } else if (fact->kind == SIM_FACT_PLUGIN_SKIP) {
        kit_ledger_mark(p->ledger, (wg_position)fact->c, KIT_EXCUSED);
    } else if (fact->kind == SIM_FACT_SINK_PUT) {
        p->ledger->sees_sink = true;
    } else if (fact->kind == SIM_FACT_SINK_DURABLE) {
        kit_ledger_mark(p->ledger, (wg_position)fact->b, KIT_DURABLE);
    }
}

static void take_log(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                     int32_t level, const char *text, size_t len) {
    struct player *p = ctx;
    (void)node;
    (void)partition;
    (void)exporter;
    if (level <= LOG_WARNING && text != NULL) {
        kit_complaints_add(&p->complaints, (text_view){text, len}, kit_failures_hit(p->worker));
        sim_observe_log(p->observer, level, (text_view){text, len});
    }
}

static void before_call(void *ctx, wg_node_id node, const struct wg_plugin_call *call,
                        wg_time now) {
    const struct player *p = ctx;
    struct kit_worker *worker = p->worker;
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
    kit_witness_note_failures();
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
    p->earlier = p->offered;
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
    uint32_t complaints = p->complaints.count;
    if (is_new) {
        p->state = CONFIGURED;
        p->next = MAX(sim_director_acknowledged(director, PARTITION), 0) + 1;
    }
    if (p->state == CONFIGURED) {
        bool is_configured = !is_new || call(p, WG_PLUGIN_CONFIGURE);
        if (is_configured && call(p, WG_PLUGIN_OPEN)) {
            p->state = OPEN;
            kit_complaints_note_open(&p->complaints, complaints);
            bool replays = director->replay_after != WG_POSITION_NONE;
            p->next = replays ? MIN(p->next, director->replay_after + 1) : p->next;
        } else if (!is_new || !is_configured) {
            end_instance(p);
        }
    }
    return p->state == OPEN;
}

/* Timers may be late, so only the first few fire. The port lets the plugin's threads catch up. */
static void pass_time(struct player *p, wg_time span) {
    wg_time until = p->director.now + span;
    for (int i = 0; i < TIMERS_OF_WAIT && sim_director_fire_timer(&p->director, until); i++) {
    }
    p->director.now = until > p->director.now ? until : p->director.now;
}

static bool export_next(struct player *p) {
    struct sim_director *director = &p->director;
    struct wg_record record = kit_log_record(&p->log, p->next);
    enum wg_plugin_result result =
        sim_director_accepts(director, PARTITION, &record) ? WG_PLUGIN_FAILED : WG_PLUGIN_FILTERED;
    p->offered = MAX(p->offered, p->next);
    kit_ledger_mark(p->ledger, p->next, KIT_OFFERED);
    for (int i = 0; result == WG_PLUGIN_FAILED; i++) {
        if (i == EXPORT_ATTEMPTS || p->state != OPEN || director->has_failed) {
            return false;
        }
        result = sim_director_try_export(director, PARTITION, &record);
        if (result == WG_PLUGIN_FAILED && director->must_reopen) {
            close_instance(p);
        }
        if (result == WG_PLUGIN_FAILED) {
            pass_time(p, BACK_OFF);
        }
    }
    if (result == WG_PLUGIN_FILTERED) {
        kit_ledger_mark(p->ledger, p->next, KIT_EXCUSED);
    }
    p->due = (p->ledger->marks[p->next] & KIT_EXCUSED) == 0 ? p->next : p->due;
    return true;
}

/* Stops at a record that the plugin rejects, which a later step offers again. */
static void deliver(struct player *p) {
    p->ledger->last = p->log.last;
    for (bool is_open = ensure_open(p); is_open && p->next <= p->log.last && export_next(p);) {
        p->next++;
    }
}

static void take_step(struct player *p, const struct kit_life_step *step,
                      const struct wg_record *record) {
    if (step->verb == KIT_LIFE_FAIL) {
        struct wg_outage *outage =
            step->failure == KIT_FAILS_MEMORY ? &p->worker->scarcity.outage : &p->worker->outage;
        outage->kind = (enum wg_outage_kind)step->failure;
        outage->spared = (int)step->spared;
        outage->left = p->play->skips_failures ? 0 : (int)step->count;
        bool stalls = step->failure == WG_OUTAGE_SILENT || step->failure == WG_OUTAGE_STALLED;
        if (stalls && p->worker->proxy_port + p->worker->door_port != 0) {
            sim_own_clock_expect_stall(true);
        }
        return;
    }
    if (step->verb >= KIT_LIFE_RESTART && p->play->skips_restarts) {
        return;
    }
    kit_log_take_step(&p->log, step, record);
    if (step->verb == KIT_LIFE_RESTART || step->verb == KIT_LIFE_REWIND) {
        end_instance(p);
    } else if (step->verb == KIT_LIFE_WAIT && ensure_open(p)) {
        p->director.port->jumps.is_racing = step->count % 2 == 1;
        pass_time(p, step->count * WG_MS);
        p->director.port->jumps.is_racing = false;
    }
    if (step->verb == KIT_LIFE_REWIND) {
        sim_director_forget_position(&p->director, PARTITION);
    }
    deliver(p);
}

/* --- the end of a life ------------------------------------------------------------------------ */

static enum kit_stall stall_of(const struct player *p) {
    if (p->log.last == 0) {
        return KIT_CAUGHT_UP;
    }
    if (p->state != OPEN && p->offered < p->next) {
        return KIT_DOES_NOT_OPEN;
    }
    return p->next <= p->log.last ? KIT_REJECTS
           : MAX(sim_director_acknowledged(&p->director, PARTITION), 0) < p->due
               ? KIT_DOES_NOT_ACKNOWLEDGE
               : KIT_CAUGHT_UP;
}

/* Timers are later and later, so that a long back-off or the age of a batch takes few calls. */
static void jump(struct player *p, uint32_t round) {
    struct sim_director *director = &p->director;
    if (round > PUNCTUAL_ROUNDS &&
        (director->services == NULL || !sim_services_are_busy(director->services))) {
        director->now += MIN(WG_SECOND << MIN(round - PUNCTUAL_ROUNDS, 10), LONGEST_JUMP);
    }
}

/* How much of an attempt the last round was, in parts of WG_SECOND. A circuit breaker may measure
 * its pause in timer calls and log in each, so ten such calls a second count as one attempt. */
static wg_time share_of_attempt(const struct player *p, uint32_t operations, uint32_t complaints) {
    if (p->worker->outage.operations != operations) {
        return WG_SECOND;
    }
    return p->complaints.count != complaints ? sim_director_next_delay(&p->director, WG_SECOND) : 0;
}

/* Returns how many rounds it took until the plugin had made some progress, or 0 if it made none. */
static uint32_t run_rounds(struct player *p, uint32_t most) {
    struct sim_director *director = &p->director;
    wg_position next = p->next, acknowledged = sim_director_acknowledged(director, PARTITION);
    wg_time skipped = director->port->jumps.skipped;
    wg_time attempts = 0;
    uint32_t retries = 0;
    for (uint32_t round = 1; round <= most; round++) {
        uint32_t operations = p->worker->outage.operations, complaints = p->complaints.count;
        bool must_retry = stall_of(p) != KIT_DOES_NOT_ACKNOWLEDGE || director->has_failed;
        jump(p, round);
        bool has_fired = sim_director_fire_timer(director, director->now + SIM_LONGEST_FLUSH);
        if (must_retry) {
            deliver(p);
        }
        if (stall_of(p) == KIT_CAUGHT_UP || (p->next > next && p->next > p->earlier) ||
            sim_director_acknowledged(director, PARTITION) > acknowledged) {
            return round;
        }
        attempts += share_of_attempt(p, operations, complaints);
        /* A thread's attempts may leave no trace, but no deadline is further away than this. */
        bool has_waited = sim_threads_have_native(director->port) &&
                          director->port->jumps.skipped - skipped > SIM_LONGEST_FLUSH;
        if ((must_retry ? ++retries >= MOST_RETRIES : !has_fired) ||
            (has_waited ? round : attempts / WG_SECOND) >= MOST_ATTEMPTS) {
            break;
        }
    }
    return 0;
}

/* Its threads may need more time than those rounds have given them. */
static uint32_t await_progress(struct player *p) {
    struct sim_plugin_port *port = p->director.port;
    if (p->play->rounds != 0) {
        return run_rounds(p, p->play->rounds);
    }
    uint32_t rounds = run_rounds(p, MOST_ROUNDS);
    sim_proxies_note_progress(port);
    while (rounds == 0 && sim_library_timers_run(port)) {
        rounds = run_rounds(p, PUNCTUAL_ROUNDS);
    }
    if (rounds == 0 && p->worker->task == KIT_REPLAY) {
        sim_own_clock_show_threads(&p->worker->threads);
    }
    return rounds;
}

static wg_position first_unacknowledged(const struct player *p, wg_position last) {
    wg_position first = MAX(sim_director_acknowledged(&p->director, PARTITION), 0) + 1;
    while (first < last && (p->ledger->marks[first] & KIT_EXCUSED) != 0) {
        first++;
    }
    return MIN(first, last);
}

static void catch_up(struct player *p) {
    struct kit_outcome_of_play *outcome = &p->play->outcome;
    sim_threads_let_work(p->director.port);
    outcome->had_work_left = stall_of(p) != KIT_CAUGHT_UP || p->worker->outage.left > 0 ||
                             p->worker->scarcity.outage.left > 0;
    if (p->play->restarts_at_end) {
        end_instance(p);
    }
    kit_end_failures(p->worker);
    kit_log_take_step(&p->log, &(struct kit_life_step){.verb = KIT_LIFE_RECORD}, p->play->extra);
    if (stall_of(p) != KIT_CAUGHT_UP) {
        deliver(p);
    }
    for (uint32_t rounds = 1; rounds > 0 && stall_of(p) != KIT_CAUGHT_UP;) {
        rounds = await_progress(p);
        outcome->rounds = MAX(outcome->rounds, rounds);
    }
    outcome->stall = stall_of(p);
    if (outcome->stall != KIT_CAUGHT_UP && p->play->rounds == 0) {
        kit_witness_conclude(KIT_ENDED_BY_SILENCE, 0);
    }
    outcome->last_log = p->complaints.last;
    outcome->has_outlived_log = p->complaints.has_progressed;
    const char *behind = p->director.port->jumps.behind;
    outcome->had_slow_clock = behind[0] != '\0';
    if (outcome->had_slow_clock && outcome->stall != KIT_CAUGHT_UP && p->play->rounds == 0) {
        p->worker->slow_clock = wg_phrase("%s", behind);
    }
    outcome->position = outcome->stall == KIT_REJECTS ? p->next : p->due;
    outcome->is_delivered_again = outcome->position <= p->earlier;
    if (outcome->position > 0) {
        outcome->record = kit_log_record(&p->log, outcome->position);
    }
    if (outcome->stall == KIT_REJECTS || outcome->stall == KIT_DOES_NOT_ACKNOWLEDGE) {
        outcome->first = kit_log_record(&p->log, first_unacknowledged(p, outcome->position));
    }
}

static void play_steps(struct player *p) {
    const struct kit_life *life = p->play->life;
    uint32_t hits = kit_failures_hit(p->worker);
    p->play->outcome = (struct kit_outcome_of_play){0};
    p->complaints.hits_at_start = hits;
    kit_ledger_clear(p->ledger);
    kit_end_failures(p->worker);
    p->worker->scarcity.outage.is_armed = true;
    if (!sim_director_start(&p->director)) {
        stop(p, "the plugin cannot be loaded or configured in the process of the fuzzer");
    }
    for (uint32_t i = 0; i < life->count; i++) {
        take_step(p, &life->steps[i], p->play->records[i]);
    }
    catch_up(p);
    end_instance(p);
    p->worker->outage.is_armed = false;
    sim_own_clock_expect_stall(false);
    p->play->outcome.was_hit = kit_failures_hit(p->worker) != hits;
    p->play->outcome.was_refused = p->ledger->was_refused;
    p->ledger->clock_ms = sim_director_wall_ms(&p->director);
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
                   struct kit_play *play) {
    struct player p = {worker, play, &worker->ledger, .web = kit_web_new(target, worker),
                       .next = 1};
    struct sim_exporter_options options = *target->exporter;
    struct sim_scenario alone = {
        .cluster = target->source->cluster, .exporters = &options, .exporter_count = 1};
    struct sim_plugin_exporter exporter = {.id = options.id,
                                           .path = options.path,
                                           .args_json = worker->args_json,
                                           .entry = worker->is_watched ? NULL : &options,
                                           .proxy = options.proxy,
                                           .reconnect_limit = options.reconnect_limit,
                                           .pool_size = options.pool_size,
                                           .sink = p.web != NULL ? SIM_SINK_REAL : SIM_SINK_OWN};
    struct sim_plugin_port_options port;
    options.service = 0;
    sim_jumps_note_keepers_port(worker->proxy_port != 0 ? worker->proxy_port : worker->door_port,
                                &worker->server);
    sim_plugin_port_options_init(&port);
    port.exporters = &exporter;
    port.exporter_count = port.partition_count = 1;
    port.choices = sim_choices_new(1);
    port.services = p.web != NULL ? new_services(&p, &alone, port.choices) : NULL;
    port.zeebe_version = alone.cluster.version;
    port.fact = take_fact;
    port.log = take_log;
    port.secrets = target->source->secrets;
    port.before = before_call;
    port.fail = stop;
    port.wake = wake;
    port.stack_request = &worker->threads;
    port.ctx = &p;
    port.reference_observer = p.observer = kit_witness_begin_play(target, worker, &p.director.now);
    p.director = (struct sim_director){.port = sim_plugin_port_new(&port),
                                       .services = port.services,
                                       .partition_count = 1,
                                       .wall_offset_ms = alone.cluster.epoch_offset_ms};
    p.director.port->jumps.is_simulated = options.url == NULL;
    sim_sink_set_gate(p.director.port->exporters[0].sink, sink_fails, &worker->outage);
    play_steps(&p);
    kit_witness_end_play();
    sim_plugin_port_cut_off(p.director.port, WG_NODE_NONE);
    sim_plugin_port_free(p.director.port);
    sim_director_done(&p.director);
    if (port.services != NULL) {
        sim_services_free(port.services);
    }
    sim_choices_free(port.choices);
    kit_web_free(p.web);
}
