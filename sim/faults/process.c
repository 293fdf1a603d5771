/* Faults of a broker's process: it dies, stops, stands still, is slow or is started twice. */
#include "sim/cluster/cluster.h"
#include "sim/cluster/second_process.h"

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
    struct sim_disk_counters disks = sim_disks_counted(c);
    return disks.lost_writes + disks.torn_writes;
}

/* --- standing still --------------------------------------------------------------------------- */

static void process_fact(struct sim_broker *broker, enum sim_fact_kind kind) {
    struct sim_fact fact = {.kind = (uint32_t)kind,
                            .node = broker->id,
                            .at = broker->cluster->now,
                            .a = broker->incarnation};
    sim_cluster_fact(broker->cluster, &fact);
}

static void pause(struct sim_broker *broker) {
    broker->paused = true;
    broker->paused_at = broker->cluster->now;
    sim_hold_begins(broker->cluster);
    process_fact(broker, SIM_FACT_BROKER_PAUSED);
}

void sim_broker_resume(struct sim_broker *broker) {
    if (!broker->paused) {
        return;
    }
    broker->paused = false;
    if (broker->node != NULL) {
        process_fact(broker, SIM_FACT_BROKER_RESUMED);
    }
    sim_hold_release(broker->cluster);
    if (broker->node != NULL) {
        sim_broker_wake(broker);
    }
}

void sim_broker_stand_still(struct sim_broker *broker, bool still) {
    if (still && !broker->paused) {
        pause(broker);
    } else if (!still) {
        sim_broker_resume(broker);
    }
}

/* It goes for the process that ran when it began, not for the next one of the node. */
static void add_pause(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->stands_still |=
        sum->process->node != NULL && sum->process->incarnation == fault->incarnation;
}

static uint64_t felt_pause(const struct sim_cluster *c) { return c->felt.waited; }

/* --- slowness --------------------------------------------------------------------------------- */

void sim_broker_alter_job(struct sim_broker *broker) {
    struct sim_felt *felt = &broker->cluster->felt;
    broker->env.now = sim_broker_now(broker);
    broker->env.wall_ms = sim_broker_wall_ms(broker);
    felt->jumped_jobs += broker->clock.jumped != 0;
    felt->drifted_jobs += broker->clock.ppm != 0;
    felt->slow_jobs += broker->slow_factor != 1;
}

/* A job that is still at work when the slowness ends does the rest at the usual pace: its time may
 * hold waits for a slow disk, and a multiple of those would last for minutes. */
__attribute__((noinline))
wg_time sim_broker_alter_cost(struct sim_broker *broker, wg_time cost) {
    wg_time left = broker->slow_until - broker->cluster->now;
    wg_time done = left / broker->slow_factor;
    return cost <= done ? cost * broker->slow_factor : left + cost - done;
}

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
    sim_duplicate_try(c, fault->action.number);
}

static uint64_t felt_second(const struct sim_cluster *c) { return c->felt.doubles; }

const struct sim_fault_row sim_faults_of_process[] = {
    {.kind = 0,
     .name = "broker.kill",
     .effect = "The broker's process dies at once; what it wrote stays in the page cache.",
     .healing = "The broker starts again on the same disk.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = kill,
     .felt = felt_kill},
    {.kind = 1,
     .name = "broker.stop",
     .effect = "The broker closes its partitions in order and ends.",
     .healing = "The broker starts again on the same disk.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = stop,
     .felt = felt_stop},
    {.kind = 2,
     .name = "broker.powerLoss",
     .effect =
         "The broker's machine loses power; writes that were not synced may be lost, torn or kept.",
     .healing = "The machine comes back and the broker starts on what its disk kept.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .begin = cut_power,
     .felt = felt_power_loss},
    {.kind = 3,
     .name = "cluster.powerLoss",
     .effect = "All machines lose power at the same moment; each loses what it had not synced.",
     .healing = "All machines come back and the brokers start on what their disks kept.",
     .targets = SIM_TARGETS_ALL,
     .takes_down = true,
     .begin = cut_power,
     .felt = felt_power_loss},
    {.kind = 15,
     .name = "broker.pause",
     .effect =
         "The broker's process stands still; its connections stay open and keep what arrives.",
     .healing = "The process goes on: what waited is handled, overdue timers fire.",
     .targets = SIM_TARGETS_BROKER,
     .holds_up = true,
     .add = add_pause,
     .felt = felt_pause},
    {.kind = 16,
     .name = "broker.slow",
     .effect = "All work of the broker, plugin calls included, takes a multiple of its time.",
     .healing = "The broker is as fast as usual.",
     .targets = SIM_TARGETS_BROKER,
     .params = {{"factor", SIM_UNIT_COUNT, 2, 1000, 10, NULL, false, 2, 200}},
     .holds_up = true,
     .add = add_slowness,
     .felt = felt_slowness},
    {.kind = 31,
     .name = "broker.duplicate",
     .effect = "The broker is started anew, again and again, while its old process still runs on "
               "the same data directory.",
     .healing = "The old process ends; a new one that was refused starts now.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("oldHears", old_hears)},
     .begin = start_second,
     .end = sim_duplicate_ends,
     .felt = felt_second},
    {.kind = 36,
     .name = "broker.lateNotes",
     .effect = "What the broker's threads tell each other comes late, as if they had lost the "
               "processor; messages and timers may overtake it.",
     .healing = "Threads hear each other at once.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_DURATION("delay", WG_US, SIM_LATEST_NOTE, 5 * WG_MS, 10 * WG_US,
                                   200 * WG_MS)},
     .by_name = true,
     .holds_up = true,
     .delays_notes = true,
     .begin = hold_notes_up,
     .add = add_lateness,
     .felt = felt_lateness},
    {.name = NULL}};
