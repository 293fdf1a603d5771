/* When clients migrate and modify instances of general processes: soon after a chosen instance
 * first waits, and sometimes again. The command is made again for each attempt to send it. */
#include "sim/base/memory.h"
#include "sim/judges/models/instance_changes.h"
#include "sim/run/workload/guide.h"

#define CHANGES_MOST 3u   /* of each kind, in a root instance and those that it calls */
#define AGAIN 250000u     /* per million waits */
#define MISTAKES 300000u  /* per million commands of erratic clients */
#define SOON (30 * WG_MS) /* before a worker has the job */
#define LATER (1500 * WG_MS)

enum { SITE_CHOSEN = 1, SITE_AGAIN, SITE_LATE, SITE_DELAY, SITE_CALLED, SITE_MISTAKE, SITE_WHICH };

void guide_changes_init(struct sim_workload *w, struct sim_choices *choices) {
    for (uint32_t i = 0; i < w->generator_count; i++) {
        const struct sim_workload_options *options = w->generators[i].options;
        w->guide->has_changes |=
            options->migration_per_million > 0 || options->modification_per_million > 0;
    }
    sim_stream_init(&w->guide->changes, choices, SIM_CONCERN_WORKLOAD, 41);
}

/* --- planning --------------------------------------------------------------------------------- */

void guide_choose_changes(struct sim_workload *w, struct thing *root, wg_time now) {
    struct sim_stream *stream = &w->guide->changes;
    for (uint32_t i = 0; w->guide->has_changes && i < w->generator_count && !w->trickle; i++) {
        const struct sim_workload_options *o = w->generators[i].options;
        if (o->process == w->processes[root->process].number && now >= w->t0 + o->from &&
            !workload_has_ended(w, o, now)) {
            if (root->changes == NULL) {
                root->changes = sim_must_zeros(sizeof *root->changes);
            }
            struct instance_changes *changes = root->changes;
            changes->migration.is_wanted =
                sim_chance(stream, SITE_CHOSEN, o->migration_per_million);
            changes->modification.is_wanted =
                sim_chance(stream, SITE_CHOSEN, o->modification_per_million);
            changes->by = o;
            return;
        }
    }
}

static void plan(struct sim_workload *w, struct change *change, enum request_purpose purpose,
                 wg_key key, wg_time now) {
    struct sim_stream *stream = &w->guide->changes;
    if (!change->is_wanted || change->sent >= CHANGES_MOST || now <= change->planned ||
        (change->sent > 0 && !sim_chance(stream, SITE_AGAIN, AGAIN))) {
        return;
    }
    bool is_late = change->sent > 0 && sim_choose(stream, SITE_LATE, 2) == 1;
    change->planned = now + sim_between(stream, SITE_DELAY, SOON / 3, is_late ? LATER : SOON);
    workload_job_add(w, purpose, wg_key_partition(key), key, change->planned);
}

const struct thing *guide_instance_of(const struct guide *g, const struct thing *element) {
    while (guide_find(g, element->holder) != NULL) {
        element = guide_find(g, element->holder);
    }
    return element;
}

void guide_plan_changes(struct sim_workload *w, const struct thing *element, wg_time now) {
    struct guide *g = w->guide;
    struct thing *root = g->has_changes && element != NULL ? guide_find(g, element->root) : NULL;
    if (root == NULL || root->changes == NULL || w->quiesced) {
        return;
    }
    bool is_general = wg_model_is_general(&g->models[element->process]);
    bool migrates_called = is_general && element->caller > 0 &&
                           root->changes->migration.sent > 0 &&
                           sim_choose(&g->changes, SITE_CALLED, 2) == 1;
    plan(w, &root->changes->migration, PURPOSE_MIGRATE,
         migrates_called ? guide_instance_of(g, element)->key : root->key, now);
    if (is_general && guide_element_to_modify(g, element) != NULL) {
        plan(w, &root->changes->modification, PURPOSE_MODIFY, element->key, now);
    }
}

wg_time guide_before_change(struct sim_workload *w, const struct job_slot *j, wg_time now) {
    struct guide *g = w->guide;
    const struct thing *element = guide_find(g, j->job);
    struct thing *root = element == NULL ? NULL : guide_find(g, element->root);
    bool migrates = j->purpose == PURPOSE_MIGRATE;
    if (root == NULL || root->changes == NULL || g->giving_up ||
        (!migrates && guide_element_to_modify(g, element) == NULL)) {
        return WG_TIME_NEVER;
    }
    (migrates ? &root->changes->migration : &root->changes->modification)->sent += j->attempts == 0;
    return now;
}

uint32_t guide_draw_mistake(struct sim_workload *w, uint32_t kinds) {
    struct sim_stream *stream = &w->guide->changes;
    if (!workload_is_erratic(w) || !sim_chance(stream, SITE_MISTAKE, MISTAKES)) {
        return 0;
    }
    w->counters.mistakes++;
    return 1 + sim_choose(stream, SITE_WHICH, kinds - 1);
}

/* --- what the log tells ----------------------------------------------------------------------- */

static uint64_t definition_key(wg_partition_id partition, uint32_t process) {
    return (uint64_t)partition << 32 | process;
}

/* An added partition has inherited the processes of partition 1. */
wg_key guide_newest_definition(const struct guide *g, wg_partition_id partition, uint32_t process) {
    uint64_t key = (uint64_t)WG_KEY_NONE;
    if (!judge_map_get(&g->definitions, definition_key(partition, process), &key)) {
        judge_map_get(&g->definitions, definition_key(1, process), &key);
    }
    return (wg_key)key;
}

/* The job of a stand-in belongs to the call. */
static void follow_call(struct guide *g, const struct thing *call) {
    struct thing *each;
    TAILQ_FOREACH(each, &g->all, in_order) {
        if (each->holder == call->key && each->value_type == WG_VT_JOB) {
            each->process = call->process;
            each->element = call->element;
        }
    }
}

static void element_migrated(struct sim_workload *w, struct thing *element,
                             const struct wg_value_process_instance *value) {
    element->process = guide_process_named(w, value->bpmn_process_id);
    const struct wg_model *model = &w->guide->models[element->process];
    element->element = wg_model_find_instance(model, value) % model->count;
    if (wg_model_at(model, element->element).kind == WG_MODEL_CALL) {
        follow_call(w->guide, element);
    }
}

static void thing_migrated(struct guide *g, struct thing *thing,
                           const union wg_any_typed_value *value) {
    const struct thing *holder = guide_find(g, thing->holder);
    if (holder == NULL) {
        return;
    }
    const struct wg_model *model = &g->models[holder->process];
    uint8_t type = thing->value_type;
    struct wg_bytes id = type == WG_VT_TIMER ? value->timer.target_element_id
                         : type == WG_VT_SIGNAL_SUBSCRIPTION
                             ? value->signal_subscription.catch_event_id
                         : type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION
                             ? value->process_message_subscription.element_id
                             : wg_bytes_str("");
    thing->process = holder->process;
    thing->element = id.len == 0 ? holder->element : wg_model_find(model, id) % model->count;
}

bool guide_hear_change(struct sim_workload *w, wg_partition_id partition,
                       const struct wg_record *event) {
    struct guide *g = w->guide;
    union wg_any_typed_value value;
    bool is_migrated = judge_is_migrated_intent(event->value_type, event->intent);
    bool is_deployed = event->value_type == WG_VT_PROCESS && event->intent == WG_PROCESS_CREATED;
    w->counters.migrations += event->value_type == WG_VT_PROCESS_INSTANCE_MIGRATION;
    w->counters.modifications += event->value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION;
    if ((!is_migrated && !is_deployed) ||
        wg_value_decode(event->value_type, event->value, &value) != WG_OK) {
        return false;
    }
    struct thing *thing = guide_find(g, event->key);
    if (is_deployed) {
        uint32_t process = guide_process_named(w, value.process.bpmn_process_id);
        judge_map_put(&g->definitions, definition_key(partition, process), (uint64_t)event->key);
    } else if (thing != NULL && event->value_type == WG_VT_PROCESS_INSTANCE) {
        element_migrated(w, thing, &value.process_instance);
    } else if (thing != NULL) {
        thing_migrated(g, thing, &value);
    }
    return is_migrated;
}
