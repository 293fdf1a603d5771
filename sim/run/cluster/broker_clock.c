/* The clocks of a broker's machine and the pace of its process, which faults can alter. */
#include "sim/run/cluster/cluster.h"

#include "sim/base/epoch.h"
#include "sim/run/cluster/conditions.h"

#define MILLION 1000000
#define SITE_SKEW 1u
#define SKEW_STREAM ((uint64_t)3 << 40)

/* What a rate makes of a time, in parts that do not overflow. */
static wg_time part_of(wg_time time, int64_t ppm) {
    return time / MILLION * ppm + time % MILLION * ppm / MILLION;
}

static wg_time gained_since(const struct sim_broker_clock *clock, wg_time now) {
    return clock->ppm == 0 ? 0 : part_of(now - clock->since, clock->ppm);
}

wg_time sim_broker_now(const struct sim_broker *broker) {
    wg_time now = broker->cluster->now;
    return now + broker->clock.gained + gained_since(&broker->clock, now);
}

wg_time sim_broker_true_time(const struct sim_broker *broker, wg_time at) {
    const struct sim_broker_clock *clock = &broker->clock;
    wg_time left = at - clock->gained - clock->since; /* on the drifting clock */
    wg_time guess = clock->since + left / (MILLION + clock->ppm) * MILLION +
                    left % (MILLION + clock->ppm) * MILLION / (MILLION + clock->ppm);
    while (guess + clock->gained + gained_since(clock, guess) < at) {
        guess++; /* once or twice: divisions above round down */
    }
    return guess;
}

static int64_t floor_ms(wg_time ns) { return ns >= 0 ? ns / WG_MS : -((-ns + WG_MS - 1) / WG_MS); }

int64_t sim_broker_wall_ms(const struct sim_broker *broker) {
    if (!broker->altered) {
        return sim_cluster_wall_ms(broker->cluster);
    }
    const struct sim_broker_clock *clock = &broker->clock;
    wg_time now = broker->cluster->now;
    wg_time off = clock->skew + clock->jumped + clock->stuck + clock->drifted;
    return SIM_EPOCH_MS + broker->cluster->scenario->cluster.epoch_offset_ms +
           floor_ms(now + off + gained_since(clock, now));
}

void sim_broker_tell_clock(struct sim_broker *broker) {
    struct sim_cluster *c = broker->cluster;
    struct sim_fact fact = {
        .kind = SIM_FACT_CLOCK,
        .node = broker->id,
        .at = c->now,
        .a = (uint64_t)(sim_broker_wall_ms(broker) - sim_cluster_wall_ms(c)),
        .b = (uint64_t)broker->clock.ppm};
    sim_cluster_fact(c, &fact);
}

static void note_altered(struct sim_broker *broker) {
    const struct sim_broker_clock *clock = &broker->clock;
    broker->altered = broker->slow_factor != 1 || clock->skew != 0 || clock->jumped != 0 ||
                      clock->stuck != 0 || clock->drifted != 0 || clock->gained != 0 ||
                      clock->ppm != 0;
}

void sim_broker_init_clock(struct sim_broker *broker) {
    wg_time skew = broker->cluster->scenario->cluster.clock_skew / WG_MS;
    broker->slow_factor = 1;
    if (skew > 0) {
        struct sim_stream stream;
        sim_stream_init(&stream, broker->cluster->choices, SIM_CONCERN_FAULT,
                        SKEW_STREAM | broker->id);
        wg_time drawn = sim_between(&stream, SITE_SKEW, 0, 2 * skew);
        broker->clock.skew = (drawn <= skew ? drawn : skew - drawn) * WG_MS;
    }
    note_altered(broker);
}

static void set_clock(struct sim_broker *broker, wg_time jumped, int64_t ppm) {
    struct sim_broker_clock *clock = &broker->clock;
    if (clock->jumped == jumped && clock->ppm == ppm) {
        return;
    }
    wg_time now = broker->cluster->now;
    wg_time gained = gained_since(clock, now);
    bool pace = clock->ppm != ppm;
    clock->drifted += gained;
    clock->gained += gained;
    clock->since = now;
    clock->jumped = jumped;
    clock->ppm = ppm;
    note_altered(broker);
    struct sim_broker *older = sim_broker_older(broker);
    if (older != NULL) {
        sim_broker_share_machine(broker, older);
    }
    if (pace && broker->node != NULL) {
        sim_broker_requeue_timers(broker);
    }
    if (pace && older != NULL) {
        sim_broker_requeue_timers(older);
    }
    sim_broker_tell_clock(broker);
}

void sim_broker_set_pace(struct sim_broker *broker, const struct sim_conditions *sum) {
    set_clock(broker, sum->clock_jumped, sum->clock_ppm);
    broker->slow_factor = sum->slow_factor;
    broker->slow_until = sum->slow_until;
    broker->notes_late = sum->notes_late;
    note_altered(broker);
}

void sim_broker_mend_clock(struct sim_broker *broker) {
    struct sim_broker_clock *clock = &broker->clock;
    if (clock->stuck != 0 || clock->drifted != 0) {
        clock->stuck = clock->drifted = 0;
        note_altered(broker);
        if (broker->twin != NULL) {
            sim_broker_share_machine(broker, broker->twin);
        }
        sim_broker_tell_clock(broker);
    }
}

/* --- pace ------------------------------------------------------------------------------------- */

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
    wg_time altered = cost <= done ? cost * broker->slow_factor : left + cost - done;
    sim_cluster_plan_work(broker->cluster, altered);
    return altered;
}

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

void sim_broker_stall(struct sim_broker *broker, uint8_t actors) {
    bool resumes = (broker->stalled & ~actors) != 0;
    broker->stalled = actors;
    if (resumes && broker->node != NULL) {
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
