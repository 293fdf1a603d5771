/* See load_date.h. */
#include "sim/scenario/load_date.h"

#include "exporters/common/dates.h"
#include "sim/base/calendar.h"
#include "sim/base/epoch.h"
#include "sim/os/real_time.h"
#include "sim/os/today.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/load_program.h"
#include "sim/world/spec/load_end.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_DATE_MS INT64_C(1735689600000) /* 2025-01-01 */
#define LAST_DATE_MS INT64_C(4102444800000)  /* 2100-01-01 */
#define DATE_HELP "`fixed`, or a date from 2025 to 2099 such as 2027-03-01 or 2027-03-01T12:00:00Z"

static bool parse_date(const char *text, int64_t *ret_ms) {
    *ret_ms = SIM_DATE_FIXED;
    return strcmp(text, "fixed") == 0 || (date_parse(text_of(text), ret_ms) &&
                                          *ret_ms >= FIRST_DATE_MS && *ret_ms < LAST_DATE_MS);
}

void sim_read_date(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    int64_t ms = SIM_DATE_TODAY;
    if (text != NULL && strcmp(text, "today") != 0 && !parse_date(text, &ms)) {
        sim_diagnostic_help(
            sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "invalid date `%.60s`", text),
            "write `today`, " DATE_HELP);
    }
    memcpy((char *)target + field->offset, &ms, sizeof ms);
}

char *sim_date_text(int64_t date_ms) {
    struct text text = {0};
    if (date_ms > 0) {
        date_format(&text, DATE_ISO, date_ms);
    } else {
        text_add(&text, date_ms == SIM_DATE_TODAY ? "today" : "fixed");
    }
    return text_terminate(&text);
}

void sim_set_today(int64_t present_ms) {
    char *text = sim_date_text(present_ms);
    sim_today_put(text);
    free(text);
}

/* All runs of a command share it, so that they can share reference runs too. */
static bool read_today(int64_t *ret_ms) {
    const char *given = sim_today_get();
    if (given != NULL) {
        return parse_date(given, ret_ms);
    }
    *ret_ms = (int64_t)sim_file_time_now().tv_sec / 60 * SIM_MINUTE_MS;
    *ret_ms = *ret_ms >= FIRST_DATE_MS && *ret_ms < LAST_DATE_MS ? *ret_ms : SIM_DATE_FIXED;
    sim_set_today(*ret_ms);
    return true;
}

/* Built-in exporters are compared with simulated runs, and an approved state must not age. */
static bool needs_today(const struct sim_exporter_options *exporter) {
    bool is_built_in = exporter->type != NULL && strcmp(exporter->type, SIM_PROGRAM_TYPE) != 0;
    return !is_built_in && exporter->approved == NULL && exporter->sink.is_remote;
}

int64_t sim_date_for(int64_t date_ms, const struct sim_exporter_options *exporter) {
    bool is_today = date_ms == SIM_DATE_TODAY || (date_ms == 0 && needs_today(exporter));
    return is_today && !read_today(&date_ms) ? SIM_DATE_TODAY : date_ms;
}

static wg_time later(wg_time a, wg_time b) {
    return a > b ? a : b;
}

/* How far a broker's clock gets according to the scenario. Random faults are not counted. */
static wg_time planned_length(const struct sim_scenario *scenario) {
    wg_time end = later(scenario->duration, scenario->nemesis.on ? scenario->nemesis.until : 0);
    wg_time jump = 0;
    end = later(end, sim_load_end(scenario));
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        end = later(end, scenario->steps[i].at + scenario->steps[i].at_range);
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        end = later(end, sim_fault_planned_end(fault));
        if (fault->kind == SIM_FAULT_CLOCK_JUMP) {
            jump = later(jump, (wg_time)fault->params[0]);
        }
    }
    return end + scenario->any_moment + jump;
}

/* The simulated clocks stay behind the server's. Otherwise an exporter that expires entries by its
 * own clock would delete those that the server has just stamped. Half of the usual lead is left for
 * healing and for waits. */
static int64_t start_before(int64_t present_ms, const struct sim_scenario *scenario) {
    int64_t excess_ms = planned_length(scenario) / WG_MS - SIM_LEAD_MS / 2;
    int64_t hours = excess_ms > 0 ? (excess_ms + SIM_HOUR_MS - 1) / SIM_HOUR_MS : 0;
    return later(present_ms - SIM_LEAD_MS - hours * SIM_HOUR_MS, SIM_EPOCH_MS);
}

void sim_resolve_date(struct sim_loader *loader) {
    struct sim_scenario *scenario = loader->scenario;
    struct sim_cluster_options *cluster = &scenario->cluster;
    bool is_today = cluster->date_ms == SIM_DATE_TODAY;
    for (uint32_t i = 0; i < scenario->exporter_count && cluster->date_ms == 0; i++) {
        is_today |= needs_today(&scenario->exporters[i]);
    }
    int64_t ms = cluster->date_ms;
    if (is_today && !read_today(&ms)) {
        sim_diagnostic_help(
            sim_load_error(loader, loader->root, SIM_WG_UNKNOWN_VALUE,
                           "invalid date `%.60s` in the variable " SIM_TODAY_VARIABLE,
                           sim_today_get()),
            "set it to " DATE_HELP);
    } else if (ms > 0) {
        cluster->present_ms = ms;
        cluster->epoch_offset_ms = start_before(ms, scenario) - SIM_EPOCH_MS;
    }
}
