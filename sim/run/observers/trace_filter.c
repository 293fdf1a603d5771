/* See trace_filter.h. */
#define _GNU_SOURCE /* FNM_CASEFOLD */
#include "sim/run/observers/trace_filter.h"

#include "sim/base/memory.h"
#include "sim/base/units.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { DIGITS_MAX = 18 };

/* 0 unless it is a number. */
static int64_t number_of(const char *text, size_t len) {
    return len <= DIGITS_MAX && strspn(text, "0123456789") == len ? strtoll(text, NULL, 10) : 0;
}

static bool take_partition(const char *text, size_t len, const struct sim_scenario *scenario,
                           uint32_t *ret_partition) {
    int64_t number = number_of(text, len);
    *ret_partition = (uint32_t)number;
    return number >= 1 && number <= scenario->cluster.partitions;
}

static bool take_record(const char *value, const struct sim_scenario *scenario,
                        struct sim_trace_filter *filter) {
    const char *colon = strchr(value, ':'), *position = colon == NULL ? value : colon + 1;
    filter->followed = number_of(position, strlen(position));
    filter->followed_partition = 1;
    return filter->followed > 0 &&
           (colon == NULL ||
            take_partition(value, (size_t)(colon - value), scenario, &filter->followed_partition));
}

static bool take_exporter(const char *id, const struct sim_scenario *scenario, int32_t *ret_index) {
    *ret_index = (int32_t)scenario->exporter_count - 1;
    while (*ret_index >= 0 && strcmp(scenario->exporters[*ret_index].id, id) != 0) {
        --*ret_index;
    }
    return *ret_index >= 0;
}

static bool take_kinds(const char *pattern, struct sim_trace_filter *filter) {
    bool has_any = false;
    for (uint32_t kind = 0; kind < SIM_TRACE_KINDS; kind++) {
        if (fnmatch(pattern, sim_trace_kind_name(kind), FNM_CASEFOLD) == 0) {
            has_any = filter->has_kinds = filter->kinds[kind] = true;
        }
    }
    return has_any;
}

static bool take_time(const char *text, wg_time *ret_time) {
    *ret_time = 0;
    return strcmp(text, "0s") == 0 || cli_parse_duration(text, ret_time);
}

/* NULL, or what was expected. */
static const char *take(const char *key, const char *value, const struct sim_scenario *scenario,
                        struct sim_trace_filter *filter) {
    if (strcmp(key, "from") == 0 || strcmp(key, "to") == 0) {
        return take_time(value, key[0] == 'f' ? &filter->from : &filter->to) &&
                       filter->from <= filter->to
                   ? NULL
                   : "a time such as 30s, with `from` before `to`";
    }
    if (strcmp(key, "partition") == 0) {
        return filter->partition == 0 &&
                       take_partition(value, strlen(value), scenario, &filter->partition)
                   ? NULL
                   : "one partition of the scenario";
    }
    if (strcmp(key, "exporter") == 0) {
        return filter->exporter < 0 && take_exporter(value, scenario, &filter->exporter)
                   ? NULL
                   : "the id of one exporter of the scenario";
    }
    if (strcmp(key, "kind") == 0) {
        return take_kinds(value, filter) ? NULL
                                         : "a kind that `waggle schema --format trace` lists";
    }
    if (strcmp(key, "follow") == 0) {
        return take_record(value, scenario, filter)
                   ? NULL
                   : "POSITION or PARTITION:POSITION, with a partition of the scenario";
    }
    if (strcmp(key, "format") == 0) {
        filter->is_ndjson = strcmp(value, "ndjson") == 0;
        return filter->is_ndjson || strcmp(value, "text") == 0 ? NULL : "text or ndjson";
    }
    return "KEY=VALUE, where the key is from, to, partition, exporter or kind";
}

bool sim_trace_filter_parse(const char *text, const struct sim_scenario *scenario,
                            struct sim_trace_filter *ret_filter, char *why, size_t size) {
    *ret_filter = (struct sim_trace_filter){.from = INT64_MIN, .to = INT64_MAX, .exporter = -1};
    const char *expected = NULL;
    while (expected == NULL && *text != '\0') {
        size_t len = strcspn(text, ",");
        char *key = sim_must(strndup(text, len)), *equals = strchr(key, '=');
        if (equals != NULL) {
            *equals = '\0';
        }
        expected =
            take(equals == NULL ? "" : key, equals == NULL ? "" : equals + 1, scenario, ret_filter);
        if (expected != NULL) {
            snprintf(why, size, "%.*s: expected %s", (int)len, text, expected);
        }
        free(key);
        text += len + (text[len] == ',');
    }
    return expected == NULL;
}
