/* Keeps the exporters, services and processes of a user's scenario by copying from its dump. */
#include "exporters/rdbms/options.h"
#include "sim/exporter_host/contract.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/sweep/swarm/parts.h"
#include "sim/world/spec/step_table.h"

#include <stdio.h>
#include <stdlib.h>

#define RECORDS_PER_INSTANCE 60 /* a guess */

static const char *const kept_keys[] = {"processes", "services", "exporters", "exportersFrom",
                                        "contract",  "leaks",    "close",     "maxBacklog",
                                        "origin",    "maxWork"};

/* The lines of a top-level key, without the last line break; empty if there is no such key. */
static text_view section_of(const char *dump, const char *key) {
    char start[32];
    snprintf(start, sizeof start, "\n%s:", key);
    const char *from = strstr(dump, start);
    if (from == NULL) {
        return TEXT_NONE;
    }
    const char *to = strchr(++from, '\n');
    while (to[1] == ' ') {
        to = strchr(to + 1, '\n');
    }
    return text_between(from, to);
}

static void quote_id(const char *id, char *out) {
    struct text quoted = {0};
    text_quoted(&quoted, text_of(id));
    snprintf(out, SWARM_ID_BYTES, "%s", text_terminate(&quoted));
    text_free(&quoted);
}

static bool has_process(const struct swarm_draw *d, const char *id) {
    for (uint32_t i = 0; i < d->process_count; i++) {
        if (strcmp(d->processes[i].id, id) == 0) {
            return true;
        }
    }
    return false;
}

/* Clients start the processes that they start in the given scenario. */
static void note_processes(struct swarm_draw *d) {
    const struct sim_scenario *given = d->given;
    for (uint32_t i = 0; i < given->workload_count || d->process_count == 0; i++) {
        uint32_t number = i < given->workload_count ? given->workloads[i].process : 0;
        const struct sim_process *own = number == 0 ? NULL : &given->processes[number - 1];
        struct swarm_process process = {.records = RECORDS_PER_INSTANCE,
                                        .has_messages = own != NULL && own->messages};
        quote_id(own == NULL ? "one-task" : own->id, process.id);
        if (!has_process(d, process.id)) {
            d->processes[d->process_count++] = process;
        }
    }
}

static void note_replicas(struct swarm_draw *d, uint32_t index) {
    const struct sim_exporter_options *exporter = &d->given->exporters[index];
    uint32_t service = exporter->service;
    wg_time lag = service == 0 ? 0 : d->given->services[service - 1].replication_lag;
    if (lag > 0) {
        struct rdbms_options options = rdbms_options_parse(exporter->args_json);
        d->replicated_exporters |= 1U << index;
        d->waiting_exporters |= rdbms_waits_for_replicas(&options, lag) ? 1U << index : 0;
    }
}

static void note_exporters(struct swarm_draw *d) {
    for (uint32_t i = 0; i < d->given->service_count; i++) {
        d->service_kinds |= 1U << d->given->services[i].kind;
        d->syncs_late |= d->given->services[i].sync_every > 0;
    }
    for (uint32_t i = 0; i < d->given->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &d->given->exporters[i];
        bool is_user_code = exporter->path != NULL || exporter->program_json != NULL;
        bool writes_files = exporter->type != NULL && strcmp(exporter->type, "ndjson") == 0;
        bool is_camunda = exporter->type != NULL && strcmp(exporter->type, "camunda") == 0;
        if (!is_camunda && exporter->service != 0 &&
            d->given->services[exporter->service - 1].kind == SIM_SERVICE_SEARCH) {
            d->record_indexers |= 1U << i;
        }
        note_replicas(d, i);
        quote_id(exporter->id, d->exporters[d->exporter_count++]);
        d->service_kinds |= exporter->url != NULL ? SIM_FAULT_FITS_URL : 0;
        d->has_user_code |= is_user_code;
        d->has_camunda_exporter |= is_camunda;
        d->has_proxy |= exporter->sink.has_proxy;
        d->cannot_purge |=
            writes_files || (is_user_code && d->given->contract_check != SIM_CHECK_PURGE);
    }
    d->cannot_purge |= sim_step_unpurgeable_exporter(d->given) != NULL;
    d->has_search_exporter = (d->service_kinds >> SIM_SERVICE_SEARCH & 1) != 0;
}

void swarm_keep_given(struct swarm_draw *d) {
    char *dump = sim_scenario_text(d->given, d->folder);
    for (size_t i = 0; i < sizeof kept_keys / sizeof kept_keys[0]; i++) {
        text_view section = section_of(dump, kept_keys[i]);
        text_put(&d->w.out, section);
        text_add(&d->w.out, section.len > 0 ? "\n" : "");
    }
    free(dump);
    note_processes(d);
    note_exporters(d);
}

/* The drawn cluster has other partitions, so entries for one partition are left out. */
void swarm_keep_tolerated(struct swarm_draw *d) {
    struct sim_scenario copy = *d->given;
    struct sim_tolerate_options *entries =
        sim_must_zeros((copy.tolerate_count + 1) * sizeof *entries);
    copy.tolerates = entries;
    copy.tolerate_count = 0;
    for (uint32_t i = 0; i < d->given->tolerate_count; i++) {
        if (d->given->tolerates[i].partition == 0) {
            entries[copy.tolerate_count++] = d->given->tolerates[i];
        }
    }
    char *dump = sim_scenario_text(&copy, NULL);
    text_view section = section_of(dump, "tolerate");
    if (section.len > 0) {
        text_put(&d->w.out, text_between(strchr(section.ptr, '\n'), section.ptr + section.len));
    }
    free(dump);
    free(entries);
}
