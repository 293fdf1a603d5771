/* Checker operator-view, for progress: what the exporter acknowledges has been written, and its
 * background tasks do not stop while work is due and nothing disturbs them. */
#include "sim/sinks/search_checks/view.h"
#include "sim/world/spec/upgrades.h"

#define CHECK_EVERY (5 * WG_SECOND)
#define MARGIN (30 * WG_SECOND)
#define REQUESTS_PER_ROUND 50

static int64_t argument(text_view args, const char *path, int64_t otherwise) {
    return walk_int_or(walk_text(walk_path(args, text_of(path))), otherwise);
}

static struct view_pace pace_of_build(const struct search_engine *engine,
                                      const struct sim_exporter_options *build) {
    static const struct {
        const char *path;
        int64_t default_ms;
    } delays[] = {{"history.delayBetweenRuns", 2000},
                  {"history.maxDelayBetweenRuns", 60000},
                  {"postExport.delayBetweenRuns", 2000},
                  {"postExport.maxDelayBetweenRuns", 60000}};
    text_view args = text_of(build->args_json == NULL ? "{}" : build->args_json);
    text_view wait = walk_path(args, text_of("history.waitPeriodBeforeArchiving"));
    struct view_pace pace = {.archive_after_ms = 3600000};
    int64_t longest_ms = 10000; /* after a failed round */
    pace.is_known = wait.len == 0 || calendar_age(walk_text(wait), &pace.archive_after_ms);
    for (size_t i = 0; i < sizeof delays / sizeof delays[0]; i++) {
        int64_t ms = argument(args, delays[i].path, delays[i].default_ms);
        longest_ms = ms > longest_ms ? ms : longest_ms;
    }
    int64_t timeout_ms = argument(args, "connect.socketTimeout", 30000);
    struct sim_latency latency = engine->options->latency;
    longest_ms = longest_ms < INT32_MAX ? longest_ms : INT32_MAX;
    timeout_ms = timeout_ms > 0 && timeout_ms < INT32_MAX ? timeout_ms : INT32_MAX;
    pace.longest_pause = (longest_ms + timeout_ms) * WG_MS + MARGIN +
                         REQUESTS_PER_ROUND * (latency.base + latency.jitter);
    return pace;
}

struct view_pace view_pace_of(const struct search_engine *engine, uint32_t exporter) {
    const struct sim_scenario *scenario = sim_service_scenario(engine->service);
    struct view_pace pace = pace_of_build(engine, &scenario->exporters[exporter]);
    for (uint32_t n = 1; n <= sim_upgrade_count(scenario); n++) {
        struct view_pace later = pace_of_build(engine, sim_build_after(scenario, n, exporter));
        pace.is_known = pace.is_known && later.is_known &&
                        later.archive_after_ms == pace.archive_after_ms &&
                        later.longest_pause == pace.longest_pause;
    }
    return pace;
}

/* --- duties ----------------------------------------------------------------------------------- */

static void add_duty(struct sim_paged_deque *duties, struct view_duty duty) {
    duties->elem = sizeof duty;
    *(struct view_duty *)sim_paged_push_blank(duties) = duty;
}

void view_add_duties(struct operator_view *view, wg_partition_id partition,
                     const struct wg_record *record) {
    struct partition_view *own = &view->partitions[partition];
    const struct truth_effects *effects = &view->truth.effects;
    bool deletes = record->value_type == WG_VT_PROCESS && record->intent == WG_PROCESS_DELETED;
    for (uint32_t i = 0; i < effects->changed_count; i++) {
        add_duty(&own->unwritten,
                 (struct view_duty){record->position, effects->changed[i], deletes});
    }
    for (uint32_t i = 0; i < effects->marked_count; i++) {
        add_duty(&own->unmarked, (struct view_duty){record->position, effects->marked[i], false});
    }
    if (effects->ends_instance) {
        add_duty(&own->unarchived,
                 (struct view_duty){record->position, effects->changed[0], false});
    }
}

void view_drop_duties(struct partition_view *own) {
    sim_paged_free(&own->unwritten);
    sim_paged_free(&own->unmarked);
    sim_paged_free(&own->unarchived);
    own->marked_to = own->marks_due_since = own->archive_due_since = 0;
}

static bool take_duty(struct sim_paged_deque *duties, wg_position up_to, struct view_duty *ret) {
    if (duties->count == 0 || view_duty_at(duties, 0)->position > up_to) {
        return false;
    }
    *ret = *view_duty_at(duties, 0);
    sim_paged_pop_front(duties, 1);
    return true;
}

/* A wrong index prefix is reported as such at the end. */
static bool is_binding(const struct operator_view *view, wg_partition_id partition,
                       const struct view_duty *duty) {
    const struct search_index *index = view->engine->indices;
    while (index != NULL && view_family_of(view, index) == TRUTH_FAMILIES) {
        index = index->next;
    }
    return index != NULL && view_is_followed(view, duty->entity) &&
           duty->position >
               sim_service_owed_after(view->engine->service, view->exporter, partition);
}

static bool is_written(const struct operator_view *view, const struct view_duty *duty) {
    const struct truth_entity *entity = truth_at(&view->truth, duty->entity);
    if (entity->family == TRUTH_PROCESS) {
        return duty->deletes_process ? entity->is_marked : entity->is_in_runtime;
    }
    return entity->stored_position >= duty->position;
}

/* What the incident task has not yet changed for this duty, or NULL. A later record may have
 * replaced the duty. No incident may stay PENDING, even if its document is stale; but the archiver
 * may take a stale instance for finished, and move its entries out of the queue. */
static const char *missing_mark(const struct operator_view *view, const struct view_duty *duty) {
    const struct truth_entity *entity = truth_at(&view->truth, duty->entity);
    const struct truth_entity *whole = truth_at(&view->truth, entity->of_case);
    if (entity->has_ended || entity->incident_position != duty->position ||
        (whole->is_archived && truth_is_stale(&view->truth, duty->entity))) {
        return NULL;
    }
    if (entity->family == TRUTH_INCIDENT) {
        return entity->is_marked ? NULL : "state is \"PENDING\", but \"ACTIVE\"";
    }
    if (entity->is_stale || entity->is_marked == (entity->open_incidents > 0)) {
        return NULL;
    }
    return entity->is_marked ? "incident is true, but false" : "incident is false, but true";
}

void operator_view_acknowledged(struct operator_view *view, wg_partition_id partition,
                                wg_position position, text_view metadata) {
    struct partition_view *own = &view->partitions[partition];
    wg_position marked_to = argument(metadata, "lastIncidentUpdatePosition", WG_POSITION_NONE);
    struct view_duty duty;
    own->marked_to = marked_to;
    if (marked_to > position && view->reported++ < VIEW_MOST_REPORTED) {
        sim_service_violate(view->engine->service, VIEW_INVARIANT,
                            sim_reason_position("incident-task-ahead", position), SIM_BLAME_PLUGIN,
                            partition, (int32_t)view->exporter,
                            "the incident task is at position %lld, but only records up to %lld "
                            "were written, so it will skip the incidents in between",
                            (long long)marked_to, (long long)position);
    }
    while (take_duty(&own->unwritten, position, &duty)) {
        if (!is_written(view, &duty) && !truth_is_stale(&view->truth, duty.entity) &&
            is_binding(view, partition, &duty)) {
            enum truth_family family = truth_at(&view->truth, duty.entity)->family;
            view_report(view, duty.entity,
                        sim_reason_position("acknowledged-unwritten", duty.position),
                        "in %.*s lacks the change of record %lld, but position %lld was "
                        "acknowledged",
                        TEXT_ARG(view->aliases[family]), (long long)duty.position,
                        (long long)position);
        }
    }
    while (take_duty(&own->unmarked, marked_to, &duty)) {
        const char *missing = missing_mark(view, &duty);
        if (missing != NULL && is_binding(view, partition, &duty)) {
            view_report(view, duty.entity,
                        sim_reason_position("incident-update-skipped", duty.position),
                        "was skipped by the incident task, which is at position %lld: %s "
                        "according to record %lld",
                        (long long)marked_to, missing, (long long)duty.position);
        }
    }
}

/* --- background tasks ------------------------------------------------------------------------- */

static bool find_unmarked(const struct operator_view *view, wg_partition_id partition,
                          struct view_duty *ret) {
    const struct sim_paged_deque *duties = &view->partitions[partition].unmarked;
    wg_position acknowledged =
        sim_service_leader_position(view->engine->service, view->exporter, partition);
    for (uint32_t i = 0; i < duties->count; i++) {
        *ret = *view_duty_at(duties, i);
        if (ret->position > acknowledged) {
            break;
        }
        if (missing_mark(view, ret) != NULL && is_binding(view, partition, ret)) {
            return true;
        }
    }
    return false;
}

/* The first instance that has not been moved, if it is due at that time of the search engine. */
static bool find_unarchived(struct operator_view *view, wg_partition_id partition, int64_t at_ms,
                            struct view_duty *ret) {
    struct sim_paged_deque *duties = &view->partitions[partition].unarchived;
    wg_position acknowledged =
        sim_service_leader_position(view->engine->service, view->exporter, partition);
    for (; duties->count > 0; sim_paged_pop_front(duties, 1)) {
        *ret = *view_duty_at(duties, 0);
        struct truth_entity instance = *truth_at(&view->truth, ret->entity);
        if (ret->position > acknowledged) {
            return false;
        }
        if ((!instance.is_archived || instance.is_in_runtime) && !instance.is_stale &&
            is_binding(view, partition, ret)) {
            int64_t ended_ms = truth_at(&view->truth, instance.of_case)->ended_ms;
            return at_ms - ended_ms > view->pace.archive_after_ms;
        }
    }
    return false;
}

/* An instance is archived only after the incident task has passed its end. */
void view_note_progress(struct partition_view *own, bool is_archiver) {
    if (!is_archiver) {
        own->marks_due_since = 0;
    }
    if (is_archiver || (own->unarchived.count > 0 &&
                        view_duty_at(&own->unarchived, 0)->position > own->marked_to)) {
        own->archive_due_since = 0;
    }
}

/* `duty`: the oldest that is due for that task, or NULL. */
static void check_task(struct operator_view *view, wg_partition_id partition, const char *task,
                       const struct view_duty *duty, wg_time *due_since) {
    wg_time now = sim_service_now(view->engine->service);
    if (duty == NULL || view->engine->is_full) {
        *due_since = 0;
        return;
    }
    *due_since = *due_since == 0 ? now : *due_since;
    wg_time since = sim_service_calm_since(view->engine->service, view->exporter, partition);
    since = since > *due_since ? since : *due_since;
    if (since < now && now - since > view->pace.longest_pause) {
        view->partitions[partition].has_stalled = true;
        view_report(view, duty->entity, sim_reason_position("task-stalled", duty->position),
                    "has been due for the %s since record %lld, but that task has written nothing "
                    "for %lld s without any fault",
                    task, (long long)duty->position, (long long)((now - since) / WG_SECOND));
    }
}

static void check_tasks(struct operator_view *view, wg_partition_id partition) {
    struct partition_view *own = &view->partitions[partition];
    struct view_duty duty;
    bool is_due = find_unmarked(view, partition, &duty);
    check_task(view, partition, "incident task", is_due ? &duty : NULL, &own->marks_due_since);
    is_due = find_unarchived(view, partition, sim_service_wall_ms(view->engine->service), &duty);
    check_task(view, partition, "archiver", is_due ? &duty : NULL, &own->archive_due_since);
}

void operator_view_check_tasks(struct operator_view *view) {
    wg_time now = sim_service_now(view->engine->service);
    if (now < view->next_task_check || !view->pace.is_known) {
        return;
    }
    view->next_task_check = now + CHECK_EVERY;
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        if (!view->partitions[p].has_stalled) {
            check_tasks(view, p);
        }
    }
}

bool view_awaits_archiver(struct operator_view *view) {
    struct view_duty duty;
    for (wg_partition_id p = 1; p <= view->engine->partitions && view->pace.is_known; p++) {
        if (!view->partitions[p].has_stalled &&
            find_unarchived(view, p, view->converged_ms, &duty)) {
            return true;
        }
    }
    return false;
}
