/* Checker operator-view, at the end of the run: searches the aliases that web applications search,
 * and compares each document with the log. view_writes.c and view_progress.c check during the run.
 *
 * Marks of incidents and the archive follow later than the records, so a case (an instance with all
 * its documents) has some minutes after the last acknowledgement, or the last write of a
 * background task, to be right, once and as a whole.
 * Not judged: cases with records that are not acknowledged or not owed, stale documents
 * (view_restore.c), and finished instances whose archive retention has deleted. */
#include "sim/judges/rule.h"
#include "sim/sinks/search/query.h"
#include "sim/sinks/search_checks/view.h"
#include "sim/world/spec/upgrades.h"
#include "sim/sinks/services/meter.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define PATIENCE (3 * WG_MINUTE) /* three of the longest pauses between rounds, by default */
#define LONGEST_WAIT (60 * WG_MINUTE) /* for tasks that work off a backlog in small batches */
#define LOOK_EVERY (5 * WG_SECOND)

static const char *const index_names[TRUTH_FAMILIES] = {
    "operate-list-view-8.3.0_", "operate-flownode-instance-8.3.1_",
    "operate-variable-8.3.0_",  "operate-incident-8.3.1_",
    "operate-job-8.6.0_",       "tasklist-task-8.8.0_",
    "operate-post-importer-queue-8.3.0_", "operate-process-8.3.0_"};

enum truth_family view_family_of(const struct operator_view *view,
                                 const struct search_index *index) {
    enum truth_family family = 0;
    for (; family < TRUTH_FAMILIES; family++) {
        size_t len = view->aliases[family].len - strlen("alias");
        if (index->name.len >= len &&
            memcmp(index->name.ptr, view->aliases[family].ptr, len) == 0) {
            break;
        }
    }
    return family;
}

static void on_expiry(void *ctx, const struct search_index *index) {
    struct operator_view *view = ctx;
    uint32_t count = view_is_archive(index) && !index->has_records ? search_index_count(index) : 0;
    for (uint32_t i = 0; i < count; i++) {
        struct search_version version = search_index_newest(index, i);
        text_view source = search_index_source(index, &version, &view->buffer);
        uint32_t whole = source.len == 0 ? SEARCH_NO_ID
                                         : truth_find(&view->truth, TRUTH_CASE,
                                                      walk_get(source, "processInstanceKey"));
        if (whole != SEARCH_NO_ID && truth_at(&view->truth, whole)->has_ended &&
            !truth_at(&view->truth, whole)->has_expired) {
            sim_meter_expire_merged(sim_service_meter(view->engine->service, view->exporter),
                                    truth_at(&view->truth, whole)->records);
            truth_edit(&view->truth, whole)->has_expired = true;
        }
    }
}

/* 0 if it differs between the builds of the exporter. */
static int64_t preview_bytes_of(const struct search_engine *engine, uint32_t exporter) {
    const struct sim_scenario *scenario = sim_service_scenario(engine->service);
    struct layout_plan first, later;
    layout_plan_of(&scenario->exporters[exporter], &first);
    for (uint32_t n = 1; n <= sim_upgrade_count(scenario); n++) {
        layout_plan_of(sim_build_after(scenario, n, exporter), &later);
        if (later.preview_bytes != first.preview_bytes) {
            return 0;
        }
    }
    return first.preview_bytes;
}

struct operator_view *operator_view_new(struct search_engine *engine, uint32_t exporter) {
    struct operator_view *view = sim_must_zeros(sizeof *view);
    const char *given = engine->options->index_prefix;
    char prefix[LAYOUT_NAME_BYTES];
    layout_with_run_id(text_of(given == NULL ? "" : given), prefix);
    view->engine = engine;
    view->exporter = exporter;
    view->partitions = sim_must_zeros((engine->partitions + 1) * sizeof *view->partitions);
    view->pace = view_pace_of(engine, exporter);
    truth_init(&view->truth, sim_service_may_be_restored(engine->service),
               preview_bytes_of(engine, exporter));
    for (size_t i = 0; i < TRUTH_FAMILIES; i++) {
        text_format(&view->aliases[i], "%s%s%salias", prefix, prefix[0] == 0 ? "" : "-",
                    index_names[i]);
    }
    engine->expires = on_expiry;
    engine->changes = view_on_change;
    engine->ctx = view;
    return view;
}

void operator_view_free(struct operator_view *view) {
    for (size_t i = 0; i < TRUTH_FAMILIES; i++) {
        text_free(&view->aliases[i]);
        search_id_table_free(&view->stale[i]);
    }
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        view_drop_duties(&view->partitions[p]);
    }
    truth_done(&view->truth);
    truth_copy_free(&view->wanted);
    truth_copy_free(&view->incident);
    text_free(&view->hit.buffer);
    text_free(&view->buffer);
    text_free(&view->archive);
    free(view->partitions);
    free(view);
}

void operator_view_witness(struct operator_view *view, uint32_t exporter, wg_partition_id partition,
                           const struct wg_record *record) {
    struct partition_view *own = &view->partitions[partition];
    if (exporter != view->exporter) {
        return;
    }
    if (record->position <= own->heard) {
        own->redelivered_to =
            record->position > own->redelivered_to ? record->position : own->redelivered_to;
        return;
    }
    own->heard = record->position;
    if (truth_hear(&view->truth, partition, record) != SEARCH_NO_ID) {
        view_note_stale(view);
        view_add_duties(view, partition, record);
    }
}

/* --- comparing -------------------------------------------------------------------------------- */

static enum sim_blame blame_of(const struct operator_view *view) {
    return view->engine->has_lost ? SIM_BLAME_SINK : SIM_BLAME_PLUGIN;
}

static bool is_in_question(const struct truth_entity *whole) {
    return whole->is_awaited && !whole->is_wrong && !whole->has_expired;
}

/* Figures leave out the instances of Waggle's own load, although those are checked too. */
static bool is_of_scenario(const struct operator_view *view, const struct truth_entity *whole) {
    return whole->partition == 0 || !sim_service_is_added(view->engine->service, view->exporter,
                                                          whole->partition, whole->first_position);
}

/* About view->wanted. */
__attribute__((format(printf, 3, 4))) static void
complain(struct operator_view *view, const char *reason, const char *format, ...) {
    const struct truth_entity *entity = &view->wanted.entity;
    struct truth_entity *whole = truth_edit(&view->truth, entity->of_case);
    char what[300];
    if (!is_in_question(whole)) {
        return;
    }
    whole->is_wrong = true;
    view->wrong_added += !is_of_scenario(view, whole);
    if (view->wrong++ < VIEW_MOST_REPORTED && view->tells) {
        va_list list;
        va_start(list, format);
        vsnprintf(what, sizeof what, format, list);
        va_end(list);
        sim_service_violate(view->engine->service, VIEW_INVARIANT, sim_reason(reason),
                            blame_of(view), whole->partition, (int32_t)view->exporter, "%s %.*s %s",
                            entity->kind, QUOTED(view->wanted.id), what);
    }
}

bool view_next_difference(struct walk_finder *source, struct walk *members,
                          struct view_difference *ret) {
    while (walk_next(members)) {
        text_view found = walk_finder_find(source, members->name);
        if (text_is(members->name, TRUTH_WHOLE_VALUE)) {
            bool is_cut = text_is(walk_finder_get(source, "isPreview"), "true");
            found = walk_finder_get(source, is_cut ? "fullValue" : "value");
        }
        int64_t ms = 0;
        if (!text_equal(found.len > 0 ? found : text_of("null"), members->value) &&
            !(calendar_time(walk_text(found), &ms) && ms == walk_int_or(members->value, -1))) {
            *ret = (struct view_difference){members->name, found, members->value};
            return true;
        }
    }
    return false;
}

static void compare_members(struct operator_view *view, text_view members) {
    struct walk wanted = walk_bare_members(members);
    struct view_difference difference;
    if (view_next_difference(&view->document, &wanted, &difference)) {
        text_view found = difference.found.len == 0 ? text_of("missing") : difference.found;
        complain(view, "field-differs", "in %.*s: %.*s is %.*s, but %.*s according to the log",
                 TEXT_ARG(view->hit.index->name), TEXT_ARG(difference.name), QUOTED(found),
                 QUOTED(difference.wanted));
    }
}

/* A flow node names its open incident, and an activity shows its message. Of several open
 * incidents, it may be any. */
static void compare_mark(struct operator_view *view) {
    const struct truth_entity *entity = &view->wanted.entity;
    bool has_one = entity->open_incidents > 0 && !entity->has_ended;
    bool is_flow_node = entity->family == TRUTH_FLOW_NODE;
    struct text *members = &view->buffer;
    compare_members(view, text_of(has_one ? "\"incident\":true" : "\"incident\":false"));
    if (entity->open_incidents == 0) {
        compare_members(view, text_of("\"incidentKey\":null,\"errorMessage\":null"));
    } else if (has_one && entity->open_incidents == 1 && entity->last_incident != 0 &&
               (is_flow_node || walk_finder_get(&view->document, "activityId").len > 0)) {
        truth_load(&view->truth, entity->last_incident, &view->incident);
        text_view value = text_all(&view->incident.id);
        struct walk member = walk_bare_members(text_all(&view->incident.fixed));
        while (!is_flow_node && walk_next(&member)) {
            value = text_is(member.name, "errorMessage") ? member.value : value;
        }
        members->len = 0;
        text_format(members, "\"%s\":%.*s", is_flow_node ? "incidentKey" : "errorMessage",
                    TEXT_ARG(value));
        compare_members(view, text_all(members));
    }
}

/* Compares view->hit with the entity of that number. */
static void compare(struct operator_view *view, uint32_t number) {
    const struct search_index *index = view->hit.index;
    const struct truth_entity *entity = &view->wanted.entity;
    sim_service_weigh(view->engine->service, RULE_OPERATOR_VIEW);
    truth_load(&view->truth, number, &view->wanted);
    walk_finder_init(&view->document, view->hit.source);
    truth_edit(&view->truth, number)->found_in = index;
    struct truth_entity *stored_case = truth_edit(&view->truth, entity->of_case);
    stored_case->found_in = stored_case->found_in == NULL ? index : stored_case->found_in;
    struct truth_entity whole = *stored_case;
    if (entity->found_in != NULL) {
        complain(view, "document-duplicated", "appears twice, in %.*s and in %.*s",
                 TEXT_ARG(entity->found_in->name), TEXT_ARG(index->name));
    }
    if (view_is_archive(index) && !whole.has_ended) {
        complain(view, "archived-early", "is in the archive %.*s, but its instance has not ended",
                 TEXT_ARG(index->name));
    }
    if (view_is_archive(index) != view_is_archive(whole.found_in)) {
        complain(view, "archived-apart", "is in %.*s, but its instance is in %.*s",
                 TEXT_ARG(index->name), TEXT_ARG(whole.found_in->name));
    }
    compare_members(view, text_all(&view->wanted.changing));
    compare_members(view, text_all(&view->wanted.fixed));
    if (entity->shows_incidents) {
        compare_mark(view);
    }
}

static struct search_hits search_alias(const struct operator_view *view, enum truth_family family) {
    struct search_call call = {.engine = view->engine};
    struct search_hits hits = {.places = {.count = 0}};
    search_find(&call, text_all(&view->aliases[family]), TEXT_NONE, &hits);
    return hits;
}

static void look_at(struct operator_view *view, enum truth_family family) {
    struct search_hits hits = search_alias(view, family);
    const struct search_hit *hit = &view->hit;
    for (uint32_t i = 0; i < search_hit_count(&hits); i++) {
        search_hit_load_names(&hits, i, &view->hit);
        uint32_t number = truth_find(&view->truth, family, hit->id);
        if (number == SEARCH_NO_ID) {
            if (view->tells && view->knows_all && !view_is_stale(view, family, hit->id) &&
                view->wrong++ < VIEW_MOST_REPORTED) {
                sim_service_violate(view->engine->service, VIEW_INVARIANT,
                                    sim_reason("unknown-document"), blame_of(view),
                                    hit->version.writer, (int32_t)view->exporter,
                                    "%.*s has a document %.*s that corresponds to nothing in the "
                                    "log",
                                    TEXT_ARG(hit->index->name), QUOTED(hit->id));
            }
            continue;
        }
        uint32_t whole = truth_at(&view->truth, number)->of_case;
        bool is_instance = family == TRUTH_LIST_VIEW &&
                           is_of_scenario(view, truth_at(&view->truth, whole)) &&
                           text_equal(hit->id, truth_id(&view->truth, whole, &view->buffer));
        view->instances += is_instance;
        view->archived += is_instance && view_is_archive(hit->index);
        if (is_in_question(truth_at(&view->truth, whole)) &&
            !truth_at(&view->truth, number)->is_stale) {
            search_hit_load(&hits, i, &view->hit);
            compare(view, number);
        }
    }
    sim_paged_free(&hits.places);
}

static void look(struct operator_view *view) {
    struct truth *truth = &view->truth;
    view->wrong = view->wrong_added = view->instances = view->archived = 0;
    for (enum truth_family family = 0; family < TRUTH_FAMILIES; family++) {
        look_at(view, family);
    }
    for (uint32_t i = 0; i < truth->entities.count; i++) {
        const struct truth_entity *entity = truth_at(truth, i);
        if (entity->family != TRUTH_CASE && entity->found_in == NULL && !entity->is_stale &&
            is_in_question(truth_at(truth, entity->of_case))) {
            truth_load(truth, i, &view->wanted);
            complain(view, "document-missing", "is missing from %.*s",
                     TEXT_ARG(view->aliases[view->wanted.entity.family]));
        }
    }
    for (uint32_t i = 0; i < truth->entities.count; i++) {
        const struct truth_entity *seen = truth_at(truth, i);
        if (seen->is_awaited || seen->is_wrong || seen->found_in != NULL) {
            struct truth_entity *entity = truth_edit(truth, i);
            entity->is_awaited = entity->is_wrong;
            entity->is_wrong = false;
            entity->found_in = NULL;
        }
    }
}

bool view_knows_all(const struct operator_view *view) {
    const struct sim_service *service = view->engine->service;
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        if (sim_service_owed_after(service, view->exporter, p) != 0) {
            return false;
        }
    }
    return !sim_service_exceeds_budget(service);
}

const char *view_why_not_comparable(const struct operator_view *view,
                                    const struct truth_entity *whole) {
    const struct sim_service *service = view->engine->service;
    if (sim_service_exceeds_budget(service)) {
        return SIM_BUDGET_EXCEEDED;
    }
    wg_position owed_after = sim_service_owed_after(service, view->exporter, whole->partition);
    if (whole->has_start ? whole->first_position > owed_after : view_knows_all(view)) {
        return NULL;
    }
    return sim_service_written_off_to(service, view->exporter, whole->partition) > 0
               ? "a restore or a copy left a gap after the process or instance started"
               : "the exporter was disabled after the process or instance started";
}

static void choose_cases(struct operator_view *view) {
    struct sim_service *service = view->engine->service;
    uint64_t chosen = 0;
    view->knows_all = view_knows_all(view);
    for (uint32_t i = 0; i < view->truth.entities.count; i++) {
        const struct truth_entity *whole = truth_at(&view->truth, i);
        if (whole->family != TRUTH_CASE) {
            sim_service_not_checked(
                service, SIM_UNCHECKED_VIEW, view->exporter,
                "the search engine kept documents of records that a restore "
                "discarded",
                truth_is_stale(&view->truth, i));
            continue;
        }
        const char *reason = view_why_not_comparable(view, whole);
        bool is_awaited = reason == NULL && !whole->is_stale &&
                          whole->last_position <=
                              sim_service_acknowledged(service, view->exporter, whole->partition);
        if (reason != NULL) {
            sim_service_not_checked(service, SIM_UNCHECKED_VIEW, view->exporter, reason, 1);
        }
        truth_edit(&view->truth, i)->is_awaited = is_awaited;
        whole = truth_at(&view->truth, i);
        chosen += is_in_question(whole) && is_of_scenario(view, whole);
    }
    sim_service_figure(service, "comparedWithLog", chosen);
}

bool operator_view_is_settling(struct operator_view *view) {
    wg_time now = sim_service_now(view->engine->service);
    if (view->converged_at == 0) {
        view->converged_at = now;
        view->converged_ms = sim_service_wall_ms(view->engine->service);
        choose_cases(view);
    }
    if (now >= view->next_look) {
        view->next_look = now + LOOK_EVERY;
        search_engine_advance(view->engine);
        look(view);
    }
    operator_view_check_tasks(view);
    if (now - view->converged_at < PATIENCE) {
        return view->wrong > 0 || view_awaits_archiver(view);
    }
    return view->wrong > 0 && now - view->task_wrote_at < PATIENCE &&
           now - view->converged_at < LONGEST_WAIT;
}

/* --- the verdict ------------------------------------------------------------------------------ */

static bool has_wrong_prefix(const struct operator_view *view) {
    const struct search_index *other = NULL;
    for (const struct search_index *index = view->engine->indices; index != NULL;
         index = index->next) {
        if (search_index_is_meant(index, text_all(&view->aliases[TRUTH_LIST_VIEW]))) {
            return false;
        }
        other = search_name_fits(text_of("*operate-list-view-*_"), text_all(&index->name)) ? index
                                                                                           : other;
    }
    if (other == NULL || view->engine->has_lost) {
        return false;
    }
    sim_service_violate(
        view->engine->service, VIEW_INVARIANT, sim_reason("wrong-index-prefix"),
        SIM_BLAME_CONFIGURATION, 0, (int32_t)view->exporter,
        "web applications search %.*s, which does not exist, while %.*s has %u documents: the "
        "exporter's index.prefix is not the indexPrefix of the service",
        TEXT_ARG(view->aliases[TRUTH_LIST_VIEW]), TEXT_ARG(other->name),
        search_index_count(other));
    return true;
}

static bool shows_deleted(struct operator_view *view, const struct search_version *version) {
    text_view source = search_index_source(view->hit.index, version, &view->buffer);
    return text_is(walk_get(source, "state"), "\"DELETED\"");
}

/* A later write may have mended it, so the end does not tell; but operators have seen it. */
static bool has_reappeared(struct operator_view *view) {
    const struct search_hit *hit = &view->hit;
    wg_time until = view->engine->now;
    for (struct search_version version = hit->version, older; version.older != 0; version = older) {
        older = search_index_version(hit->index, version.older);
        if (shows_deleted(view, &version)) {
            until = version.at;
        } else if (shows_deleted(view, &older) && version.at < until) {
            sim_service_violate(view->engine->service, VIEW_INVARIANT,
                                sim_reason("deleted-process-revived"), SIM_BLAME_PLUGIN,
                                version.writer, (int32_t)view->exporter,
                                "process %.*s was DELETED according to partition %u, but ACTIVE "
                                "again for %lld ms after a late write by partition %u",
                                QUOTED(hit->id), older.writer,
                                (long long)((until - version.at) / WG_MS), version.writer);
            return true;
        }
    }
    return false;
}

void operator_view_finish(struct operator_view *view) {
    struct sim_service *service = view->engine->service;
    view->tells = !has_wrong_prefix(view);
    look(view);
    struct search_hits processes = search_alias(view, TRUTH_PROCESS);
    for (uint32_t i = 0; i < search_hit_count(&processes); i++) {
        search_hit_load(&processes, i, &view->hit);
        if (has_reappeared(view)) {
            break;
        }
    }
    sim_paged_free(&processes.places);
    sim_service_not_checked(
        service, SIM_UNCHECKED_VIEW, view->exporter,
        "the archiver had not caught up when the run ended", view_awaits_archiver(view));
    sim_service_not_checked(
        service, SIM_UNCHECKED_VIEW, view->exporter,
        "an upgrade may change the pace of the background tasks", !view->pace.is_known);
    sim_service_figure(service, "instances", view->instances);
    sim_service_figure(service, "archivedInstances", view->archived);
    sim_service_figure(service, "differentFromLog", view->wrong - view->wrong_added);
}
