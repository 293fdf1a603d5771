/* Judge operator-view: searches the aliases that web applications search, and compares each
 * document with the log.
 *
 * Marks of incidents and the archive follow later than the records, so a case (an instance with all
 * its documents) has some minutes after the last acknowledgement to be right, once and as a whole.
 * Not judged: cases with records that are not acknowledged or not owed, those that a restore has
 * disturbed, and finished instances whose archive retention has deleted. */
#include "exporters/common/dates.h"
#include "sim/services/search/judges.h"
#include "sim/services/search/query.h"
#include "sim/services/search/truth.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define INVARIANT "operator-view"
#define PATIENCE (3 * WG_MINUTE) /* three of the longest pauses between rounds, by default */
#define LOOK_EVERY (5 * WG_SECOND)
#define MOST_TOLD 5u
#define QUOTED(view) (int)((view).len < 60 ? (view).len : 60), (view).ptr

static const char *const index_names[TRUTH_FAMILIES] = {
    "operate-list-view-8.3.0_", "operate-flownode-instance-8.3.1_",
    "operate-variable-8.3.0_",  "operate-incident-8.3.1_",
    "operate-job-8.6.0_",       "tasklist-task-8.8.0_",
    "operate-process-8.3.0_"};

struct partition_view {
    wg_position heard;
    wg_key highest_key;
    wg_key reused_to; /* documents of a discarded log may have keys up to this one */
};

struct operator_view {
    struct search_engine *engine;
    uint32_t exporter;
    struct truth truth;
    struct partition_view *partitions;
    struct text aliases[TRUTH_FAMILIES];
    wg_time next_look, patient_until; /* 0 = the run has not converged */
    bool tells, knows_all;
    uint64_t wrong, instances, archived; /* at the last look */
};

static bool is_archive(const struct search_index *index) {
    return index->name.ptr[index->name.len - 1] != '_';
}

static void on_expiry(void *ctx, const struct search_index *index) {
    struct operator_view *view = ctx;
    for (size_t i = 0; is_archive(index) && !index->has_records && i < index->count; i++) {
        const struct search_version *version = search_alive(index->documents[i].newest);
        struct truth_entity *whole =
            version == NULL ? NULL
                            : truth_find(&view->truth, TRUTH_CASE,
                                         scan_get(version->source, "processInstanceKey"));
        if (whole != NULL && whole->has_ended) {
            whole->has_expired = true;
        }
    }
}

struct operator_view *operator_view_new(struct search_engine *engine, uint32_t exporter) {
    struct operator_view *view = sim_must_zeros(sizeof *view);
    const char *prefix = engine->options->index_prefix == NULL ? "" : engine->options->index_prefix;
    view->engine = engine;
    view->exporter = exporter;
    view->partitions = sim_must_zeros((engine->partitions + 1) * sizeof *view->partitions);
    truth_init(&view->truth);
    for (size_t i = 0; i < TRUTH_FAMILIES; i++) {
        text_format(&view->aliases[i], "%s%s%salias", prefix, prefix[0] == 0 ? "" : "-",
                    index_names[i]);
    }
    engine->expires = on_expiry;
    engine->ctx = view;
    return view;
}

void operator_view_free(struct operator_view *view) {
    for (size_t i = 0; i < TRUTH_FAMILIES; i++) {
        text_free(&view->aliases[i]);
    }
    truth_done(&view->truth);
    free(view->partitions);
    free(view);
}

void operator_view_witness(struct operator_view *view, uint32_t exporter, wg_partition_id partition,
                           const struct wg_record *record) {
    struct partition_view *own = &view->partitions[partition];
    if (exporter != view->exporter || record->position <= own->heard) {
        return;
    }
    own->heard = record->position;
    if (record->record_type == WG_EVENT && record->key > own->highest_key &&
        wg_key_partition(record->key) == partition) {
        own->highest_key = record->key;
    }
    struct truth_entity *whole = truth_hear(&view->truth, partition, record);
    if (whole != NULL && own->reused_to > 0 && scan_int_or(whole->id, 0) <= own->reused_to) {
        whole->is_disturbed = true;
    }
}

void operator_view_restored(struct operator_view *view, wg_partition_id partition,
                            wg_position last) {
    struct partition_view *own = &view->partitions[partition];
    if (own->heard <= last) {
        return; /* nothing that was discarded has reached the exporter */
    }
    own->heard = last;
    own->reused_to = own->highest_key;
    for (size_t i = 0; i < view->truth.count; i++) {
        struct truth_entity *whole = &view->truth.entities[i];
        if (whole->family == TRUTH_CASE && whole->partition == partition &&
            (!whole->has_ended || whole->last_position > last)) {
            whole->is_disturbed = true;
        }
    }
}

/* --- comparing -------------------------------------------------------------------------------- */

static enum sim_blame blame_of(const struct operator_view *view) {
    return view->engine->has_lost ? SIM_BLAME_SINK : SIM_BLAME_PLUGIN;
}

static struct truth_entity *case_of(const struct operator_view *view,
                                    const struct truth_entity *entity) {
    return &view->truth.entities[entity->of_case];
}

static bool is_in_question(const struct truth_entity *whole) {
    return whole->is_awaited && !whole->is_wrong && !whole->has_expired;
}

__attribute__((format(printf, 4, 5))) static void
complain(struct operator_view *view, const struct truth_entity *entity, const char *reason,
         const char *format, ...) {
    struct truth_entity *whole = case_of(view, entity);
    char what[300];
    if (!is_in_question(whole)) {
        return;
    }
    whole->is_wrong = true;
    if (view->wrong++ < MOST_TOLD && view->tells) {
        va_list list;
        va_start(list, format);
        vsnprintf(what, sizeof what, format, list);
        va_end(list);
        sim_service_violate(view->engine->service, INVARIANT, sim_reason(reason), blame_of(view),
                            whole->partition, (int32_t)view->exporter, "%s %.*s %s", entity->kind,
                            QUOTED(entity->id), what);
    }
}

static void compare_members(struct operator_view *view, const struct truth_entity *entity,
                            text_view members, text_view source) {
    struct scan wanted = {.at = members.ptr,
                          .end = members.len == 0 ? NULL : members.ptr + members.len,
                          .closing = '}'};
    while (scan_next(&wanted)) {
        bool is_cut =
            text_is(wanted.name, "value") && text_is(scan_get(source, "isPreview"), "true");
        text_view found = scan_find(source, is_cut ? text_of("fullValue") : wanted.name);
        int64_t ms = 0;
        found = found.len == 0 ? text_of("missing") : found;
        if (!text_equal(found, wanted.value) &&
            !(date_parse(scan_text(found), &ms) && ms == scan_int_or(wanted.value, -1))) {
            complain(view, entity, "field-differs",
                     "in %.*s: %.*s is %.*s, but %.*s according to the log",
                     TEXT_ARG(entity->found_in->name), TEXT_ARG(wanted.name), QUOTED(found),
                     QUOTED(wanted.value));
        }
    }
}

static void compare(struct operator_view *view, struct truth_entity *entity,
                    const struct search_hit *hit) {
    struct truth_entity *whole = case_of(view, entity);
    if (entity->found_in != NULL) {
        complain(view, entity, "document-duplicated", "appears twice, in %.*s and in %.*s",
                 TEXT_ARG(entity->found_in->name), TEXT_ARG(hit->index->name));
    }
    entity->found_in = hit->index;
    whole->found_in = whole->found_in == NULL ? hit->index : whole->found_in;
    if (is_archive(hit->index) && !whole->has_ended) {
        complain(view, entity, "archived-early",
                 "is in the archive %.*s, but its instance has not ended",
                 TEXT_ARG(hit->index->name));
    }
    if (is_archive(hit->index) != is_archive(whole->found_in)) {
        complain(view, entity, "archived-apart", "is in %.*s, but its instance is in %.*s",
                 TEXT_ARG(hit->index->name), TEXT_ARG(whole->found_in->name));
    }
    compare_members(view, entity, text_all(&entity->changing), hit->version->source);
    compare_members(view, entity, text_all(&entity->fixed), hit->version->source);
    if (entity->shows_incidents) {
        bool has_one = entity->open_incidents > 0 && !entity->has_ended;
        compare_members(view, entity, text_of(has_one ? "\"incident\":true" : "\"incident\":false"),
                        hit->version->source);
    }
}

static struct search_hits search_alias(const struct operator_view *view, enum truth_family family) {
    struct search_call call = {.engine = view->engine};
    struct search_hits hits = {.items = NULL};
    search_find(&call, text_all(&view->aliases[family]), TEXT_NONE, &hits);
    return hits;
}

static void look_at(struct operator_view *view, enum truth_family family) {
    struct search_hits hits = search_alias(view, family);
    for (size_t i = 0; i < hits.count; i++) {
        const struct search_hit *hit = &hits.items[i];
        struct truth_entity *entity = truth_find(&view->truth, family, hit->id);
        if (entity == NULL) {
            if (view->tells && view->knows_all && view->wrong++ < MOST_TOLD) {
                sim_service_violate(view->engine->service, INVARIANT,
                                    sim_reason("unknown-document"), blame_of(view),
                                    hit->version->writer, (int32_t)view->exporter,
                                    "%.*s has a document %.*s that corresponds to nothing in the "
                                    "log",
                                    TEXT_ARG(hit->index->name), QUOTED(hit->id));
            }
            continue;
        }
        bool is_instance =
            family == TRUTH_LIST_VIEW && text_equal(entity->id, case_of(view, entity)->id);
        view->instances += is_instance;
        view->archived += is_instance && is_archive(hit->index);
        if (is_in_question(case_of(view, entity))) {
            compare(view, entity, hit);
        }
    }
    free(hits.items);
}

static void look(struct operator_view *view) {
    struct truth_entity *entities = view->truth.entities;
    view->wrong = view->instances = view->archived = 0;
    for (enum truth_family family = 0; family < TRUTH_FAMILIES; family++) {
        look_at(view, family);
    }
    for (size_t i = 0; i < view->truth.count; i++) {
        if (entities[i].family != TRUTH_CASE && entities[i].found_in == NULL) {
            complain(view, &entities[i], "document-missing", "is missing from %.*s",
                     TEXT_ARG(view->aliases[entities[i].family]));
        }
    }
    for (size_t i = 0; i < view->truth.count; i++) {
        entities[i].is_awaited = entities[i].is_wrong;
        entities[i].is_wrong = false;
        entities[i].found_in = NULL;
    }
}

/* Why the documents of a case may rightly differ from what was heard of it, or NULL. */
static const char *why_not_comparable(const struct operator_view *view,
                                      const struct truth_entity *whole) {
    const struct sim_service *service = view->engine->service;
    if (view->knows_all) {
        return NULL;
    }
    if (sim_service_exceeds_budget(service)) {
        return SIM_BUDGET_EXCEEDED;
    }
    wg_position owed_after = sim_service_owed_after(service, view->exporter, whole->partition);
    if (owed_after > 0 && (!whole->has_start || whole->first_position <= owed_after)) {
        return "the exporter was disabled after the process or instance started";
    }
    return whole->is_disturbed || !whole->has_start
               ? "the search engine kept documents of records that a restore discarded"
               : NULL;
}

static void choose_cases(struct operator_view *view) {
    struct sim_service *service = view->engine->service;
    uint64_t chosen = 0;
    view->knows_all = !sim_service_exceeds_budget(service);
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        view->knows_all = view->knows_all && view->partitions[p].reused_to == 0 &&
                          sim_service_owed_after(service, view->exporter, p) == 0;
    }
    for (size_t i = 0; i < view->truth.count; i++) {
        struct truth_entity *whole = &view->truth.entities[i];
        if (whole->family != TRUTH_CASE) {
            continue;
        }
        const char *reason = why_not_comparable(view, whole);
        if (reason != NULL) {
            sim_service_not_checked(service, INVARIANT, view->exporter, reason, 1);
        }
        whole->is_awaited = reason == NULL &&
                            whole->last_position <=
                                sim_service_acknowledged(service, view->exporter, whole->partition);
        chosen += is_in_question(whole);
    }
    sim_service_figure(service, "comparedWithLog", chosen);
}

bool operator_view_is_settling(struct operator_view *view) {
    wg_time now = sim_service_now(view->engine->service);
    if (view->patient_until == 0) {
        view->patient_until = now + PATIENCE;
        choose_cases(view);
    }
    if (now >= view->next_look) {
        view->next_look = now + LOOK_EVERY;
        search_engine_advance(view->engine);
        look(view);
    }
    return view->wrong > 0 && now < view->patient_until;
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
        view->engine->service, INVARIANT, sim_reason("wrong-index-prefix"), SIM_BLAME_CONFIGURATION,
        0, (int32_t)view->exporter,
        "web applications search %.*s, which does not exist, while %.*s has %zu documents: the "
        "exporter's index.prefix is not the indexPrefix of the service",
        TEXT_ARG(view->aliases[TRUTH_LIST_VIEW]), TEXT_ARG(other->name), other->count);
    return true;
}

static bool shows_deleted(const struct search_version *version) {
    return text_is(scan_get(version->source, "state"), "\"DELETED\"");
}

/* A later write may have mended it, so the end does not tell; but operators have seen it. */
static bool has_reappeared(const struct operator_view *view, const struct search_hit *hit) {
    wg_time until = view->engine->now;
    for (const struct search_version *version = hit->version; version->older != NULL;
         version = version->older) {
        if (shows_deleted(version)) {
            until = version->at;
        } else if (shows_deleted(version->older) && version->at < until) {
            sim_service_violate(view->engine->service, INVARIANT,
                                sim_reason("deleted-process-revived"), SIM_BLAME_PLUGIN,
                                version->writer, (int32_t)view->exporter,
                                "process %.*s was DELETED according to partition %u, but ACTIVE "
                                "again for %lld ms after a late write by partition %u",
                                QUOTED(hit->id), version->older->writer,
                                (long long)((until - version->at) / WG_MS), version->writer);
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
    for (size_t i = 0; i < processes.count && !has_reappeared(view, &processes.items[i]); i++) {
    }
    free(processes.items);
    sim_service_figure(service, "instances", view->instances);
    sim_service_figure(service, "archivedInstances", view->archived);
    sim_service_figure(service, "differentFromLog", view->wrong);
}
