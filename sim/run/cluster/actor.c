/* Actors: mailboxes, jobs and what follows from them.
 *
 * Invariants: an actor runs at most one job; a job's effects, claims and syncs take place at its
 * end and not at all if the process dies first; a coalesced note waits at most once per kind;
 * everything that waits belongs to the present incarnation of the broker. */
#include "sim/run/cluster/cluster.h"

#include "sim/judges/controller.h"
#include "sim/run/cluster/client_view.h"
#include "sim/run/cluster/second_process.h"
#include "sim/run/cluster/store_line.h"
#include "sim/run/cluster/transport.h"
#include "sim/run/observers/situations.h"
#include "waggle/seams/log_writer.h"

#include <stdlib.h>
#include <string.h>

#define SITE_LATE 1u

struct sim_actor *sim_broker_actor(struct sim_broker *broker, wg_partition_id partition,
                                   enum wg_actor kind) {
    SIM_ASSERT_ON(broker->id, partition <= broker->cluster->partition_count);
    uint32_t slot = broker->partition_slot[partition];
    if (slot == UINT32_MAX) {
        return NULL;
    }
    return &broker->actors[slot * WG_ACTOR_COUNT + (uint32_t)kind];
}

static void make_ready(struct sim_actor *actor) {
    if (actor->mail_count == 0 || actor->busy || actor->in_ready || actor->waiting) {
        return;
    }
    struct sim_cluster *c = actor->broker->cluster;
    actor->in_ready = true;
    actor->next_ready = NULL;
    if (c->actors.ready_tail == NULL) {
        c->actors.ready_head = actor;
    } else {
        c->actors.ready_tail->next_ready = actor;
    }
    c->actors.ready_tail = actor;
}

static struct sim_mail *mail_at(struct sim_actor *actor, uint32_t i) {
    return &actor->mail[(actor->mail_head + i) & (actor->mail_capacity - 1)];
}

static void free_ring(struct sim_actor *actor) {
    if (actor->mail != actor->first_mail) {
        free(actor->mail);
    }
}

static void __attribute__((noinline)) grow_ring(struct sim_actor *actor) {
    uint32_t capacity = actor->mail_capacity * 4;
    struct sim_mail *mail = sim_must_alloc(capacity * sizeof *mail);
    for (uint32_t i = 0; i < actor->mail_count; i++) {
        mail[i] = *mail_at(actor, i);
    }
    free_ring(actor);
    actor->mail = mail;
    actor->mail_capacity = capacity;
    actor->mail_head = 0;
}

static inline struct sim_mail *mail_push(struct sim_actor *actor) {
    if (actor->mail_count == 0) {
        actor->mail_head = 0; /* a mailbox that runs empty needs one place, and so one cache line */
        actor->mail_count = 1;
        return actor->mail;
    }
    if (actor->mail_count == actor->mail_capacity) {
        grow_ring(actor);
    }
    return mail_at(actor, actor->mail_count++);
}

static bool coalesce_into_waiting(struct sim_actor *actor, const struct wg_event *event) {
    for (uint32_t i = 0; i < actor->mail_count; i++) {
        struct wg_event *waiting = &mail_at(actor, i)->event;
        if (waiting->kind == WG_EVENT_POST && waiting->u.post.what == event->u.post.what) {
            if (event->u.post.value > waiting->u.post.value) {
                waiting->u.post.value = event->u.post.value;
            }
            return true;
        }
    }
    return false;
}

void sim_actor_deliver(struct sim_actor *actor, const struct wg_event *event, bool coalesce) {
    SIM_ASSERT_ON(actor->broker->id, actor->broker->node != NULL);
    if (coalesce) {
        uint32_t bit = 1u << event->u.post.what;
        if ((actor->coalesced & bit) != 0 && coalesce_into_waiting(actor, event)) {
            return;
        }
        actor->coalesced |= bit;
    }
    struct sim_mail *mail = mail_push(actor);
    mail->event = *event;
    mail->event.actor = actor->kind;
    mail->event.partition = actor->partition;
    mail->marks = 0;
    make_ready(actor);
}

void sim_actor_mark_mail(struct sim_actor *actor, uint8_t marks) {
    mail_at(actor, actor->mail_count - 1)->marks |= marks;
}

/* --- timers ---------------------------------------------------------------------------------- */

static void queue_timer(struct sim_actor *actor, uint32_t slot, wg_time at) {
    struct sim_cluster *c = actor->broker->cluster;
    struct sim_timer *timer = &actor->timers[slot];
    timer->is_queued = true;
    timer->queued = at;
    timer->generation++;
    if (actor->broker->altered) {
        at = sim_broker_true_time(actor->broker, at);
    }
    sim_cluster_push(c, at > c->now ? at : c->now, SIM_ITEM_TIMER,
                     actor->number * WG_TIMER_SLOTS + slot, timer->generation, NULL);
}

/* Re-arming to a later time costs nothing: the queued item finds out when it fires. */
static void arm_timer(struct sim_actor *actor, uint32_t slot, wg_time at) {
    SIM_ASSERT_ON(actor->broker->id, slot < WG_TIMER_SLOTS);
    struct sim_timer *timer = &actor->timers[slot];
    timer->deadline = at;
    timer->armed++;
    if (at != WG_TIME_NEVER && (!timer->is_queued || timer->queued > at)) {
        queue_timer(actor, slot, at);
    }
}

void sim_actor_timer_fired(struct sim_actor *actor, uint32_t slot, uint32_t generation) {
    SIM_ASSERT_ON(actor->broker->id, slot < WG_TIMER_SLOTS);
    struct sim_timer *timer = &actor->timers[slot];
    if (generation != timer->generation || actor->broker->node == NULL) {
        return;
    }
    timer->is_queued = false;
    if (timer->deadline == WG_TIME_NEVER) {
        return;
    }
    const struct sim_broker *broker = actor->broker;
    wg_time now = broker->altered ? sim_broker_now(broker) : broker->cluster->now;
    if (timer->deadline > now) {
        queue_timer(actor, slot, timer->deadline);
        return;
    }
    timer->deadline = WG_TIME_NEVER;
    struct sim_mail *mail = mail_push(actor);
    mail->event = (struct wg_event){.kind = WG_EVENT_TIMER,
                                    .actor = actor->kind,
                                    .partition = actor->partition,
                                    .u.timer = slot};
    mail->timer_armed = timer->armed;
    mail->marks = 0;
    make_ready(actor);
}

/* --- what the engine asks for ----------------------------------------------------------------- */

/* Room for `capacity` of each, of which so many are there. */
static void __attribute__((noinline)) size_outbox(struct sim_outbox *outbox, ptrdiff_t capacity,
                                                  ptrdiff_t effects, ptrdiff_t claims) {
    outbox->effects = sim_must_realloc(outbox->effects, (size_t)capacity * sizeof *outbox->effects);
    outbox->claims = sim_must_realloc(outbox->claims, (size_t)capacity * sizeof *outbox->claims);
    outbox->room = (struct wg_outbox){outbox->effects + effects, outbox->effects + capacity,
                                      outbox->claims + claims, outbox->claims + capacity};
}

static void grow_outbox(struct sim_outbox *outbox) {
    size_outbox(outbox, 2 * (outbox->room.effects_end - outbox->effects),
                outbox->room.effect - outbox->effects, outbox->room.claim - outbox->claims);
}

static struct sim_outbox *take_outbox(struct sim_cluster *c) {
    struct sim_outbox *outbox = c->actors.free_outboxes;
    if (outbox != NULL) {
        c->actors.free_outboxes = outbox->next;
        return outbox;
    }
    outbox = sim_must_zeros(sizeof *outbox);
    size_outbox(outbox, 8, 0, 0);
    return outbox;
}

/* Its effects and claims have taken place or never will. */
static void give_outbox(struct sim_cluster *c, struct sim_actor *actor) {
    struct sim_outbox *outbox = actor->outbox;
    outbox->room.effect = outbox->effects;
    outbox->room.claim = outbox->claims;
    outbox->next = c->actors.free_outboxes;
    c->actors.free_outboxes = outbox;
    actor->outbox = NULL;
}

void sim_actors_init(struct sim_actors *actors, uint32_t replicas) {
    *actors = (struct sim_actors){.all = NULL};
    sim_actors_grow(actors, replicas);
}

void sim_actors_grow(struct sim_actors *actors, uint32_t replicas) {
    size_t count = actors->count + (size_t)replicas * WG_ACTOR_COUNT;
    actors->all = sim_must_realloc(actors->all, count * sizeof *actors->all);
}

/* The actors themselves go with their brokers. */
void sim_actors_done(struct sim_actors *actors) {
    while (actors->free_outboxes != NULL) {
        struct sim_outbox *outbox = actors->free_outboxes;
        actors->free_outboxes = outbox->next;
        free(outbox->effects);
        free(outbox->claims);
        free(outbox);
    }
    free(actors->all);
}

void sim_actor_emit(struct wg_env *env, const struct wg_effect *effect) {
    struct sim_outbox *to = ((struct sim_broker *)(void *)env)->running->outbox;
    if (to->room.effect == to->room.effects_end) {
        grow_outbox(to);
    }
    *to->room.effect++ = *effect;
}

void sim_actor_claim(struct wg_env *env, const struct wg_claim *claim) {
    struct sim_actor *actor = ((struct sim_broker *)(void *)env)->running;
    if (actor == NULL) {
        return; /* an assertion reported while a process is made or unmade */
    }
    struct sim_outbox *to = actor->outbox;
    if (to->room.claim == to->room.claims_end) {
        grow_outbox(to);
    }
    *to->room.claim++ = *claim;
}

/* --- plugin calls ----------------------------------------------------------------------------- */

static void keep_actions(struct sim_actor *actor, const struct wg_plugin_return *outcome) {
    if (outcome->action_count > actor->action_capacity) {
        actor->action_capacity = outcome->action_count * 2;
        actor->actions =
            sim_must_realloc(actor->actions, actor->action_capacity * sizeof *actor->actions);
    }
    for (uint32_t i = 0; i < outcome->action_count; i++) {
        actor->actions[i] = outcome->actions[i];
        if (actor->actions[i].metadata.len > 0) {
            uint8_t *copy = sim_must_alloc(actor->actions[i].metadata.len);
            memcpy(copy, actor->actions[i].metadata.ptr, actor->actions[i].metadata.len);
            actor->actions[i].metadata.ptr = copy;
        }
    }
    actor->returned.actions = actor->actions;
    actor->returned.action_count = outcome->action_count;
}

static void drop_actions(struct sim_actor *actor) {
    for (uint32_t i = 0; i < actor->returned.action_count; i++) {
        if (actor->actions[i].metadata.len > 0) {
            free((void *)(uintptr_t)actor->actions[i].metadata.ptr);
        }
    }
    actor->returned.action_count = 0;
}

static inline __attribute__((always_inline)) void
await_return(struct sim_actor *actor, struct sim_plugin_outcome *outcome) {
    struct sim_broker *broker = actor->broker;
    struct sim_cluster *c = broker->cluster;
    /* Field by field: a wide load of what was just stored in parts has to wait for the stores. */
    actor->returned.call_id = outcome->returned.call_id;
    actor->returned.instance = outcome->returned.instance;
    actor->returned.result = outcome->returned.result;
    actor->returned.action_count = 0;
    if (outcome->returned.action_count > 0) {
        keep_actions(actor, &outcome->returned);
    }
    if (outcome->spent == WG_TIME_NEVER) {
        sim_plugins_report_hang(c, broker, outcome->call);
        return;
    }
    if (broker->altered) {
        outcome->spent =
            sim_broker_alter_cost(broker, outcome->spent - outcome->waited) + outcome->waited;
    }
    actor->call_waits = outcome->waits;
    if (!outcome->waits && outcome->call != NULL) {
        c->hooks->delays_call(c->delays, actor->partition, outcome->call->exporter, outcome->spent);
    }
    if (!outcome->waits) {
        sim_cluster_push(c, c->now + outcome->spent, SIM_ITEM_PLUGIN_RETURN, actor->number,
                         broker->incarnation, NULL);
    }
    if (c->brokers[broker->id] == broker) {
        sim_situations_call(c->situations, broker->id, actor->partition, c->now + outcome->spent);
    }
    /* For a call that waits, `spent` is only its timeout. */
    if (c->brokers[broker->id] == broker && !outcome->waits) {
        sim_judges_exporter_works(c->judges, broker->id, c->now + outcome->spent);
    }
}

/* A real server's clock does not leap to the next timer of a process. If its exporter's clock did,
 * a correct expiry would delete new entries. */
static int64_t exporter_wall_ms(const struct sim_actor *actor) {
    const struct sim_cluster *c = actor->broker->cluster;
    const struct sim_exporter_options *exporter = &c->scenario->exporters[actor->called_exporter];
    bool stays_behind = c->scenario->cluster.present_ms != 0 && exporter->sink.is_remote;
    return sim_broker_wall_ms(actor->broker) - (stays_behind ? c->skipped / WG_MS : 0);
}

__attribute__((noinline))
static void resume_call(struct sim_actor *actor) {
    struct sim_broker *broker = actor->broker;
    struct sim_cluster *c = broker->cluster;
    struct sim_plugin_outcome outcome;
    sim_plugin_port_resume(c->port, broker->process, actor->returned.instance, c->now,
                           exporter_wall_ms(actor), &outcome);
    await_return(actor, &outcome);
}

static bool is_newest_process(const struct sim_broker *broker) {
    return broker->cluster->brokers[broker->id] == broker;
}

__attribute__((noinline))
static void show_call(struct sim_actor *actor, const struct wg_plugin_call *call) {
    struct sim_cluster *c = actor->broker->cluster;
    if (is_newest_process(actor->broker)) {
        sim_judges_exporter_called(c->judges, c->now, actor->broker->id, call);
    }
}

/* The actions of a failed open call are void. */
__attribute__((noinline))
static void show_return(struct sim_actor *actor) {
    struct sim_cluster *c = actor->broker->cluster;
    const struct wg_plugin_return *returned = &actor->returned;
    if (!is_newest_process(actor->broker) ||
        (actor->call_kind == WG_PLUGIN_OPEN && returned->result != WG_PLUGIN_OK)) {
        return;
    }
    bool has_failed = actor->call_kind == WG_PLUGIN_EXPORT && returned->result == WG_PLUGIN_FAILED;
    for (uint32_t i = 0; i < returned->action_count; i++) {
        const struct wg_plugin_action *action = &returned->actions[i];
        if (action->kind == WG_PLUGIN_SCHEDULE || action->kind == WG_PLUGIN_CANCEL_TIMER) {
            sim_judges_exporter_acts(c->judges, c->now, actor->broker->id, actor->partition,
                                     actor->called_exporter, action);
        }
        has_failed |= action->kind == WG_PLUGIN_COMPLETE && action->result == WG_PLUGIN_FAILED;
    }
    if (has_failed) {
        sim_judges_export_failed(c->judges, c->now, actor->broker->id, actor->partition);
    }
}

/* Whether the call keeps the actor waiting for a return. Functions that wait in real time must be
 * `noinline`, or gcc needs many minutes to link this one. */
__attribute__((flatten, noinline))
static bool call_plugin(struct sim_actor *actor, const struct wg_plugin_call *call) {
    struct sim_broker *broker = actor->broker;
    struct sim_cluster *c = broker->cluster;
    struct sim_plugin_outcome outcome;
    if (call->kind == WG_PLUGIN_EXPORT) {
        sim_client_view_exported(c, call);
        if (c->coverage != NULL) {
            sim_coverage_record(c->coverage, call->record);
        }
        if (c->plugins.stand_ins != NULL) {
            call = sim_stand_ins_call(c->plugins.stand_ins, call);
        }
    } else {
        show_call(actor, call);
    }
    actor->call_kind = call->kind;
    actor->called_exporter = call->exporter;
    sim_plugin_port_call(c->port, broker->process, call, c->now, exporter_wall_ms(actor), &outcome);
    if (call->kind == WG_PLUGIN_DESTROY) {
        return false;
    }
    await_return(actor, &outcome);
    return true;
}

/* --- jobs ------------------------------------------------------------------------------------- */

static void free_mail(struct wg_env *env, struct wg_event *event) {
    if (event->kind == WG_EVENT_MESSAGE) {
        wg_message_unref(event->u.message);
    } else if (event->kind == WG_EVENT_REQUEST) {
        free((void *)(uintptr_t)event->u.request);
    } else if (event->kind == WG_EVENT_POST && event->u.post.what == WG_POST_APPEND) {
        wg_append_task_free(env, event->u.post.ptr);
    } else if (event->kind == WG_EVENT_STORE_ANSWER) {
        sim_store_line_read(event->u.answer);
    }
}

static void free_effect(struct wg_env *env, struct wg_effect *effect) {
    if (effect->kind == WG_EFFECT_SEND) {
        wg_message_unref(effect->u.message);
    } else if (effect->kind == WG_EFFECT_POST && effect->u.post.what == WG_POST_APPEND) {
        wg_append_task_free(env, effect->u.post.ptr);
    } else if (effect->kind == WG_EFFECT_REPLY) {
        wg_buf_unref(effect->u.reply.value);
    } else if (effect->kind == WG_EFFECT_ADMIN_REPLY) {
        wg_buf_unref(effect->u.admin_reply.backups);
    } else if (effect->kind == WG_EFFECT_STORE_CALL) {
        wg_buf_unref(effect->u.store->content);
        wg_free(env, effect->u.store, sizeof *effect->u.store);
    }
}

/* --- late notes (broker.lateNotes) ------------------------------------------------------------ */

static inline struct wg_event event_of(const struct wg_effect *post) {
    return (struct wg_event){
        .kind = WG_EVENT_POST,
        .u.post = {post->u.post.what, post->u.post.value, post->u.post.value2, post->u.post.ptr}};
}

/* Notes to one actor never overtake each other, as its queue keeps their order; messages, timers
 * and notes to others do. */
__attribute__((noinline))
static void post_late(struct sim_actor *to, const struct wg_effect *post) {
    struct sim_broker *broker = to->broker;
    struct sim_cluster *c = broker->cluster;
    struct sim_late_note *note = sim_must_alloc(sizeof *note);
    wg_time at = c->now + sim_between(&broker->late_stream, SITE_LATE, 0, broker->notes_late);
    if (to->late_tail != NULL && to->late_tail->at > at) {
        at = to->late_tail->at;
    }
    *note = (struct sim_late_note){.event = event_of(post), .coalesce = post->coalesce, .at = at};
    if (to->late_tail == NULL) {
        to->late_head = note;
    } else {
        to->late_tail->next = note;
    }
    to->late_tail = note;
    c->felt.late_notes += at > c->now;
    sim_cluster_push(c, at, SIM_ITEM_LATE_NOTE, to->number, broker->incarnation, NULL);
}

static struct sim_late_note *take_late(struct sim_actor *actor) {
    struct sim_late_note *note = actor->late_head;
    actor->late_head = note->next;
    if (actor->late_head == NULL) {
        actor->late_tail = NULL;
    }
    return note;
}

void sim_actor_late_note(struct sim_actor *actor) {
    SIM_ASSERT_ON(actor->broker->id, actor->late_head != NULL);
    struct sim_late_note *note = take_late(actor);
    sim_actor_deliver(actor, &note->event, note->coalesce);
    sim_actor_mark_mail(actor, note->marks);
    free(note);
}

static void drop_late_notes(struct sim_actor *actor) {
    while (actor->late_head != NULL) {
        struct sim_late_note *note = take_late(actor);
        free_mail(&actor->broker->env, &note->event);
        free(note);
    }
}

static inline struct sim_actor *actor_meant(struct sim_actor *by, const struct wg_effect *effect) {
    if (effect->partition == by->partition) {
        return by - by->kind + effect->actor; /* those of a replica lie side by side */
    }
    return sim_broker_actor(by->broker, effect->partition, (enum wg_actor)effect->actor);
}

/* A service that has failed repeats that in later steps. Wake-ups and appends are routine, and
 * would keep a mark alive for as long as there is load. */
static uint8_t __attribute__((noinline))
marks_of_post(struct sim_actor *from, const struct wg_effect *post) {
    bool is_service = from->kind != WG_ACTOR_RAFT && from->kind != WG_ACTOR_PARTITION;
    if (post->u.post.what == WG_POST_FAILED && is_service) {
        from->failure_marks |= from->marks;
        return from->failure_marks;
    }
    from->failure_marks = post->u.post.what == WG_POST_CLOSED ? 0 : from->failure_marks;
    return post->coalesce || post->u.post.what == WG_POST_APPEND ? 0 : from->marks;
}

static void release_post(struct sim_actor *actor, const struct wg_effect *effect) {
    struct sim_actor *to = actor_meant(actor, effect);
    if (to != actor && (actor->broker->notes_late > 0 || to->late_head != NULL)) {
        post_late(to, effect);
        to->late_tail->marks = marks_of_post(actor, effect);
    } else {
        struct wg_event event = event_of(effect);
        sim_actor_deliver(to, &event, effect->coalesce);
        if ((actor->marks | actor->failure_marks) != 0) {
            sim_actor_mark_mail(to, marks_of_post(actor, effect));
        }
    }
}

/* true: a plugin call goes on. */
static bool __attribute__((noinline)) release_other(struct sim_actor *actor,
                                                    struct wg_effect *effect) {
    struct sim_cluster *c = actor->broker->cluster;
    switch (effect->kind) {
    case WG_EFFECT_TIMER:
        arm_timer(actor_meant(actor, effect), effect->u.timer.slot, effect->u.timer.at);
        return false;
    case WG_EFFECT_REPLY:
        sim_transport_reply(c, actor->broker, &effect->u.reply);
        return false;
    case WG_EFFECT_ADMIN_REPLY:
    case WG_EFFECT_TOPOLOGY:
        c->hooks->admin_replied(c, actor->broker, effect);
        return false;
    case WG_EFFECT_STORE_CALL:
        sim_store_line_call(actor, effect->u.store);
        return false;
    case WG_EFFECT_PLUGIN_CALL:
        return call_plugin(actor, &effect->u.call);
    default:
        actor->broker->stopped_partitions++;
        return false;
    }
}

static void leave_thread(struct sim_actor *actor) {
    struct sim_broker *broker = actor->broker;
    uint8_t group = actor->group;
    if (group == SIM_GROUP_OWN) {
        return;
    }
    broker->free_threads[group]++;
    SIM_ASSERT_ON(broker->id, broker->free_threads[group] <= SIM_THREADS);
    struct sim_actor *next = broker->waiting_head[group];
    if (next != NULL) {
        broker->waiting_head[group] = next->next_ready;
        if (broker->waiting_head[group] == NULL) {
            broker->waiting_tail[group] = NULL;
        }
        next->waiting = false;
        make_ready(next);
    }
}

/* Faults that they trigger strike later, as items of their own: nothing here ends a process. */
static void __attribute__((flatten, noinline)) release_claims(struct sim_actor *actor) {
    const struct sim_outbox *outbox = actor->outbox;
    actor->broker->cluster->claims += (uint64_t)(outbox->room.claim - outbox->claims);
    for (const struct wg_claim *claim = outbox->claims; claim < outbox->room.claim; claim++) {
        sim_cluster_claim(actor->broker->cluster, actor->broker, claim);
    }
}

/* Whether a plugin call goes on. */
static bool __attribute__((flatten, noinline)) release_effects(struct sim_actor *actor) {
    const struct sim_outbox *outbox = actor->outbox;
    bool in_call = false;
    for (struct wg_effect *effect = outbox->effects; effect < outbox->room.effect; effect++) {
        if (effect->kind == WG_EFFECT_POST) {
            release_post(actor, effect);
        } else if (effect->kind == WG_EFFECT_SEND) {
            sim_transport_send(actor->broker->cluster, actor, effect->u.message);
        } else {
            in_call |= release_other(actor, effect);
        }
    }
    return in_call;
}

static void __attribute__((noinline)) show_marks(const struct sim_actor *actor, uint8_t marks) {
    const struct sim_cluster *c = actor->broker->cluster;
    sim_judges_marked_step(c->judges, c->now, actor->broker->id, actor->partition, marks);
}

static inline __attribute__((always_inline)) void end_job(struct sim_actor *actor) {
    struct sim_broker *broker = actor->broker;
    struct sim_cluster *c = broker->cluster;
    if (actor->job != 0) {
        sim_disk_job_end(broker->disk, actor->job, c->now);
    }
    const struct sim_outbox *outbox = actor->outbox;
    bool in_call = false;
    if (actor->marks != 0) {
        show_marks(actor, actor->marks);
    }
    if (outbox->room.claim != outbox->claims) {
        release_claims(actor);
    }
    if (outbox->room.effect == outbox->effects + 1 &&
        outbox->effects->kind == WG_EFFECT_PLUGIN_CALL) {
        in_call = call_plugin(actor, &outbox->effects->u.call);
    } else if (outbox->room.effect != outbox->effects) {
        in_call = release_effects(actor);
    }
    if (actor->marks != 0) {
        show_marks(actor, 0);
        actor->marks = actor->call_kind == WG_PLUGIN_EXPORT ? 0 : actor->marks;
    }
    give_outbox(c, actor);
    if (in_call) {
        return;
    }
    actor->busy = false;
    leave_thread(actor);
    make_ready(actor);
    if (broker->stopping && broker->stopped_partitions == broker->partition_count) {
        sim_cluster_push(c, c->now, SIM_ITEM_BROKER_STOPPED, broker->id, broker->incarnation, NULL);
    }
}

void sim_actor_job_end(struct sim_actor *actor) {
    SIM_ASSERT_ON(actor->broker->id, actor->busy && actor->outbox != NULL);
    end_job(actor);
}

/* Runs one event as a job; the actor is busy and holds its thread. */
__attribute__((noinline))
static void run_job(struct sim_actor *actor, struct wg_event *event) {
    struct sim_broker *broker = actor->broker;
    SIM_ASSERT_ON(broker->id, broker->node != NULL && broker->running == NULL);
    struct sim_cluster *c = broker->cluster;
    struct wg_env *env = &broker->env;
    env->now = c->now;
    env->wall_ms = sim_cluster_wall_ms(c);
    env->cost = 0;
    if (broker->altered) {
        sim_broker_alter_job(broker);
    }
    env->contended = actor->mail_count > 0 || (actor->group != SIM_GROUP_OWN &&
                                               broker->waiting_head[actor->group] != NULL);
    broker->running = actor;
    actor->asker = event->kind == WG_EVENT_MESSAGE
                       ? (const struct sim_broker *)(const void *)event->u.message->env
                       : NULL;
    if (broker->twin != NULL) {
        sim_duplicate_note_job(broker);
    }
    uint64_t job = sim_disk_job_begin(broker->disk);
    actor->outbox = take_outbox(c);
    env->outbox = &actor->outbox->room;
    wg_node_step(broker->node, event);
    env->outbox = NULL;
    broker->running = NULL;
    actor->job = sim_disk_job_synced(broker->disk) ? job : 0;
    if (event->kind == WG_EVENT_PLUGIN_RETURNED) {
        drop_actions(actor); /* the step has copied what it keeps; the next call may start now */
    } else if (event->kind == WG_EVENT_MESSAGE && event->u.message->kind == WG_MSG_COMMAND) {
        sim_transport_command_handled(actor, event->u.message);
    }
    c->steps++;
    sim_cluster_plan_work(c, env->cost);
    if (__builtin_expect(broker->crashing, 0)) {
        return;
    }
    if (actor->outbox->room.claim != actor->outbox->claims) {
        c->hooks->work_begins(actor);
    }
    wg_time cost = c->zero_costs ? 0 : env->cost;
    if (broker->altered) {
        cost = sim_broker_alter_cost(broker, cost);
    }
    if (cost >= SIM_LONG_JOB) {
        sim_judges_long_job(c->judges, broker->id, c->now + cost);
    }
    if (cost == 0) {
        end_job(actor);
    } else {
        sim_cluster_push(c, c->now + cost, SIM_ITEM_JOB_END, actor->number, broker->incarnation,
                         NULL);
    }
}

static inline bool is_stalled(const struct sim_actor *actor) {
    return (actor->broker->stalled >> actor->kind & 1) != 0;
}

/* A director's start and close are chains of exporter calls that bypass its mailbox. */
static bool __attribute__((noinline)) stalls_after_call(struct sim_actor *actor) {
    struct sim_cluster *c = actor->broker->cluster;
    if (actor->call_kind == WG_PLUGIN_TIMER) {
        return false;
    }
    if (c->actors.has_delay_points && !is_stalled(actor)) {
        c->hooks->visit_delay_point(actor, &(struct wg_event){.kind = WG_EVENT_PLUGIN_RETURNED});
    }
    actor->return_is_stalled = is_stalled(actor);
    c->felt.stalled += actor->return_is_stalled;
    return actor->return_is_stalled;
}

void sim_actor_plugin_returned(struct sim_actor *actor) {
    SIM_ASSERT_ON(actor->broker->id, actor->busy && actor->outbox == NULL);
    if (actor->call_waits) {
        resume_call(actor);
        return;
    }
    if (actor->call_kind != WG_PLUGIN_EXPORT && stalls_after_call(actor)) {
        return;
    }
    if (actor->returned.action_count > 0 || actor->returned.result == WG_PLUGIN_FAILED) {
        show_return(actor);
    }
    struct wg_event event = {.kind = WG_EVENT_PLUGIN_RETURNED,
                             .actor = actor->kind,
                             .partition = actor->partition,
                             .u.returned = &actor->returned};
    run_job(actor, &event);
}

/* Takes the next event that still means something; false = none. */
static bool take_mail(struct sim_actor *actor, struct wg_event *ret_event) {
    while (actor->mail_count > 0) {
        const struct sim_mail *mail = mail_at(actor, 0); /* stays as it is until the next push */
        actor->mail_head = (actor->mail_head + 1) & (actor->mail_capacity - 1);
        actor->mail_count--;
        if (mail->event.kind == WG_EVENT_POST) {
            actor->coalesced &= ~(1u << mail->event.u.post.what);
        } else if (mail->event.kind == WG_EVENT_TIMER &&
                   actor->timers[mail->event.u.timer].armed != mail->timer_armed) {
            continue;
        }
        *ret_event = mail->event;
        actor->marks = mail->marks;
        return true;
    }
    return false;
}

/* Whether the actor got a thread; if not it waits for one in its group. */
static bool take_thread(struct sim_actor *actor) {
    struct sim_broker *broker = actor->broker;
    uint8_t group = actor->group;
    if (group == SIM_GROUP_OWN) {
        return true;
    }
    if (broker->free_threads[group] > 0) {
        broker->free_threads[group]--;
        return true;
    }
    actor->waiting = true;
    actor->next_ready = NULL;
    if (broker->waiting_tail[group] == NULL) {
        broker->waiting_head[group] = actor;
    } else {
        broker->waiting_tail[group]->next_ready = actor;
    }
    broker->waiting_tail[group] = actor;
    return false;
}

/* A stalled actor takes no thread, so it passes its turn to the next one that waits for a free one.
 */
static void __attribute__((noinline)) put_off(struct sim_actor *actor) {
    struct sim_broker *broker = actor->broker;
    broker->cluster->felt.stalled++;
    if (actor->group != SIM_GROUP_OWN && broker->free_threads[actor->group] > 0) {
        broker->free_threads[actor->group]--;
        leave_thread(actor);
    }
}

static bool takes_post_next(struct sim_actor *actor) {
    return actor->mail_count > 0 && mail_at(actor, 0)->event.kind == WG_EVENT_POST &&
           !actor->busy && !actor->broker->paused && !is_stalled(actor);
}

void sim_cluster_run_ready(struct sim_cluster *c) {
    while (c->actors.ready_head != NULL) {
        struct sim_actor *actor = c->actors.ready_head;
        c->actors.ready_head = actor->next_ready;
        if (c->actors.ready_head == NULL) {
            c->actors.ready_tail = NULL;
        }
        actor->in_ready = false;
        struct wg_event event;
        if (c->actors.has_delay_points && takes_post_next(actor)) {
            c->hooks->visit_delay_point(actor, &mail_at(actor, 0)->event);
        }
        if (is_stalled(actor)) {
            put_off(actor);
            continue;
        }
        if (actor->broker->node == NULL || actor->broker->paused || actor->busy ||
            actor->mail_count == 0 || !take_thread(actor)) {
            continue;
        }
        if (!take_mail(actor, &event)) {
            leave_thread(actor);
            continue;
        }
        actor->busy = true;
        struct wg_env *env = &actor->broker->env;
        if (event.kind == WG_EVENT_REQUEST && c->brokers[actor->broker->id] == actor->broker) {
            sim_judges_request_taken(c->judges, actor->broker->id, event.u.request);
        }
        /* APPEND's task is owned by the step; messages and requests are borrowed. */
        run_job(actor, &event);
        if (event.kind != WG_EVENT_POST) {
            free_mail(env, &event);
        }
    }
}

void sim_broker_wake(struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count * WG_ACTOR_COUNT; i++) {
        struct sim_actor *actor = &broker->actors[i];
        if (actor->return_is_stalled && !is_stalled(actor)) {
            actor->return_is_stalled = false;
            sim_cluster_push(broker->cluster, broker->cluster->now, SIM_ITEM_PLUGIN_RETURN,
                             actor->number, broker->incarnation, NULL);
        }
        make_ready(actor);
    }
}

void sim_broker_requeue_timers(struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count * WG_ACTOR_COUNT; i++) {
        struct sim_actor *actor = &broker->actors[i];
        for (uint32_t slot = 0; slot < WG_TIMER_SLOTS; slot++) {
            if (actor->timers[slot].deadline != WG_TIME_NEVER) {
                queue_timer(actor, slot, actor->timers[slot].deadline);
            }
        }
    }
}

void sim_actor_reset(struct sim_actor *actor) {
    struct wg_env *env = &actor->broker->env;
    for (uint32_t i = 0; i < actor->mail_count; i++) {
        free_mail(env, &mail_at(actor, i)->event);
    }
    if (actor->outbox != NULL) {
        for (struct wg_effect *e = actor->outbox->effects; e < actor->outbox->room.effect; e++) {
            free_effect(env, e);
        }
        give_outbox(actor->broker->cluster, actor);
    }
    drop_actions(actor);
    drop_late_notes(actor);
    actor->mail_count = actor->mail_head = 0;
    actor->coalesced = 0;
    actor->failure_marks = 0;
    actor->busy = actor->waiting = actor->has_started = actor->return_is_stalled = false;
    for (uint32_t i = 0; i < WG_TIMER_SLOTS; i++) {
        struct sim_timer *timer = &actor->timers[i];
        timer->deadline = WG_TIME_NEVER;
        timer->is_queued = false;
        timer->generation++;
        timer->armed++;
    }
}

void sim_actor_done(struct sim_actor *actor) {
    sim_actor_reset(actor);
    free_ring(actor);
    free(actor->actions);
}
