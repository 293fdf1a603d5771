/* See needs.h. */
#include "sim/kit/findings/needs.h"

#include "reports/phrase.h"
#include "reports/text.h"
#include "sim/base/text.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/world/spec/stand_in.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/trigger_table.h"

#include <stdlib.h>

enum { RECORDS_SHOWN = 3, RECORD_WIDTH = 160, PROCESSES_SHOWN = 2 };

static void put(struct text *out, struct wg_phrase item) {
    const char *known = strstr(text_terminate(out), item.text);
    if (known == NULL || strchr(";", known[strlen(item.text)]) == NULL) {
        text_format(out, "%s%s", out->len > 0 ? "; " : "", item.text);
    }
}

static void add_time(struct wg_phrase *item, const char *word, wg_time ns) {
    char time[32];
    wg_format_time(ns, time, sizeof time);
    wg_phrase_add(item, " %s %s", word, time);
}

static struct wg_phrase describe_fault(const struct sim_fault_options *fault, bool is_first,
                                       bool with_details) {
    struct wg_phrase item = wg_phrase("%s", sim_fault_row(fault->kind)->name);
    if (with_details && fault->trigger == SIM_AFTER_EVENT) {
        wg_phrase_add(&item, " at %s number %u",
                      fault->event == SIM_TRIGGER_RECORD ? fault->record.name
                                                         : sim_trigger_row(fault->event)->name,
                      fault->nth);
        bool follows_another = !is_first && fault->counts_from == SIM_FROM_RECOVERY;
        wg_phrase_add(&item, "%s", follows_another ? " since the recovery" : "");
    } else if (with_details && fault->trigger == SIM_AT) {
        add_time(&item, "at", fault->at);
    }
    if (with_details && fault->duration > 0) {
        add_time(&item, "for", fault->duration);
    }
    return item;
}

/* Any one of many records would be taken for the cause. */
static void put_records(const struct sim_scenario *scenario, bool with_details, struct text *out) {
    uint32_t count = scenario->stand_in_count;
    if (count > RECORDS_SHOWN && with_details) {
        put(out, wg_phrase("%u generated records", count));
        return;
    }
    for (uint32_t i = 0; i < (count <= RECORDS_SHOWN ? count : 1); i++) {
        const char *json = scenario->stand_ins[i].json;
        put(out, wg_phrase("the record %.*s%s", RECORD_WIDTH, json,
                           strlen(json) > RECORD_WIDTH ? "..." : ""));
    }
}

static void put_rewrites(const struct sim_rewrites *all, struct text *out) {
    for (uint32_t i = 0; all != NULL && i < all->count; i++) {
        char *change = sim_rewrite_describe(&all->items[i]);
        put(out, wg_phrase("%s", change));
        free(change);
    }
}

/* The script of a process, such as a built-in history, is an input like a generated record. */
static void put_scripted_processes(const struct sim_scenario *scenario, struct text *out) {
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        uint32_t number = scenario->workloads[i].process;
        if (scenario->workload_count <= PROCESSES_SHOWN && number != SIM_PROCESS_ONE_TASK &&
            scenario->processes[number - 1].command_count > 0) {
            put(out, wg_phrase("the process `%s`", scenario->processes[number - 1].id));
        }
    }
}

static void put_quiet_periods(const struct sim_scenario *scenario, struct text *out) {
    if (scenario->workload_count > 0 && scenario->workloads->quiet_for != 0) {
        struct wg_phrase item = wg_phrase("quiet periods");
        add_time(&item, "of", scenario->workloads->quiet_for);
        put(out, item);
    }
}

/* The widest one. */
static void put_gap(const struct sim_cluster_options *cluster, bool with_details,
                    struct text *out) {
    const wg_position *skipped = cluster->skip_records;
    uint32_t widest = 0, last = 0;
    for (uint32_t i = 0, width = 0; i < cluster->skip_record_count; i++) {
        width = i > 0 && skipped[i] == skipped[i - 1] + 1 ? width + 1 : 1;
        last = width > widest ? i : last;
        widest = width > widest ? width : widest;
    }
    if (widest > 0) {
        put(out, with_details ? wg_phrase("a gap of %s before position %s",
                                          wg_counted(widest, "position").text,
                                          wg_number(skipped[last] + 1).text)
                              : wg_phrase("skipped records"));
    }
}

static void put_count(uint32_t count, const char *things, bool with_details, struct text *out) {
    if (count > 1) {
        put(out, with_details ? wg_phrase("%u %s", count, things) : wg_phrase("%s", things));
    }
}

char *kit_needs_of(const struct sim_scenario *scenario, bool with_details) {
    struct text out = {0};
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        put(&out, describe_fault(&scenario->faults[i], i == 0, with_details));
    }
    if (scenario->nemesis.on || scenario->fault_count == 0) {
        put(&out, wg_phrase("%s", scenario->nemesis.on ? "random faults" : KIT_NEEDS_NO_FAULT));
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        struct wg_phrase item = wg_phrase("%s", sim_step_name(scenario->steps[i].action));
        if (with_details) {
            add_time(&item, "at", scenario->steps[i].at);
        }
        put(&out, item);
    }
    if (with_details) {
        put_scripted_processes(scenario, &out);
        put_quiet_periods(scenario, &out);
    }
    put_records(scenario, with_details, &out);
    put_rewrites(scenario->rewrites, &out);
    if (scenario->contract_check != 0) {
        put(&out, with_details ? wg_phrase("the case's `contract` check")
                               : wg_phrase("contract %u", scenario->contract_check));
    }
    put_gap(&scenario->cluster, with_details, &out);
    put_count(scenario->cluster.partitions, "partitions", with_details, &out);
    put_count(scenario->cluster.brokers, "brokers", with_details, &out);
    put_count(scenario->exporter_count, "exporters", with_details, &out);
    return text_terminate(&out);
}
