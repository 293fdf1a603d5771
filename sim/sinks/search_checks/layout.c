/* Checker search-layout: who sends a request, and whether anyone else had a say in its schema.
 * layout_indices.c and layout_documents.c have the rules for what the request does, and
 * layout_pace.c for when it is sent. */
#include "sim/sinks/search_checks/layout.h"

#include "sim/judges/rule.h"
#include "sim/world/spec/upgrades.h"
#include "waggle/node.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define LAST_INDEXED_TYPE 43u /* of 8.6; apart from checkpoints, later types have no index */

static bool writes_here(const struct search_engine *engine,
                        const struct sim_exporter_options *build) {
    return build->service != 0 &&
           &sim_service_scenario(engine->service)->services[build->service - 1] == engine->options;
}

static bool share_schema(const struct layout_plan *one, const struct layout_plan *other) {
    return (one->is_camunda == other->is_camunda && text_equal(one->prefix, other->prefix)) ||
           (text_equal(one->policy, other->policy) && (one->age_ms >= 0 || other->age_ms >= 0));
}

static void compare_builds(struct search_layout *layout, struct layout_exporter *exporter,
                           const struct layout_plan *own) {
    const struct sim_scenario *scenario = sim_service_scenario(layout->engine->service);
    struct layout_plan other;
    for (uint32_t i = 0; sim_build_at(scenario, i) != NULL; i++) {
        const struct sim_exporter_options *build = sim_build_at(scenario, i);
        if (strcmp(build->id, own->build->id) == 0) {
            exporter->has_upgrades |= build != own->build;
        } else if (writes_here(layout->engine, build) && layout_plan_of(build, &other)) {
            exporter->shares_schema |= share_schema(own, &other);
        }
    }
}

struct search_layout *search_layout_new(struct search_engine *engine) {
    static const struct search_watcher watcher = {layout_on_creation, layout_on_change,
                                                  layout_on_write};
    const struct sim_scenario *scenario = sim_service_scenario(engine->service);
    struct search_layout *layout = sim_must_zeros(sizeof *layout);
    *layout = (struct search_layout){.engine = engine, .damaged_at = -1};
    layout->pace = layout_pace_new(engine);
    record_text_init(&layout->record);
    layout->exporters = sim_must_zeros((engine->exporters + 1) * sizeof *layout->exporters);
    for (uint32_t e = 0; e < engine->exporters; e++) {
        struct layout_exporter *exporter = &layout->exporters[e];
        exporter->writers = sim_must_zeros((engine->partitions + 1) * sizeof *exporter->writers);
        exporter->latest_at = exporter->other_build_at = -1;
        exporter->is_checked = writes_here(engine, &scenario->exporters[e]) &&
                               layout_plan_of(&scenario->exporters[e], &exporter->plan);
        for (uint32_t n = 0; exporter->is_checked && n <= sim_upgrade_count(scenario); n++) {
            struct layout_plan plan;
            layout_plan_of(sim_build_after(scenario, n, e), &plan);
            compare_builds(layout, exporter, &plan);
        }
    }
    engine->watcher = &watcher;
    engine->watcher_ctx = layout;
    return layout;
}

void search_layout_free(struct search_layout *layout) {
    for (uint32_t e = 0; e < layout->engine->exporters; e++) {
        for (wg_partition_id p = 1; p <= layout->engine->partitions; p++) {
            text_free(&layout->exporters[e].writers[p].archive);
            text_free(&layout->exporters[e].writers[p].sample);
        }
        free(layout->exporters[e].writers);
    }
    text_free(&layout->name);
    record_text_done(&layout->record);
    layout_pace_free(layout->pace);
    free(layout->exporters);
    free(layout);
}

__attribute__((format(printf, 5, 0))) static void
report(struct search_layout *layout, uint32_t exporter, wg_partition_id partition,
       struct sim_reason reason, const char *format, va_list list) {
    struct sim_service *service = layout->engine->service;
    char what[400];
    if (!layout->exporters[exporter].is_reported) {
        vsnprintf(what, sizeof what, format, list);
        layout->exporters[exporter].is_reported = sim_service_violate(
            service, LAYOUT_INVARIANT, reason, SIM_BLAME_PLUGIN, partition, (int32_t)exporter,
            "exporter %s %s", sim_service_scenario(service)->exporters[exporter].id, what);
    }
}

void layout_report(struct search_layout *layout, const char *reason, const char *format, ...) {
    va_list list;
    va_start(list, format);
    report(layout, layout->request->exporter, layout->request->partition, sim_reason(reason),
           format, list);
    va_end(list);
}

void layout_report_on(struct search_layout *layout, uint32_t exporter, wg_partition_id partition,
                      struct sim_reason reason, const char *format, ...) {
    va_list list;
    va_start(list, format);
    report(layout, exporter, partition, reason, format, list);
    va_end(list);
}

static const char *why_disputed(const struct search_layout *layout, bool needs_templates) {
    const struct sim_service_request *request = layout->request;
    const struct layout_exporter *sender = layout->sender;
    if (sender->shares_schema || layout->has_foreign_schema) {
        return "another exporter may change the same indices, templates or retention policy";
    }
    if (!sender->plan.creates_schema && (needs_templates || sender->plan.is_camunda)) {
        return "the exporter is configured not to create its schema";
    }
    if (request->is_purge ? sender->has_upgrades : sender->other_build_at >= request->opened_at) {
        return "two builds of the exporter were running during an upgrade";
    }
    return !request->is_purge && layout->damaged_at >= request->opened_at
               ? "the search engine lost indices or templates after the exporter was opened"
               : NULL;
}

bool layout_is_undisputed(struct search_layout *layout, bool needs_templates) {
    const char *reason = why_disputed(layout, needs_templates);
    sim_service_weigh(layout->engine->service, RULE_SEARCH_LAYOUT);
    if (reason != NULL) {
        sim_service_excused(layout->engine->service, LAYOUT_INVARIANT, reason, 1);
    }
    return reason == NULL;
}

static bool changes_schema(const struct sim_service_request *request) {
    return strcmp(request->method, "GET") != 0 && strcmp(request->method, "HEAD") != 0 &&
           search_name_fits(text_of("/_*template*,/_ilm*,/_plugins*"), text_of(request->path));
}

void search_layout_begin(struct search_layout *layout, const struct sim_service_request *request) {
    struct layout_exporter *sender = &layout->exporters[request->exporter];
    bool is_schema_change = changes_schema(request);
    layout->changes += is_schema_change;
    if (!sender->is_checked) {
        layout->has_foreign_schema |= is_schema_change;
        return;
    }
    if (request->build != NULL && request->build != sender->plan.build) {
        layout_plan_of(request->build, &sender->plan);
        sender->other_build_at = sender->latest_at;
    }
    sender->latest_at = sim_service_now(layout->engine->service);
    layout->request = request;
    layout->sender = sender;
    layout->bulk_bytes = 0;
    if (is_schema_change && !sender->plan.creates_schema &&
        search_name_fits(text_of("/_*template*"), text_of(request->path))) {
        layout_report(layout, "schema-not-wanted",
                      "sent %s %s, although it is configured not to create its schema",
                      request->method, request->path);
    }
    layout_check_retention(layout);
}

void search_layout_end(struct search_layout *layout, const struct sim_service_answer *answer) {
    if (layout->request != NULL) {
        layout_check_batch(layout, answer);
    }
    layout->request = NULL;
}

void search_layout_damaged(struct search_layout *layout) {
    layout->damaged_at = sim_service_now(layout->engine->service);
}

static void check_type(struct search_layout *layout, uint32_t exporter, const char *name,
                       bool is_accepted, bool is_wanted) {
    if (is_accepted != is_wanted) {
        layout_report_on(layout, exporter, 0, sim_reason("wrong-filter"),
                         "%s %s records, but its arguments %s them",
                         is_accepted ? "accepts" : "filters out", name,
                         is_wanted ? "include" : "exclude");
    }
}

/* For `camunda`, operator-view finds the effects of a wrong filter. */
void search_layout_filter(struct search_layout *layout, uint32_t exporter,
                          const struct sim_exporter_options *build,
                          const struct wg_record_filter *filter) {
    static const uint8_t record_types[] = {WG_EVENT, WG_COMMAND, WG_REJECTION};
    struct layout_exporter *own = &layout->exporters[exporter];
    struct layout_plan plan;
    if (!own->is_checked || own->plan.is_camunda || own->filtered_build == build) {
        return;
    }
    own->filtered_build = build;
    layout_plan_of(build, &plan);
    for (size_t i = 0; i < sizeof record_types; i++) {
        check_type(layout, exporter, wg_record_type_name(record_types[i]),
                   (filter->record_types >> record_types[i] & 1) != 0,
                   layout_wants_record_type(&plan, record_types[i]));
    }
    for (uint32_t type = 0; type < WG_VT_NULL; type++) {
        const char *name = wg_value_type_name((uint8_t)type);
        if (name != NULL && (type <= LAST_INDEXED_TYPE || type == WG_VT_CHECKPOINT)) {
            check_type(layout, exporter, name,
                       (filter->value_types[type / 64] >> type % 64 & 1) != 0,
                       layout_wants_value_type(&plan, name));
        }
    }
}
