/* `workload:` what clients ask for, and how job workers behave. */
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/scenario_load.h"

#include <string.h>

#define MIB (1024 * UINT64_C(1024))
#define NS(time) ((uint64_t)(time))
#define HOUR (60 * WG_MINUTE)
#define DAY (24 * HOUR)
#define WORKLOADS_MAX 16
#define RATE_MOST UINT64_C(36000000) /* per hour */

static void read_process_id(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_field *field, void *target) {
    const struct sim_scenario *scenario = loader->scenario;
    const char *names[SIM_PROCESSES_MAX + 1] = {"one-task"};
    uint32_t count = 1;
    const char *text = sim_scalar_text(loader, node);
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        names[count] = scenario->processes[i].id;
        count += names[count] != NULL;
    }
    for (uint32_t i = 0; text != NULL && i < count; i++) {
        if (strcmp(text, names[i]) == 0) {
            struct sim_workload_options *workload = target;
            *(strcmp(field->key, "process") == 0 ? &workload->process : &workload->migrate_to) = i;
            return;
        }
    }
    /* A process that could not be read may be the one that is meant; it has an error already. */
    if (text != NULL && count == scenario->process_count + 1) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_UNKNOWN_VALUE, "unknown value `%.60s`", text);
        sim_help_nearest(entry, text, names, count);
    }
}

#define WORKLOAD(member) offsetof(struct sim_workload_options, member)
#define WORKERS(member) offsetof(struct sim_workload_options, workers.member)

/* --- how often -------------------------------------------------------------------------------- */

static const struct sim_field ramp_rows[] = {
    {"from", sim_read_rate, WORKLOAD(rate_per_hour), 1, RATE_MOST, true, NULL,
     "The initial rate.", NULL, NULL, 0},
    {"to", sim_read_rate, WORKLOAD(rate_to_per_hour), 1, RATE_MOST, true, NULL,
     "The final rate, which then stays constant.", NULL, NULL, 0},
    {"over", sim_read_duration, WORKLOAD(ramp), NS(WG_SECOND), NS(30 * DAY), true, NULL,
     "Time over which the rate changes linearly.", NULL, NULL, 0},
};
static SIM_TABLE(ramp_keys, ramp_rows);

/* A rate, or one that changes. */
static void read_rate(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    if (node->kind == SIM_YAML_SCALAR) {
        sim_read_rate(loader, node, field, target);
    } else {
        sim_read_mapping(loader, node, field, target);
    }
}

static const struct sim_field quiet_rows[] = {
    {"for", sim_read_duration, WORKLOAD(quiet_for), NS(WG_MS), NS(30 * DAY), true, NULL,
     "Length of each quiet period.", NULL, NULL, 0},
    {"every", sim_read_duration, WORKLOAD(quiet_every), NS(WG_MS), NS(30 * DAY), true, NULL,
     "Length of a cycle, counted from `from`. Each cycle ends with its quiet period.", NULL, NULL,
     0},
};
static SIM_TABLE(quiet_keys, quiet_rows);

static const struct sim_field burst_rows[] = {
    {"size", sim_read_count, WORKLOAD(burst_size), 1, 2000, true, NULL,
     "Number of instances created in each burst.", NULL, NULL, 0},
    {"every", sim_read_duration, WORKLOAD(burst_every), NS(10 * WG_MS), NS(30 * DAY), true, NULL,
     "Time between bursts, and between `from` and the first burst.", NULL, NULL, 0},
    {"quiet", sim_read_mapping, 0, 0, 0, false, NULL,
     "Periods without bursts. While every workload is quiet, workers do not poll.", NULL,
     &quiet_keys, 0},
};
static SIM_TABLE(burst_keys, burst_rows);

static const struct sim_field worker_rows[] = {
    {"count", sim_read_count, WORKERS(count), 1, 64, false, NULL,
     "Workers per partition; the highest value of all workloads applies.", "1", NULL, 0},
    {"jobsPerRequest", sim_read_count, WORKERS(jobs_per_request), 1, 256, false, NULL,
     "Maximum number of jobs that a worker activates per request.", "32", NULL, 0},
    {"timeout", sim_read_duration, WORKERS(timeout), NS(100 * WG_MS), NS(10 * WG_MINUTE), false,
     NULL, "Job timeout, after which another worker may activate the job.", "30s", NULL, 0},
    {"failures", sim_read_percent, WORKLOAD(fail_per_million), 0, 1000000, false, NULL,
     "Percentage of jobs that fail; the same as the workload's `failures`.", "0%", NULL, 0},
    {"slow", sim_read_percent, WORKERS(slow_per_million), 0, 1000000, false, NULL,
     "Percentage of jobs that a worker responds to late.", "0%", NULL, 0},
    {"slowBy", sim_read_duration, WORKERS(slow_by), NS(WG_MS), NS(10 * WG_MINUTE), false, NULL,
     "Delay of those late responses.", "35s", NULL, 0},
    {"crash", sim_read_percent, WORKERS(crash_per_million), 0, 1000000, false, NULL,
     "Percentage of jobs during which a worker crashes and abandons all its unfinished jobs.", "0%",
     NULL, 0},
    {"restartAfter", sim_read_duration, WORKERS(restart_after), NS(WG_MS), NS(10 * WG_MINUTE), false,
     NULL, "Time until a crashed worker polls again.", "5s", NULL, 0},
    {"until", sim_read_duration, WORKERS(until), NS(WG_MS), NS(30 * DAY), false, NULL,
     "Time at which the workers stop polling, counted from the end of warm-up. Later jobs stay "
     "open, and the log falls silent. Only for a single workload of `one-task`.",
     "never", NULL, 0},
};
static SIM_TABLE(worker_keys, worker_rows);

/* --- messages and versions -------------------------------------------------------------------- */

#define MESSAGES(member) offsetof(struct sim_workload_options, messages.member)

static const struct sim_field message_rows[] = {
    {"ttl", sim_read_duration, MESSAGES(ttl), 0, NS(DAY), false, NULL,
     "Time to live of a message that no instance is waiting for.", "30s", NULL, 0},
    {"early", sim_read_percent, MESSAGES(early_per_million), 0, 1000000, false, NULL,
     "Percentage of messages that are published as soon as the instance is requested.", "20%", NULL,
     0},
    {"repeats", sim_read_percent, MESSAGES(repeat_per_million), 0, 1000000, false, NULL,
     "Percentage of messages that are published twice with the same id.", "10%", NULL, 0},
    {"shared", sim_read_percent, MESSAGES(share_per_million), 0, 1000000, false, NULL,
     "Percentage of instances that reuse the previous instance's correlation key.", "5%", NULL, 0},
};
static SIM_TABLE(message_keys, message_rows);

static const struct sim_field workload_rows[] = {
    {"process", read_process_id, 0, 0, 0, true, NULL,
     "The process to run: `one-task`, or one of `processes`.", NULL, NULL, SIM_SHAPE_PROCESS},
    {"rate", read_rate, WORKLOAD(rate_per_hour), 1, RATE_MOST, false, NULL,
     "Rate at which instances are created, regardless of responses (open loop).", NULL, &ramp_keys,
     SIM_SHAPE_RATE},
    {"burst", sim_read_mapping, 0, 0, 0, false, NULL, "Create instances in periodic bursts.", NULL,
     &burst_keys, 0},
    {"clients", sim_read_count, WORKLOAD(clients), 1, 1000, false, NULL,
     "Number of clients that each create an instance, wait for the response, pause, and repeat "
     "(closed loop).",
     NULL, NULL, 0},
    {"think", sim_read_duration, WORKLOAD(think), 0, NS(HOUR), false, NULL,
     "Pause between a response and the client's next request; the first pause is random, up to "
     "this value.",
     "0s", NULL, 0},
    {"timeout", sim_read_duration, WORKLOAD(timeout), NS(10 * WG_MS), NS(10 * WG_MINUTE), false,
     NULL, "Timeout of a request that creates an instance.", "10s", NULL, 0},
    {"retries", sim_read_count, WORKLOAD(retries), 0, 20, false, NULL,
     "How often such a request is retried after an error or a timeout; a retry may create a second "
     "instance.",
     "0", NULL, 0},
    {"from", sim_read_duration, WORKLOAD(from), 0, NS(30 * DAY), false, NULL,
     "Start time, counted from the end of warm-up.", "0s", NULL, 0},
    {"until", sim_read_duration, WORKLOAD(until), 1, NS(30 * DAY), false, NULL,
     "End time, counted from the end of warm-up. Without it, the load lasts until the last fault "
     "or step has ended and the cluster has recovered (docs/reference/workload.md).",
     NULL, NULL, 0},
    {"failures", sim_read_percent, WORKLOAD(fail_per_million), 0, 1000000, false, NULL,
     "Percentage of jobs that fail without retries; an incident is raised and resolved.", "0%",
     NULL, 0},
    {"retryBackoff", sim_read_duration, WORKLOAD(retry_backoff), NS(WG_MS), NS(30 * WG_SECOND),
     false, NULL,
     "Failed jobs keep a retry and become available again after this time, without an incident.",
     NULL, NULL, 0},
    {"cancels", sim_read_percent, WORKLOAD(cancel_per_million), 0, 1000000, false, NULL,
     "Percentage of instances that a client cancels some time later.", "0%", NULL, 0},
    {"migrations", sim_read_percent, WORKLOAD(migration_per_million), 0, 1000000, false, NULL,
     "Percentage of instances that a client migrates while they wait. Requires a BPMN process.",
     "0%", NULL, 0},
    {"migrateTo", read_process_id, 0, 0, 0, false, NULL,
     "The BPMN process to whose newest version instances are migrated.",
     "a copy of the process with other IDs", NULL, SIM_SHAPE_PROCESS},
    {"modifications", sim_read_percent, WORKLOAD(modification_per_million), 0, 1000000, false, NULL,
     "Percentage of instances in which a client repeats, skips, adds or terminates an element that "
     "waits. Requires a BPMN process.",
     "0%", NULL, 0},
    {"mistakes", sim_read_percent, WORKLOAD(mistake_per_million), 0, 1000000, false, NULL,
     "Percentage of new instances for which a client also sends an invalid command: one for an "
     "entity that has ended, belongs to someone else or is in another partition, or one that only "
     "brokers may write.",
     "0%", NULL, 0},
    {"errors", sim_read_percent, WORKLOAD(error_per_million), 0, 1000000, false, NULL,
     "Percentage of jobs for which a worker throws a BPMN error, which may or may not be caught.",
     "0%", NULL, 0},
    {"poison", sim_read_percent, WORKLOAD(poison_per_million), 0, 1000000, false, NULL,
     "Percentage of instances that are banned: processing fails unexpectedly when one of their "
     "timers is due.",
     "0%", NULL, 0},
    {"variables", sim_read_size32, WORKLOAD(variable_bytes), 0, 2 * MIB, false, NULL,
     "Size of an initial variable; 0B means none. From 1KiB on, its letters are random if the "
     "scenario has an exporter of your own.",
     "0B", NULL, 0},
    {"lifetime", sim_read_duration, WORKLOAD(lifetime), NS(WG_SECOND), NS(SIM_LONGEST_LIFETIME),
     false, NULL,
     "How long a real instance stays open on average. It sizes the state for `waggle capacity` and "
     "for limits on disks, and does not change the run (docs/reference/capacity.md).",
     "as in the run", NULL, 0},
    {"workers", sim_read_mapping, 0, 0, 0, false, NULL,
     "Job worker settings; if several workloads are active, those of the first apply.", NULL,
     &worker_keys, 0},
    {"messages", sim_read_mapping, 0, 0, 0, false, NULL,
     "How clients publish messages for instances that wait for them.", NULL, &message_keys, 0},
    {"redeploy", sim_read_duration, WORKLOAD(redeploy), NS(WG_SECOND), NS(DAY), false, NULL,
     "Interval at which a new version of the process is deployed.", NULL, NULL, 0},
    {"deleteAfter", sim_read_duration, WORKLOAD(delete_after), NS(WG_MS), NS(DAY), false, NULL,
     "With `redeploy`: delete each new version this long after its deployment.", NULL, NULL, 0},
    {"trickle", sim_read_duration, WORKLOAD(trickle), NS(WG_SECOND), NS(4 * WG_SECOND), false, NULL,
     "After all faults are healed: the interval between new instances in each partition; the "
     "longest value of all workloads applies.",
     "as in the preceding load, 1s to 2s", NULL, 0},
};
SIM_TABLE(sim_workload_keys, workload_rows);

static void check_workload(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_workload_options *workload) {
    const struct sim_yaml_node *workers = sim_find_key(node, "workers");
    if (workload->until != 0 && workload->from >= workload->until) {
        sim_load_error(loader, node, SIM_WG_RANGE, "`from` must be before `until`");
    }
    bool by_timer = workload->process != SIM_PROCESS_ONE_TASK &&
                    !sim_process_needs_clients(&loader->scenario->processes[workload->process - 1]);
    if (!by_timer && sim_find_key(node, "rate") == NULL && sim_find_key(node, "burst") == NULL &&
        sim_find_key(node, "clients") == NULL) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_MISSING,
                           "one of the keys `rate`, `burst` and `clients` is required");
        sim_diagnostic_help(entry, "`rate: 20/s` creates 20 instances per second");
    }
    if (workload->quiet_every != 0 && workload->quiet_for >= workload->quiet_every) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`quiet.for` must be shorter than `quiet.every`");
    }
    if (sim_find_key(node, "think") != NULL && sim_find_key(node, "clients") == NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`think` requires `clients`");
    }
    if (sim_find_key(node, "failures") != NULL && workers != NULL &&
        workers->kind == SIM_YAML_MAPPING && sim_find_key(workers, "failures") != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`failures` is set twice");
    }
}

static void read_one_workload(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_field *field, void *target) {
    (void)field;
    struct sim_workload_options *workload = target;
    workload->workers = (struct sim_worker_options)SIM_WORKERS_STANDARD;
    workload->messages = (struct sim_message_options)SIM_MESSAGES_STANDARD;
    if (sim_load_fields(loader, node, workload_rows, SIM_COUNT_OF(workload_rows), workload)) {
        check_workload(loader, node, workload);
        sim_load_instance_changes(loader, node, workload);
    }
}

void sim_read_workload(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->workloads = sim_load_list(loader, node, sizeof *scenario->workloads, WORKLOADS_MAX,
                                        read_one_workload, &scenario->workload_count);
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *workload = &scenario->workloads[i];
        if (workload->workers.until != 0 &&
            (scenario->workload_count > 1 || workload->process != SIM_PROCESS_ONE_TASK)) {
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "`workers.until` requires a single workload of `one-task`");
            return;
        }
    }
}
