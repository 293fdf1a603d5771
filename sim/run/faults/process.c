/* Faults of a broker's process: it dies, stops, stands still, is slow or is started twice. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/second_process.h"
#include "sim/run/faults/active.h"

#define LATE_STREAM ((uint64_t)4 << 40)

/* --- dying ------------------------------------------------------------------------------------ */

static void kill(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_broker_kill(c->brokers[fault->action.node], SIM_END_KILL);
}

static void stop(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_broker_stop(c->brokers[fault->action.node]);
}

static void cut_power(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_broker_kill(c->brokers[fault->action.node], SIM_END_POWER_LOSS);
}

static uint64_t felt_kill(const struct sim_cluster *c) { return c->ended[SIM_END_KILL]; }
static uint64_t felt_stop(const struct sim_cluster *c) { return c->ended[SIM_END_STOP]; }

static uint64_t felt_power_loss(const struct sim_cluster *c) {
    return c->ended[SIM_END_POWER_LOSS];
}

/* --- standing still --------------------------------------------------------------------------- */

/* It goes for the process that ran when it began, not for the next one of the node. */
static void add_pause(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->stands_still |=
        sum->process->node != NULL && sum->process->incarnation == fault->incarnation;
}

static uint64_t felt_pause(const struct sim_cluster *c) { return c->felt.waited; }

/* In the order of enum wg_actor. */
static const char *const threads[] = {"raft", "processor", "exporter", "snapshot", "partition"};

static void announce_stall(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_cluster_trigger(c, SIM_TRIGGER_THREAD_STALLED, -1, fault->action.node, 0);
}

static void add_stall(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    if (sum->process->node != NULL && sum->process->incarnation == fault->incarnation) {
        sum->stalled |= (uint8_t)(1u << fault->action.params[0]);
    }
}

static uint64_t felt_stall(const struct sim_cluster *c) { return c->felt.stalled; }

/* --- slowness --------------------------------------------------------------------------------- */

/* The slowest counts. */
static void add_slowness(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    uint32_t factor = (uint32_t)fault->action.params[0];
    sum->slow_factor = factor > sum->slow_factor ? factor : sum->slow_factor;
    sum->slow_until = fault->action.end > sum->slow_until ? fault->action.end : sum->slow_until;
}

static uint64_t felt_slowness(const struct sim_cluster *c) { return c->felt.slow_jobs; }

/* --- late notes: the latest count ---------------------------------------------------------------
 */

static void hold_notes_up(struct sim_cluster *c, struct sim_active_fault *fault) {
    wg_node_id node = fault->action.node;
    sim_stream_init(&c->brokers[node]->late_stream, c->choices, SIM_CONCERN_SCHEDULE,
                    LATE_STREAM | node);
}

static void add_lateness(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    wg_time delay = (wg_time)fault->action.params[0];
    sum->notes_late = delay > sum->notes_late ? delay : sum->notes_late;
}

static uint64_t felt_lateness(const struct sim_cluster *c) { return c->felt.late_notes; }

/* --- two processes (second_process.c) --------------------------------------------------------- */

/* Whether the old process gets the answers to what it sends. */
static const char *const old_hears[] = {"nothing", "answers"};

static void start_second(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_duplicate_try(c, fault->action.number, fault->action.node, fault->incarnation,
                      fault->action.params[0] != 0);
}

void sim_fault_second_process_is_due(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_active_fault *fault = sim_active_find(c, item->target);
    if (fault != NULL) {
        start_second(c, fault);
    }
}

static void end_second_process(struct sim_cluster *c, const struct sim_active_fault *fault) {
    sim_duplicate_ends(c, fault->action.node, fault->incarnation);
}

static uint64_t felt_second(const struct sim_cluster *c) { return c->felt.doubles; }

const struct sim_fault_row sim_faults_of_process[] = {
    {.kind = SIM_FAULT_BROKER_KILL,
     .name = "broker.kill",
     .effect = "The broker's process is killed; its unsynced writes survive in the page cache.",
     .healing = "The broker restarts on the same disk.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = kill,
     .felt = felt_kill},
    {.kind = SIM_FAULT_BROKER_STOP,
     .name = "broker.stop",
     .effect = "The broker closes its partitions and shuts down gracefully.",
     .healing = "The broker restarts on the same disk.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = stop,
     .felt = felt_stop},
    {.kind = SIM_FAULT_BROKER_POWER_LOSS,
     .name = "broker.powerLoss",
     .effect =
         "The broker's machine loses power; writes that were not synced may be lost, torn or kept.",
     .healing =
         "The machine powers on and the broker starts with the data that survived on its disk.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = cut_power,
     .felt = felt_power_loss},
    {.kind = SIM_FAULT_CLUSTER_POWER_LOSS,
     .name = "cluster.powerLoss",
     .effect =
         "All machines lose power at the same moment; writes that were not synced may be lost.",
     .healing =
         "All machines power on and the brokers start with the data that survived on their disks.",
     .targets = SIM_TARGETS_ALL,
     .takes_down = true,
     .begin = cut_power,
     .felt = felt_power_loss},
    {.kind = SIM_FAULT_BROKER_PAUSE,
     .name = "broker.pause",
     .effect =
         "The broker's process is frozen; its connections stay open and buffer incoming messages.",
     .healing = "The process resumes, handles the buffered messages and fires overdue timers.",
     .targets = SIM_TARGETS_BROKER,
     .holds_up = true,
     .add = add_pause,
     .felt = felt_pause},
    {.kind = SIM_FAULT_BROKER_SLOW,
     .name = "broker.slow",
     .effect = "All of the broker's work, including exporter calls, is slowed down by a factor.",
     .healing = "The broker runs at normal speed again.",
     .targets = SIM_TARGETS_BROKER,
     .params = {{"factor", SIM_UNIT_COUNT, 2, 1000, 10, NULL, false, 2, 200}},
     .holds_up = true,
     .uses_end = true,
     .add = add_slowness,
     .felt = felt_slowness},
    {.kind = SIM_FAULT_BROKER_DUPLICATE,
     .name = "broker.duplicate",
     .effect = "A second broker process is started repeatedly while the old one still runs on the "
               "same data directory.",
     .healing = "The old process exits, and a new one that was locked out now starts.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("oldHears", old_hears)},
     .begin = start_second,
     .end = end_second_process,
     .felt = felt_second},
    {.kind = SIM_FAULT_BROKER_LATE_NOTES,
     .name = "broker.lateNotes",
     .effect = "Messages between the broker's threads are delayed, as under CPU starvation; "
               "network messages and timers may overtake them.",
     .healing = "Threads communicate without delay again.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_DURATION("delay", WG_US, SIM_LATEST_NOTE, 5 * WG_MS, 10 * WG_US,
                                   200 * WG_MS)},
     .by_name = true,
     .holds_up = true,
     .delays_notes = true,
     .begin = hold_notes_up,
     .add = add_lateness,
     .felt = felt_lateness},
    {.kind = SIM_FAULT_BROKER_THREAD_STALL,
     .name = "broker.threadStall",
     .effect = "One thread of the broker stalls for all its partitions, while the others continue.",
     .healing = "The thread resumes and handles the messages and timers that have waited.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("thread", threads)},
     .by_name = true,
     .holds_up = true,
     .begin = announce_stall,
     .add = add_stall,
     .felt = felt_stall},
    {.name = NULL}};
