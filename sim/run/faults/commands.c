/* Faults of single commands: processing fails unexpectedly, or clients send keys that name nothing.
 */
#include "sim/run/cluster/cluster.h"

#include "sim/run/faults/active.h"

/* The most likely one counts. */
static void add_failures(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    uint32_t chance = (uint32_t)fault->action.params[0];
    sum->command_failures = chance > sum->command_failures ? chance : sum->command_failures;
}

static uint64_t felt_failures(const struct sim_cluster *c) { return c->felt.failed_commands; }

/* `kept` counts the commands, which go to the broker's partitions in turn. */
static void send_unknown_key(struct sim_cluster *c, struct sim_active_fault *fault) {
    const struct sim_broker *broker = c->brokers[fault->action.node];
    if (broker->partition_count == 0) {
        return;
    }
    wg_partition_id partition = broker->partitions[fault->kept++ % broker->partition_count].id;
    sim_fault_tick_at(c, fault, c->now + (wg_time)fault->action.params[0]);
    if (sim_workload_send_unknown_key(c->workload, partition, c->now)) {
        sim_fault_felt(c, fault);
    }
}

const struct sim_fault_row sim_faults_of_commands[] = {
    {.kind = SIM_FAULT_PROCESSING_ERROR,
     .name = "processing.error",
     .effect = "Commands that the broker processes fail unexpectedly after part of their effects. "
               "They are rolled back and rejected, and may ban their process instance.",
     .healing = "New commands are processed normally; banned instances stay banned.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(5, 50)},
     .by_name = true,
     .add = add_failures,
     .felt = felt_failures},
    {.kind = SIM_FAULT_CLIENT_UNKNOWN_KEYS,
     .name = "client.unknownKeys",
     .effect =
         "Clients send the broker's partitions commands with keys that never existed, or that "
         "belong to another kind of entity.",
     .healing = "Clients stop sending such commands.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_DURATION("interval", WG_MS, WG_MINUTE, 200 * WG_MS, 20 * WG_MS,
                                   2 * WG_SECOND)},
     .by_name = true,
     .begin = send_unknown_key,
     .tick = send_unknown_key},
    {.name = NULL}};
