/* Checker operator-view, for each write: the document shows a state that the log has had, never
 * goes back to an older one, and leaves the runtime index only after it was archived whole. */
#include "sim/judges/rule.h"
#include "sim/sinks/search_checks/view.h"

#include <stdarg.h>
#include <stdio.h>

struct change {
    const struct search_call *call;
    const struct search_index *index;
    uint32_t number;
    struct truth_entity entity;
    struct walk_finder *before, *after;
    wg_position position; /* that `after` names */
};

static bool is_disturbed(const struct operator_view *view) {
    return view->engine->has_lost || view->is_shared;
}

bool view_is_followed(const struct operator_view *view, uint32_t entity) {
    struct truth_entity whole = *truth_at(&view->truth, truth_at(&view->truth, entity)->of_case);
    return !is_disturbed(view) && !whole.has_expired && !whole.is_reported &&
           view_why_not_comparable(view, &whole) == NULL;
}

bool view_is_watched(const struct operator_view *view, uint32_t entity) {
    return !truth_is_stale(&view->truth, entity) && view_is_followed(view, entity);
}

void view_report(struct operator_view *view, uint32_t entity, struct sim_reason reason,
                 const char *format, ...) {
    struct truth_entity own = *truth_at(&view->truth, entity);
    struct truth_entity *whole = truth_edit(&view->truth, own.of_case);
    wg_partition_id partition = whole->partition;
    bool is_first = !whole->is_reported;
    whole->is_reported = true;
    if (!is_first || view->reported++ >= VIEW_MOST_REPORTED) {
        return;
    }
    char what[300];
    va_list list;
    va_start(list, format);
    vsnprintf(what, sizeof what, format, list);
    va_end(list);
    text_view id = truth_id(&view->truth, entity, &view->wanted.id);
    sim_service_violate(view->engine->service, VIEW_INVARIANT, reason, SIM_BLAME_PLUGIN, partition,
                        (int32_t)view->exporter, "%s %.*s %s", own.kind, QUOTED(id), what);
}

static bool exists(const struct walk_finder *source) { return source->object.len > 0; }

static bool has_state(struct walk_finder *source, const char *quoted) {
    return text_is(walk_finder_get(source, "state"), quoted);
}

static bool shows_incident(struct walk_finder *source) {
    return text_is(walk_finder_get(source, "incident"), "true");
}

static wg_position position_of(struct walk_finder *source) {
    return walk_int_or(walk_finder_get(source, "position"), 0);
}

void view_note_stored(struct operator_view *view, uint32_t entity, const struct search_index *index,
                      struct walk_finder *source) {
    struct truth_entity *own = truth_edit(&view->truth, entity);
    wg_position position = position_of(source);
    own->stored_position = position > own->stored_position ? position : own->stored_position;
    if (view_is_archive(index)) {
        own->is_archived = own->is_archived || exists(source);
        truth_edit(&view->truth, own->of_case)->is_archived = true;
        return;
    }
    own->is_in_runtime = exists(source);
    if (own->family == TRUTH_PROCESS) {
        own->is_marked = own->is_marked || has_state(source, "\"DELETED\"");
    } else if (own->family == TRUTH_INCIDENT) {
        own->is_marked = !has_state(source, "\"PENDING\"");
    } else if (own->shows_incidents) {
        own->is_marked = shows_incident(source);
    }
}

/* --- states ----------------------------------------------------------------------------------- */

/* A runtime document may still lack what another request or a background task will add. */
static bool may_follow_later(const struct change *change, const struct view_difference *difference,
                             bool is_fixed) {
    text_view before = walk_finder_find(change->before, difference->name);
    bool is_pending = change->entity.family == TRUTH_INCIDENT &&
                      text_is(difference->found, "\"PENDING\"") &&
                      text_is(difference->wanted, "\"ACTIVE\"");
    return !view_is_archive(change->index) &&
           (is_pending || (is_fixed && difference->found.len == 0)) &&
           (before.len == 0 || text_equal(before, difference->found));
}

static void compare(struct operator_view *view, const struct change *change,
                    const struct text *members, bool is_fixed) {
    struct view_difference difference;
    for (struct walk rest = walk_bare_members(text_all(members));
         view_next_difference(change->after, &rest, &difference);) {
        if (!may_follow_later(change, &difference, is_fixed)) {
            text_view found = difference.found.len == 0 ? text_of("missing") : difference.found;
            view_report(view, change->number,
                        sim_reason_position("field-differs", change->position),
                        "was written to %.*s: %.*s is %.*s, but %.*s according to record %lld",
                        TEXT_ARG(change->index->name), TEXT_ARG(difference.name), QUOTED(found),
                        QUOTED(difference.wanted), (long long)change->position);
            return;
        }
    }
}

static void check_mark(struct operator_view *view, const struct change *change, bool has_ended) {
    const struct truth_entity *entity = &change->entity;
    bool is_marked = shows_incident(change->after);
    if (is_marked && (has_ended || entity->incident_position == 0)) {
        view_report(view, change->number, sim_reason("incident-mark-wrong"),
                    "was written to %.*s: incident is true, but false according to the log, as %s",
                    TEXT_ARG(change->index->name),
                    has_ended ? "it has ended" : "it never had an incident");
    } else if (!is_marked && !has_ended && !entity->has_resolved_incident &&
               shows_incident(change->before)) {
        view_report(view, change->number,
                    sim_reason_position("incident-mark-lost", entity->incident_position),
                    "lost its incident mark in %.*s, although none of its incidents was resolved",
                    TEXT_ARG(change->index->name));
    }
}

static void check_state(struct operator_view *view, const struct change *change) {
    wg_position earlier = position_of(change->before);
    if (change->position < earlier) {
        view_report(view, change->number,
                    sim_reason_position("document-reverted", change->position),
                    "in %.*s went back from the state of record %lld to that of record %lld",
                    TEXT_ARG(change->index->name), (long long)earlier, (long long)change->position);
    } else if (!truth_load_at(&view->truth, change->number, change->position, &view->wanted)) {
        view_report(view, change->number, sim_reason("state-not-in-log"),
                    "was written to %.*s with position %lld, but no record there changes it",
                    TEXT_ARG(change->index->name), (long long)change->position);
    } else {
        compare(view, change, &view->wanted.changing, false);
        compare(view, change, &view->wanted.fixed, true);
        if (change->entity.shows_incidents) {
            check_mark(view, change, view->wanted.entity.has_ended);
        }
    }
}

/* --- archives --------------------------------------------------------------------------------- */

static void check_archive_date(struct operator_view *view, const struct change *change,
                               int64_t ended_ms) {
    const struct sim_service_request *request = change->call->request;
    const struct text *alias = &view->aliases[change->entity.family];
    if (view->plan.build != request->build) {
        layout_plan_of(request->build, &view->plan);
    }
    view->archive.len = 0;
    text_put(&view->archive, (text_view){alias->ptr, alias->len - strlen("alias")});
    layout_put_archive_date(&view->archive, &view->plan, ended_ms);
    if (!text_equal(text_all(&view->archive), text_all(&change->index->name))) {
        view_report(view, change->number, sim_reason("wrong-archive"),
                    "was written to %.*s, but the end of its instance belongs in %.*s",
                    TEXT_ARG(change->index->name), TEXT_ARG(view->archive));
    }
}

static void check_archiving(struct operator_view *view, const struct change *change) {
    struct truth_entity whole = *truth_at(&view->truth, change->entity.of_case);
    int64_t waited_ms = sim_service_wall_ms(view->engine->service) - whole.ended_ms;
    int64_t wait_s = view->pace.archive_after_ms / 1000; /* queries count whole seconds */
    if (!whole.has_ended) {
        view_report(view, change->number, sim_reason("archived-early"),
                    "is in the archive %.*s, but its instance has not ended",
                    TEXT_ARG(change->index->name));
    } else if (view->pace.is_known && waited_ms < wait_s * 1000) {
        view_report(view, change->number, sim_reason("archived-before-due"),
                    "was written to the archive %.*s %lld ms after its instance ended, but "
                    "waitPeriodBeforeArchiving is %lld s",
                    TEXT_ARG(change->index->name), (long long)waited_ms, (long long)wait_s);
    } else if (change->position < change->entity.position) {
        view_report(view, change->number,
                    sim_reason_position("archived-outdated", change->entity.position),
                    "was written to the archive %.*s in the state of record %lld, but record %lld "
                    "has changed it",
                    TEXT_ARG(change->index->name), (long long)change->position,
                    (long long)change->entity.position);
    } else {
        check_archive_date(view, change, whole.ended_ms);
    }
}

static void check_deletion(struct operator_view *view, const struct change *change) {
    if (view_is_archive(change->index) || !change->entity.is_archived) {
        view_report(view, change->number, sim_reason("document-deleted"),
                    "was deleted from %.*s, and no archive has it", TEXT_ARG(change->index->name));
    }
}

/* Only a repeated delivery, or a request that was under way, brings an archived document back. */
static void check_return(struct operator_view *view, const struct change *change) {
    const struct sim_service_request *request = change->call->request;
    if (change->position <= request->acknowledged &&
        change->position > view->partitions[request->partition].redelivered_to) {
        view_report(view, change->number,
                    sim_reason_position("document-reappeared", change->position),
                    "reappeared in %.*s after it was archived, although record %lld had been "
                    "acknowledged and was not delivered again",
                    TEXT_ARG(change->index->name), (long long)change->position);
    }
}

/* Each partition writes the document of a process, so its positions cannot be compared. */
static void check(struct operator_view *view, const struct change *change) {
    wg_partition_id owner = truth_at(&view->truth, change->entity.of_case)->partition;
    if (change->entity.family != TRUTH_PROCESS && change->call->request->partition != owner) {
        view_report(view, change->number, sim_reason("written-by-other-partition"),
                    "was changed in %.*s by partition %u", TEXT_ARG(change->index->name),
                    change->call->request->partition);
    } else if (!exists(change->after)) {
        check_deletion(view, change);
    } else if (change->entity.family != TRUTH_PROCESS) {
        if (view_is_archive(change->index)) {
            check_archiving(view, change);
        } else if (change->entity.is_archived && !exists(change->before)) {
            check_return(view, change);
        }
        check_state(view, change);
    } else if (!change->entity.has_ended && has_state(change->after, "\"DELETED\"")) {
        view_report(view, change->number, sim_reason("deletion-not-in-log"),
                    "was written to %.*s as DELETED, but no record deletes it",
                    TEXT_ARG(change->index->name));
    }
}

static void check_unknown(struct operator_view *view, const struct search_call *call,
                          const struct search_write *write) {
    if (!is_disturbed(view) && view_knows_all(view) && view->reported++ < VIEW_MOST_REPORTED) {
        sim_service_violate(view->engine->service, VIEW_INVARIANT, sim_reason("unknown-document"),
                            SIM_BLAME_PLUGIN, call->request->partition, (int32_t)view->exporter,
                            "%.*s has a document %.*s that corresponds to nothing in the log",
                            TEXT_ARG(write->target->name), QUOTED(write->id));
    }
}

void view_on_change(void *ctx, const struct search_call *call, const struct search_write *write,
                    const struct search_version *before, text_view source) {
    struct operator_view *view = ctx;
    enum truth_family family = view_family_of(view, write->target);
    if (family == TRUTH_FAMILIES || call->request->is_purge ||
        (source.len == 0 && !search_is_alive(before))) {
        return;
    }
    view->is_shared = view->is_shared || call->request->exporter != view->exporter;
    if (call->request->position_count == 0) { /* not a bulk of records */
        view->task_wrote_at = sim_service_now(view->engine->service);
        view_note_progress(&view->partitions[call->request->partition],
                           source.len == 0 || view_is_archive(write->target));
    }
    if (is_disturbed(view)) {
        sim_service_not_checked(
            view->engine->service, SIM_UNCHECKED_VIEW, view->exporter,
            view->is_shared ? "another exporter writes the same documents, so "
            "they are compared only at the end"
                : "the search engine lost documents, so the others "
            "are compared only at the end",
            1);
    }
    uint32_t number = truth_find(&view->truth, family, write->id);
    if (number == SEARCH_NO_ID) {
        if (!view_is_stale(view, family, write->id)) {
            check_unknown(view, call, write);
        }
        return;
    }
    struct walk_finder older, newer;
    walk_finder_init(&newer, source);
    if (view_is_watched(view, number)) {
        walk_finder_init(&older, search_index_source(write->target, before, &view->buffer));
        struct change change = {.call = call,
                                .index = write->target,
                                .number = number,
                                .entity = *truth_at(&view->truth, number),
                                .before = &older,
                                .after = &newer,
                                .position = position_of(&newer)};
        sim_service_weigh(view->engine->service, RULE_OPERATOR_VIEW);
        check(view, &change);
    }
    view_note_stored(view, number, write->target, &newer);
}
