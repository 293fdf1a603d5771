/* Checker search-layout: what the arguments of `elasticsearch` and `camunda` ask for, with the
 * defaults that their documentation gives. */
#include "sim/base/references.h"
#include "sim/base/units.h"
#include "sim/sinks/search_checks/layout.h"
#include "sim/world/spec/storage.h"

#include <stdio.h>
#include <stdlib.h>

#define LARGEST (INT64_MAX / 4) /* of a quantity, so that sums do not overflow */

static text_view word(text_view args, const char *path, const char *otherwise) {
    text_view value = walk_path(args, text_of(path));
    return value.len > 0 ? walk_text(value) : text_of(otherwise);
}

static int64_t number(text_view args, const char *path, int64_t otherwise) {
    return walk_int_or(walk_path(args, text_of(path)), otherwise);
}

static bool is_on(text_view object, const char *path, bool otherwise) {
    return text_is(word(object, path, otherwise ? "true" : "false"), "true");
}

/* `unit`: of a plain number. */
static int64_t quantity(text_view args, const char *path, const struct sim_quantity *kind,
                        int64_t unit, int64_t otherwise) {
    struct text copy = {.ptr = NULL};
    text_put(&copy, word(args, path, ""));
    int64_t plain = walk_int_or(text_all(&copy), -1);
    int64_t value = sim_quantity_value(kind, text_terminate(&copy));
    text_free(&copy);
    if (plain >= 0) {
        return plain < LARGEST / unit ? plain * unit : LARGEST;
    }
    return value < 0 ? otherwise : value < LARGEST ? value : LARGEST;
}

static wg_time duration(text_view args, const char *path, wg_time unit, int64_t default_units) {
    return quantity(args, path, &sim_durations, unit, default_units * unit);
}

/* For `camunda`, each key of `retention` overrides that of `history.retention`. */
static text_view retention_word(text_view args, const char *key, const char *otherwise) {
    text_view value = walk_get(walk_get(args, "retention"), key);
    return value.len > 0 ? walk_text(value)
                         : word(walk_path(args, text_of("history.retention")), key, otherwise);
}

static void read_camunda(struct layout_plan *plan) {
    text_view args = plan->args;
    bool has_prefix = walk_path(args, text_of("index.prefix")).len > 0;
    plan->prefix = word(args, has_prefix ? "index.prefix" : "connect.indexPrefix", "");
    plan->creates_schema = is_on(args, "createSchema", true);
    plan->policy = retention_word(args, "policyName", "camunda-retention-policy");
    plan->shards = number(args, "index.numberOfShards", 1);
    plan->archive_batch = number(args, "history.rolloverBatchSize", 100);
    plan->preview_bytes = number(args, "index.variableSizeThreshold", 8191);
    plan->bulk_bytes = quantity(args, "bulk.memoryLimit", &sim_sizes, 1 << 20, 20 << 20);
    plan->bulk_delay = duration(args, "bulk.delay", WG_SECOND, 1);
    plan->timeout = duration(args, "connect.socketTimeout", WG_MS, 30000);
    plan->incident_batch = number(args, "postExport.batchSize", 100);
    plan->incident_delay = duration(args, "postExport.delayBetweenRuns", WG_MS, 2000);
    plan->archiver_delay = duration(args, "history.delayBetweenRuns", WG_MS, 2000);
    plan->archiver_longest_delay = duration(args, "history.maxDelayBetweenRuns", WG_MS, 60000);
    plan->rollover = word(args, "history.rolloverInterval", "1d");
}

static void read_elasticsearch(struct layout_plan *plan) {
    text_view args = plan->args;
    plan->prefix = word(args, "index.prefix", "zeebe-record");
    plan->creates_schema = is_on(args, "index.createTemplate", true);
    plan->policy = retention_word(args, "policyName", "zeebe-record-retention-policy");
    plan->shards = number(args, "index.numberOfShards", 0);
    plan->date_pattern = word(args, "index.indexSuffixDatePattern", "yyyy-MM-dd");
    plan->bulk_bytes = quantity(args, "bulk.memoryLimit", &sim_sizes, 1, 10 << 20);
    plan->bulk_delay = duration(args, "bulk.delay", WG_SECOND, 5);
    plan->timeout = duration(args, "requestTimeoutMs", WG_MS, 30000);
}

/* An exporter on a simulated service gets the same ${run.id} in every run. */
text_view layout_with_run_id(text_view name, char buffer[LAYOUT_NAME_BYTES]) {
    snprintf(buffer, LAYOUT_NAME_BYTES, "%.*s", TEXT_ARG(name));
    char *expanded = wg_references_replace(buffer, SIM_RUN_ID, SIM_FIXED_RUN_ID);
    snprintf(buffer, LAYOUT_NAME_BYTES, "%s", expanded);
    free(expanded);
    return text_of(buffer);
}

bool layout_plan_of(const struct sim_exporter_options *build, struct layout_plan *ret_plan) {
    text_view type = text_of(build->type == NULL ? "" : build->type);
    text_view args = text_of(build->args_json == NULL ? "{}" : build->args_json);
    *ret_plan = (struct layout_plan){.build = build,
                                     .is_camunda = text_is(type, "camunda"),
                                     .args = args,
                                     .has_quirks = walk_get(args, "quirks").len > 0,
                                     .age_ms = -1,
                                     .replicas = number(args, "index.numberOfReplicas", 0),
                                     .bulk_size = number(args, "bulk.size", 1000)};
    if (text_is(retention_word(args, "enabled", "false"), "true")) {
        calendar_age(retention_word(args, "minimumAge", "30d"), &ret_plan->age_ms);
    }
    if (ret_plan->is_camunda) {
        read_camunda(ret_plan);
    } else {
        read_elasticsearch(ret_plan);
    }
    ret_plan->prefix = layout_with_run_id(ret_plan->prefix, ret_plan->prefix_chars);
    ret_plan->policy = layout_with_run_id(ret_plan->policy, ret_plan->policy_chars);
    return ret_plan->is_camunda || text_is(type, "elasticsearch");
}

/* --- filters ---------------------------------------------------------------------------------- */

bool layout_wants_record_type(const struct layout_plan *plan, uint8_t record_type) {
    const char *path = record_type == WG_EVENT     ? "index.event"
                       : record_type == WG_COMMAND ? "index.command"
                                                   : "index.rejection";
    return is_on(plan->args, "index.optimizeModeEnabled", false)
               ? record_type == WG_EVENT
               : is_on(plan->args, path, record_type == WG_EVENT);
}

bool layout_wants_value_type(const struct layout_plan *plan, const char *name) {
    text_view type = text_of(name);
    bool is_for_optimize = search_name_fits(
        text_of("DEPLOYMENT,PROCESS,PROCESS_INSTANCE,VARIABLE,INCIDENT,USER_TASK"), type);
    if (is_on(plan->args, "index.optimizeModeEnabled", false)) {
        return is_for_optimize;
    }
    if (text_is(type, "PROCESS_INSTANCE_RESULT") ||
        (!is_on(plan->args, "includeEnabledRecords", true) && !is_for_optimize &&
         !text_is(type, "JOB"))) {
        return false;
    }
    struct text path = {.ptr = NULL};
    text_add(&path, "index.");
    for (const char *at = name; *at != '\0'; at++) {
        text_format(&path, "%c", *at == '_' ? at[1] : *at | ' ');
        at += *at == '_';
    }
    bool is_usual = !search_name_fits(text_of("*_BATCH,PROCESS_EVENT,CHECKPOINT"), type);
    bool is_wanted = is_on(plan->args, text_terminate(&path), is_usual);
    text_free(&path);
    return is_wanted;
}

/* --- names ------------------------------------------------------------------------------------ */

void layout_put_archive_date(struct text *out, const struct layout_plan *plan, int64_t ended_ms) {
    calendar_put_period(out, plan->rollover, ended_ms);
}

static bool take_start(text_view *text, text_view start) {
    if (text->len < start.len || !text_equal((text_view){text->ptr, start.len}, start)) {
        return false;
    }
    *text = (text_view){text->ptr + start.len, text->len - start.len};
    return true;
}

bool layout_parse_name(const struct layout_plan *plan, text_view name, struct layout_name *ret) {
    const char *separator = !plan->is_camunda ? "_" : plan->prefix.len > 0 ? "-" : "";
    if (!take_start(&name, plan->prefix) || !take_start(&name, text_of(separator))) {
        return false;
    }
    text_view rest = name, family = text_cut(&rest, '_');
    if (family.len == name.len) {
        return false;
    }
    *ret = (struct layout_name){{family.ptr, family.len + plan->is_camunda}, rest.len > 0};
    return !plan->is_camunda || take_start(&family, text_of("operate-")) ||
           take_start(&family, text_of("tasklist-"));
}
