/* See run_size.h. The constants are fitted to the runs of `script/bench --large`. */
#include "sim/sweep/run_size.h"

#include "reports/phrase.h"
#include "sim/base/limit.h"
#include "sim/base/scratch_file.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/payloads.h"
#include "waggle/codec/process_model.h"

#include <math.h>
#include <string.h>
#include <sys/statvfs.h>

#define MIB (1024.0 * 1024.0)
#define HOUR_NS 3.6e12
#define CLIENT_ROUND_TRIP_NS 2e7

#define ONE_TASK_RECORDS 35.0
#define RECORDS_PER_ELEMENT 6.0

/* Each pair: for a record, and for a byte of an instance's variables. */
#define CPU_NS 3500.0
#define CPU_NS_PER_BYTE 2.5
#define SEARCH_CPU_NS 2300.0
#define SEARCH_CPU_NS_PER_BYTE 4.5
#define ENTITY_CPU_NS 4000.0 /* `camunda`, whose checker follows each entity */
#define ENTITY_CPU_NS_PER_BYTE 4.5
#define PROGRAM_CPU_NS 35000.0
#define PROGRAM_CPU_NS_PER_BYTE 10.0
#define SCRATCH_BYTES 30.0
#define SCRATCH_BYTES_PER_BYTE 0.01
#define SCRATCH_BYTES_PER_VARIED_BYTE 3.4
#define SEARCH_SCRATCH_BYTES 50.0 /* per record, for each exporter that writes documents */

#define IDLE_CPU_NS 600.0 /* for a replica and a virtual second */
#define ENDING_CPU_NS 200.0 /* for a record in the final checks */
#define ENTITY_ENDING_CPU_NS 1000.0
#define LOG_BYTES_PER_RECORD 700.0
#define LOG_BYTES_PER_BYTE 8.0
#define TRUSTED_RECORDS 2000.0 /* from here on, a run's own count outweighs the plan */

#define BASE_MEMORY (300 * MIB)
#define MEMORY_PER_PARTITION (50 * MIB)
#define MEMORY_PER_RECORD 1000.0 /* until data is moved to scratch storage */
#define MEMORY_PER_OPEN_INSTANCE 1600.0
#define MEMORY_PER_OPEN_BYTE 3.7 /* of its variables */

static double instances_of(const struct sim_workload_options *load, wg_time until) {
    double ns = until > load->from ? (double)(until - load->from) : 0;
    double ramp_ns = (double)load->ramp < ns ? (double)load->ramp : ns;
    double first = (double)load->rate_per_hour;
    double last = load->ramp > 0 ? first + ((double)load->rate_to_per_hour - first) * ramp_ns /
                                               (double)load->ramp
                                 : first;
    double count = ((first + last) / 2 * ramp_ns + last * (ns - ramp_ns)) / HOUR_NS;
    count += load->burst_size == 0 ? 0 : load->burst_size * ns / (double)load->burst_every;
    return count + load->clients * ns / ((double)load->think + CLIENT_ROUND_TRIP_NS);
}

static double records_per_instance(const struct sim_scenario *scenario, uint32_t process) {
    if (process == SIM_PROCESS_ONE_TASK) {
        return ONE_TASK_RECORDS;
    }
    const struct sim_process *own = &scenario->processes[process - 1];
    uint32_t elements = own->form != NULL ? wg_model_on(wg_bytes_of(own->form, own->form_len)).count
                                          : sim_process_elements(own);
    return RECORDS_PER_ELEMENT * elements;
}

static bool writes_documents(const struct sim_exporter_options *exporter) {
    return exporter->service != 0;
}

struct amount {
    double records, bytes;
};

/* What the workloads are to write up to that time. */
static struct amount load_until(const struct sim_scenario *scenario, wg_time until) {
    struct amount planned = {};
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        wg_time end = sim_workload_end(scenario, load);
        double instances = instances_of(load, until < end ? until : end);
        planned.records += instances * records_per_instance(scenario, load->process);
        planned.bytes += instances * load->variable_bytes;
    }
    return planned;
}

/* The full load after healing has at most an instance a second for each partition. */
static double trickle_records(const struct sim_scenario *scenario, wg_time until) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    struct amount load = load_until(scenario, WG_TIME_NEVER);
    double log_bytes = load.records * LOG_BYTES_PER_RECORD + load.bytes * LOG_BYTES_PER_BYTE;
    uint64_t largest = (uint64_t)fmin(log_bytes / cluster->partitions, 1e18);
    wg_time from = sim_load_end(scenario), length = sim_verify_duration(cluster);
    bool is_full =
        scenario->verify == SIM_VERIFY_FULL ||
        (scenario->verify == SIM_VERIFY_LIGHT && sim_verify_may_compact(cluster, largest));
    if (!is_full || from == 0 || until <= from) {
        return 0;
    }
    double per_ns =
        fmin(load.records / (double)from, cluster->partitions * ONE_TASK_RECORDS / WG_SECOND);
    return per_ns * (double)(until - from < length ? until - from : length);
}

static struct amount planned_until(const struct sim_scenario *scenario, wg_time until) {
    struct amount planned = load_until(scenario, until);
    planned.records += trickle_records(scenario, until);
    return planned;
}

static bool writes_entities(const struct sim_exporter_options *exporter) {
    return exporter->type != NULL && strcmp(exporter->type, "camunda") == 0;
}

static double cluster_cpu_ns(struct amount amount) {
    return amount.records * CPU_NS + amount.bytes * CPU_NS_PER_BYTE;
}

static double exporter_cpu_ns(const struct sim_exporter_options *exporter, struct amount amount) {
    if (exporter->program_json != NULL) {
        return amount.records * PROGRAM_CPU_NS + amount.bytes * PROGRAM_CPU_NS_PER_BYTE;
    }
    if (writes_entities(exporter)) {
        return amount.records * ENTITY_CPU_NS + amount.bytes * ENTITY_CPU_NS_PER_BYTE;
    }
    bool is_costly = writes_documents(exporter) || exporter->path != NULL;
    return is_costly ? amount.records * SEARCH_CPU_NS + amount.bytes * SEARCH_CPU_NS_PER_BYTE : 0;
}

static double idle_cpu_ns(const struct sim_scenario *scenario, wg_time length) {
    return IDLE_CPU_NS * scenario->cluster.partitions * scenario->cluster.replication_factor *
           (double)length / WG_SECOND;
}

static double cpu_ns_of(const struct sim_scenario *scenario, struct amount amount) {
    double ns = cluster_cpu_ns(amount) + amount.records * ENDING_CPU_NS;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        ns += exporter_cpu_ns(&scenario->exporters[i], amount);
        ns += writes_entities(&scenario->exporters[i]) ? amount.records * ENTITY_ENDING_CPU_NS : 0;
    }
    return ns;
}

/* So many records, with their part of the planned bytes. */
static struct amount part_of(struct amount planned, double records) {
    return (struct amount){records, planned.bytes * records / (planned.records + 1)};
}

static double exported_by(const struct sim_work_done *work, uint32_t exporter) {
    uint64_t count =
        work->exported[exporter < SIM_COUNTED_EXPORTERS ? exporter : SIM_COUNTED_EXPORTERS - 1];
    return (double)(count < work->committed ? count : work->committed);
}

double sim_run_share_done(const struct sim_scenario *scenario, const struct sim_work_done *work,
                          wg_time at, wg_time heals_at) {
    struct amount planned = planned_until(scenario, WG_TIME_NEVER);
    double due = planned_until(scenario, at).records, committed = (double)work->committed;
    /* Open instances write the rest of their records later, at the latest when the load ends. */
    double deferred = fmin(fmax(due - committed, 0), due * (double)work->open_percent / 100);
    double yield = (committed + deferred + TRUSTED_RECORDS) / (due + TRUSTED_RECORDS);
    double to_come = deferred + (planned.records - due) * yield;
    double done = cluster_cpu_ns(part_of(planned, committed)) + idle_cpu_ns(scenario, at);
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        done += exporter_cpu_ns(&scenario->exporters[i], part_of(planned, exported_by(work, i)));
    }
    double whole = cpu_ns_of(scenario, part_of(planned, committed + to_come)) +
                   idle_cpu_ns(scenario, at > heals_at ? at : heals_at);
    return whole > 0 ? done / whole : 0;
}

bool sim_run_has_backlog(const struct sim_scenario *scenario, const struct sim_work_done *work) {
    bool has_backlog = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        has_backlog |= exported_by(work, i) < 0.99 * (double)work->committed - TRUSTED_RECORDS;
    }
    return has_backlog;
}

static double scratch_bytes_of(const struct sim_scenario *scenario, double records, double bytes) {
    double per_byte =
        sim_has_varied_payloads(scenario) ? SCRATCH_BYTES_PER_VARIED_BYTE : SCRATCH_BYTES_PER_BYTE;
    double scratch = records * SCRATCH_BYTES + bytes * per_byte;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        scratch += writes_documents(&scenario->exporters[i]) ? records * SEARCH_SCRATCH_BYTES : 0;
    }
    return scratch;
}

struct sim_run_size sim_run_size_of(const struct sim_scenario *scenario) {
    struct amount planned = planned_until(scenario, WG_TIME_NEVER);
    struct sim_run_size size = {.records = planned.records};
    double bytes = planned.bytes;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        double instances = instances_of(load, sim_workload_end(scenario, load));
        if (load->process != SIM_PROCESS_ONE_TASK) {
            size.open_bytes += instances * (MEMORY_PER_OPEN_INSTANCE +
                                            MEMORY_PER_OPEN_BYTE * load->variable_bytes);
        }
    }
    double unspilled = size.records * MEMORY_PER_RECORD + 8 * bytes;
    double spilled = BASE_MEMORY + scenario->cluster.partitions * MEMORY_PER_PARTITION;
    size.cpu_seconds = cpu_ns_of(scenario, planned) / 1e9;
    size.memory_bytes = unspilled < spilled ? unspilled : spilled;
    size.scratch_bytes = scratch_bytes_of(scenario, size.records, bytes);
    return size;
}

bool sim_run_may_be_long(const struct sim_scenario *scenario) {
    struct sim_run_size size = sim_run_size_of(scenario);
    return size.records >= SIM_LONG_RUN_RECORDS / 2.0 || size.cpu_seconds >= 10;
}

/* Two significant digits: the estimate is no better. */
static uint64_t rounded(double value) {
    uint64_t unit = 1;
    value = value < 1e18 ? value : 1e18;
    while (value >= 100.0 * (double)unit) {
        unit *= 10;
    }
    return (uint64_t)(value / (double)unit + 0.5) * unit;
}

static struct wg_phrase rounded_size(double bytes) {
    return wg_size(rounded(bytes / MIB < 1e12 ? bytes / MIB : 1e12) << 20);
}

static void print_warnings(const struct sim_run_size *size, FILE *out) {
    struct statvfs disk;
    const char *directory = sim_scratch_directory();
    if (size->memory_bytes + size->open_bytes > (double)sim_memory_limit()) {
        fprintf(out, "  warning: a run is limited to %s of memory; " SIM_MEMORY_VARIABLE
                     " raises the limit\n", wg_size(sim_memory_limit()).text);
    }
    if (statvfs(directory, &disk) == 0 &&
        size->scratch_bytes > (double)disk.f_bavail * (double)disk.f_frsize) {
        fprintf(out, "  warning: %s has only %s free; WAGGLE_SCRATCH selects another folder\n",
                directory, wg_size((uint64_t)disk.f_bavail * disk.f_frsize).text);
    }
}

void sim_run_size_print(const struct sim_scenario *scenario, FILE *out) {
    if (!sim_run_may_be_long(scenario)) {
        return;
    }
    struct sim_run_size size = sim_run_size_of(scenario);
    double cpu_ns = size.cpu_seconds * 1e9;
    fprintf(out,
            "%s: each run writes about %s records; estimated: %s of CPU time, %s of memory "
            "and %s of scratch space\n",
            scenario->name, wg_count(rounded(size.records)).text,
            wg_span((int64_t)rounded(cpu_ns)).text, rounded_size(size.memory_bytes).text,
            rounded_size(size.scratch_bytes).text);
    if (size.open_bytes > 0) {
        fprintf(out, "  and up to %s more memory if its process instances stay open\n",
                rounded_size(size.open_bytes).text);
    }
    print_warnings(&size, out);
}
