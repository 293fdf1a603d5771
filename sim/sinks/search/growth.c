/* An index is deleted when it reaches its policy's age, counted from its creation. A sink thus
 * peaks at that age's worth of documents, however often its indices roll over. */
#include "sim/sinks/search/growth.h"

#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/sinks/services/meter.h"
#include "sim/world/spec/upgrades.h"

#define HOUR_MS INT64_C(3600000)
#define DAY_MS (24 * HOUR_MS)
#define LONGEST_MS (36500 * DAY_MS) /* so that nanoseconds do not overflow */

/* A round of the archiver takes about so many requests, and after so many rounds it spends one on
 * documents that were exported again. */
enum { ROUND_REQUESTS = 22, ROUNDS_PER_SWEEP = 20 };

static bool has_type(const struct sim_exporter_options *build, const char *type) {
    return build->type != NULL && strcmp(build->type, type) == 0;
}

/* After all upgrades; NULL if the exporter writes to another service. */
static const struct sim_exporter_options *last_build(const struct search_engine *engine,
                                                     uint32_t exporter) {
    const struct sim_scenario *scenario = sim_service_scenario(engine->service);
    uint32_t service = scenario->exporters[exporter].service;
    return service != 0 && &scenario->services[service - 1] == engine->options
               ? sim_build_after(scenario, sim_upgrade_count(scenario), exporter)
               : NULL;
}

static text_view argument(const struct sim_exporter_options *build, const char *path) {
    return scan_path(text_of(build->args_json == NULL ? "{}" : build->args_json), text_of(path));
}

static int64_t clamped(int64_t ms) { return ms < 0 ? 0 : ms < LONGEST_MS ? ms : LONGEST_MS; }

static int64_t age_ms(text_view value, int64_t otherwise) {
    int64_t ms = 0;
    return date_parse_age(scan_text(value), &ms) ? clamped(ms) : otherwise;
}

/* --- the archiver ----------------------------------------------------------------------------- */

static int64_t wait_ms(const struct sim_exporter_options *build) {
    return age_ms(argument(build, "history.waitPeriodBeforeArchiving"), HOUR_MS);
}

/* The one in use, not an archive. Of its documents, only finished instances have an end date. */
static bool is_list_view(const struct search_index *index) {
    text_view name = text_all(&index->name), end = text_of("operate-list-view-8.3.0_");
    return name.len >= end.len &&
           text_equal((text_view){name.ptr + name.len - end.len, end.len}, end);
}

static bool has_ended(text_view source, int64_t *ret_ms) {
    return date_parse(scan_text(scan_get(source, "endDate")), ret_ms);
}

static void add_ended(const struct search_engine *engine, const struct sim_exporter_options *build,
                      struct sim_held_record record, int64_t ended_ms) {
    int64_t left_ms = clamped(ended_ms + wait_ms(build) - sim_service_wall_ms(engine->service));
    sim_meter_task_add(sim_service_meter(engine->service, record.exporter), record.partition,
                       record.position, 1, engine->now + left_ms * WG_MS);
}

/* What the `camunda` exporter writes for a second time adds nothing: if the document is in the
 * archive by now, the archiver moves it there again. */
static bool is_repeated(const struct search_call *call, const struct search_write *write) {
    const struct sim_service_request *request = call->request;
    return request->build != NULL && has_type(request->build, "camunda") &&
           write->position <= request->acknowledged &&
           sim_service_leader_position(call->engine->service, request->exporter,
                                       request->partition) < request->acknowledged;
}

static void follow_instance(const struct search_call *call, const struct search_write *write,
                            const struct search_version *before, text_view source) {
    struct search_engine *engine = call->engine;
    const struct sim_service_request *request = call->request;
    int64_t ended_ms = 0;
    bool had_ended =
        search_is_alive(before) &&
        has_ended(search_index_source(write->target, before, &engine->old_source), &ended_ms);
    bool ends = has_ended(source, &ended_ms);
    if (had_ended && !ends) {
        sim_meter_task_done(sim_service_meter(engine->service, request->exporter), before->writer,
                            1);
    } else if (ends && !had_ended && request->build != NULL) {
        struct sim_held_record record = {request->exporter, request->partition,
                                         is_repeated(call, write) ? 0 : write->position, 0};
        add_ended(engine, request->build, record, ended_ms);
    }
}

static void recount_list_view(struct search_engine *engine, const struct search_index *index) {
    for (uint32_t i = 0; i < search_index_count(index); i++) {
        struct search_version version = search_index_newest(index, i);
        const struct sim_exporter_options *build = last_build(engine, version.record.exporter);
        int64_t ended_ms = 0;
        if (search_is_alive(&version) && build != NULL &&
            has_ended(search_index_source(index, &version, &engine->old_source), &ended_ms)) {
            add_ended(engine, build, version.record, ended_ms);
        }
    }
}

void search_growth_recount(struct search_engine *engine) {
    for (uint32_t e = 0; e < engine->exporters; e++) {
        if (last_build(engine, e) != NULL) {
            sim_meter_task_clear(sim_service_meter(engine->service, e));
        }
    }
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        if (is_list_view(index)) {
            recount_list_view(engine, index);
        }
    }
}

static void describe_archiver(const struct search_engine *engine,
                              const struct sim_exporter_options *build, struct sim_meter *meter) {
    struct sim_latency latency = engine->options->latency;
    int64_t batch = scan_int_or(argument(build, "history.rolloverBatchSize"), 100);
    int64_t delay_ms = clamped(scan_int_or(argument(build, "history.delayBetweenRuns"), 2000));
    wg_time delay = delay_ms * WG_MS, requests = ROUND_REQUESTS * (latency.base + latency.jitter);
    sim_meter_set_task(meter, WG_TASK_ARCHIVER, (uint64_t)batch,
                       delay + delay / ROUNDS_PER_SWEEP + requests);
}

/* --- documents and retention ------------------------------------------------------------------ */

void search_growth_write(const struct search_call *call, const struct search_write *write,
                         const struct search_version *before, text_view source) {
    const struct sim_service_request *request = call->request;
    if (is_list_view(write->target)) {
        follow_instance(call, write, before, source);
    }
    if (source.len > 0 && write->copy_of == NULL && !is_repeated(call, write)) {
        write->target->last_exporter = request->exporter + 1;
        sim_meter_add(sim_service_meter(call->engine->service, request->exporter),
                      request->partition,
                      write->position > 0 ? write->position : sim_request_position(request),
                      !search_is_alive(before), (int64_t)source.len - before->source_len);
    }
}

/* A record that is delivered again replaces its document, but does not become younger by that. */
static wg_time stored_at(const struct search_index *index, struct search_version version) {
    while (version.record.position != 0) {
        struct search_version older = search_index_version(index, version.older);
        if (!search_is_alive(&older) || older.record.position != version.record.position ||
            older.record.partition != version.record.partition) {
            break;
        }
        version = older;
    }
    return version.at;
}

/* The engine notices an index's age only at its next request, which may be much later. */
void search_growth_expire(const struct search_engine *engine, const struct search_index *index) {
    int64_t minimum_ms = search_retention_ms(engine, index);
    wg_time due = index->created_at + minimum_ms * WG_MS;
    bool got_policy_late = search_index_version(index, index->versions.count).at > due;
    for (uint32_t i = 0; i < search_index_count(index); i++) {
        struct search_version version = search_index_newest(index, i);
        uint32_t owner =
            version.record.partition != 0 ? version.record.exporter + 1 : index->last_exporter;
        if (search_is_alive(&version) && owner != 0) {
            sim_meter_expire(sim_service_meter(engine->service, owner - 1),
                             (got_policy_late ? engine->now : due) - stored_at(index, version),
                             minimum_ms);
        }
    }
}

/* The smallest unit in a date pattern. */
static int64_t pattern_period_ms(text_view pattern) {
    static const char letters[] = "SsmHdwMyY";
    static const int64_t units[] = {1,          1000,        60000,        HOUR_MS,     DAY_MS,
                                    7 * DAY_MS, 31 * DAY_MS, 366 * DAY_MS, 371 * DAY_MS};
    int64_t period = LONGEST_MS;
    bool is_quoted = false;
    for (size_t i = 0; i < pattern.len; i++) {
        const char *letter = memchr(letters, pattern.ptr[i], sizeof letters - 1);
        is_quoted ^= pattern.ptr[i] == '\'';
        if (!is_quoted && letter != NULL && units[letter - letters] < period) {
            period = units[letter - letters];
        }
    }
    return period;
}

static int64_t index_period_ms(const struct sim_exporter_options *build) {
    text_view pattern = argument(build, "index.indexSuffixDatePattern");
    struct date_period period;
    if (date_parse_period(scan_text(argument(build, "history.rolloverInterval")), &period)) {
        return clamped(period.ms);
    }
    return pattern.len > 0 ? pattern_period_ms(scan_text(pattern)) : DAY_MS;
}

static text_view retention_argument(const struct sim_exporter_options *build, const char *key) {
    text_view value = scan_get(argument(build, "retention"), key);
    return value.len > 0 ? value : scan_get(argument(build, "history.retention"), key);
}

/* Its arguments decide, because a short run creates no archive that could have a policy. */
static void describe_builtin(const struct sim_exporter_options *build, struct sim_meter *meter) {
    bool is_enabled = text_is(scan_text(retention_argument(build, "enabled")), "true");
    int64_t minimum_ms = age_ms(retention_argument(build, "minimumAge"), 30 * DAY_MS);
    sim_meter_set_retention(meter, is_enabled ? WG_STEADY_BOUNDED : WG_STEADY_UNBOUNDED,
                            minimum_ms + (has_type(build, "camunda") ? wait_ms(build) : 0));
    if (is_enabled) {
        sim_meter_set_indices(meter, index_period_ms(build), minimum_ms);
    }
}

/* Without a policy on every index, retention stays unknown: the exporter may have its own. */
static void describe_policies(const struct search_engine *engine, uint32_t exporter,
                              struct sim_meter *meter) {
    int64_t longest_ms = -1;
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        if (index->last_exporter != exporter + 1) {
            continue;
        }
        int64_t ms = search_retention_ms(engine, index);
        if (ms < 0) {
            return;
        }
        longest_ms = ms > longest_ms ? ms : longest_ms;
    }
    if (longest_ms >= 0) {
        sim_meter_set_retention(meter, WG_STEADY_BOUNDED, clamped(longest_ms));
    }
}

void search_growth_finish(struct search_engine *engine) {
    for (uint32_t e = 0; e < engine->exporters; e++) {
        const struct sim_exporter_options *build = last_build(engine, e);
        struct sim_meter *meter = sim_service_meter(engine->service, e);
        if (build == NULL) {
            continue;
        }
        if (has_type(build, "camunda")) {
            describe_archiver(engine, build, meter);
        }
        if (has_type(build, "camunda") || has_type(build, "elasticsearch")) {
            describe_builtin(build, meter);
        } else {
            describe_policies(engine, e, meter);
        }
    }
}
