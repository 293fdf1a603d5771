/* The nemesis: faults drawn at random. Times come from a stream of their own, so that shrinking
 * what happens does not move when. The interval is exponential around its mean; the kind is drawn
 * by weight; the target is a random broker or, more often, a leader, because leaders are where
 * faults hurt; durations are 1 to 30 s unless the fault's row says otherwise; parameters lie around
 * their standard value, inside their range, or (strength: wide) anywhere between mild and harsh. A
 * draw that finds no target or would exceed the fault budget is skipped and counted. */
#include "sim/base/quorum.h"
#include "sim/run/faults/plan_internal.h"

#include "sim/world/spec/trigger_table.h"

#define SITE_INTERVAL 1u
#define SITE_KIND 2u
#define SITE_DURATION 3u
#define SITE_BIAS 4u
#define SITE_PARTITION 5u
#define SITE_WHERE 6u
#define SITE_SHAPE 7u
#define SITE_GROUP 8u
#define SITE_EXPORTER 9u
#define SITE_PARAM 10u
#define SITE_WORD 11u
#define SITE_SIGN 12u
#define SITE_OCTAVE 13u
#define SITE_SERVICE 14u
#define SITE_FOLLOWS 15u
#define SITE_DELAY 16u
#define SITE_STALLS 17u

#define DURATION_MIN (1 * WG_SECOND)
#define DURATION_MAX (30 * WG_SECOND)
/* A broker that has forgotten how it voted must not come back before the others are done with that
 * election: its message may still be on its way, and an election takes up to two timeouts. */
#define WIPE_DURATION_MIN (10 * WG_SECOND)
#define WIPE_ELECTION_TIMEOUTS 4

/* A fault follows its event at once, or after 64 us to 2 s. */
#define DELAY_SHORTEST (64 * WG_US)
#define DELAY_OCTAVES 15

/* A thread stalls at one visit of a delay point in five. Half of the stalls let other steps and
 * messages pass; the other half are long enough for an election. */
#define STALLS_PER_MILLION 200000u
#define STALL_OCTAVES 11
#define LONG_STALL_MIN (2 * WG_SECOND)
#define LONG_STALL_MAX (12 * WG_SECOND)

enum bias { BIAS_ANY, BIAS_LEADER, BIAS_LEADER_AGAIN, BIAS_COUNT };
enum shape { SHAPE_ISOLATE, SHAPE_SPLIT, SHAPE_ONE_WAY, SHAPE_COUNT };

static const struct sim_nemesis_options *options_of(const struct sim_fault_plan *plan) {
    return &plan->scenario->nemesis;
}

uint32_t nemesis_timer(const struct sim_fault_plan *plan) {
    uint32_t count = plan->scenario->fault_count;
    return count > SIM_SESSION_FAULTS_MAX ? count : SIM_SESSION_FAULTS_MAX;
}

static void schedule(struct sim_fault_plan *plan, wg_time after) {
    const struct sim_nemesis_options *options = options_of(plan);
    /* At least 1 ms apart: also a list of nothing but dull draws comes to an end. */
    wg_time at = after + WG_MS +
                 sim_exponential(&plan->nemesis_time, SITE_INTERVAL, options->every_mean);
    if (at <= plan->t0 + options->until) {
        plan->ports->set_timer(plan->ports->ctx, nemesis_timer(plan), at);
    }
}

void nemesis_start(struct sim_fault_plan *plan) {
    const struct sim_nemesis_options *options = options_of(plan);
    if (options->on) {
        schedule(plan, plan->t0 + options->from);
    }
}

/* A kind by weight; -1 when all weights are 0. */
static int draw_kind(struct sim_fault_plan *plan) {
    const uint32_t *weights = options_of(plan)->weights;
    uint32_t sum = 0;
    for (uint32_t kind = 0; kind < SIM_FAULT_KINDS_MAX; kind++) {
        sum += weights[kind];
    }
    if (sum == 0) {
        return -1;
    }
    uint32_t point = sim_choose(&plan->nemesis_draw, SITE_KIND, sum);
    uint32_t kind = 0;
    while (point >= weights[kind]) {
        point -= weights[kind++];
    }
    return (int)kind;
}

/* A broker that is alive, two times in three the leader of a random partition if there is one.
 * A fault that follows an event hits that event's broker three times in four. */
static wg_node_id draw_broker(struct sim_fault_plan *plan) {
    struct sim_stream *stream = &plan->nemesis_draw;
    struct sim_node_set alive = fault_alive(plan);
    if (sim_nodes_empty(&alive)) {
        return WG_NODE_NONE;
    }
    if (!plan->awaits_follow_up && plan->follow_up_node != WG_NODE_NONE &&
        sim_nodes_has(&alive, plan->follow_up_node) &&
        sim_choose(stream, SITE_FOLLOWS, 4) != 1) {
        return plan->follow_up_node;
    }
    if (sim_choose(stream, SITE_BIAS, BIAS_COUNT) != BIAS_ANY) {
        uint32_t partitions = plan->scenario->cluster.partitions;
        wg_partition_id partition = 1 + sim_choose(stream, SITE_PARTITION, partitions);
        wg_node_id leader = plan->ports->leader_of(plan->ports->ctx, partition);
        if (leader != WG_NODE_NONE && sim_nodes_has(&alive, leader)) {
            return leader;
        }
    }
    return fault_draw_node(stream, alive);
}

static struct sim_node_set alive_and_intact(const struct sim_fault_plan *plan) {
    struct sim_node_set nodes = fault_alive(plan);
    for (wg_node_id node = 0; node < plan->scenario->cluster.brokers; node++) {
        if (!plan->ports->broker_intact(plan->ports->ctx, node)) {
            sim_nodes_remove(&nodes, node);
        }
    }
    return nodes;
}

/* Whether every partition keeps a majority of live and intact replicas without this broker. */
static bool within_budget(const struct sim_fault_plan *plan, wg_node_id node) {
    if (plan->scenario->budget_exceed) {
        return true;
    }
    struct sim_node_set left = alive_and_intact(plan);
    sim_nodes_remove(&left, node);
    for (wg_partition_id partition = 1; partition <= plan->scenario->cluster.partitions;
         partition++) {
        struct sim_node_set replicas = plan->ports->replicas_of(plan->ports->ctx, partition);
        uint32_t majority = sim_majority_of(sim_nodes_count(&replicas));
        struct sim_node_set others = sim_nodes_and(replicas, left);
        if (sim_nodes_has(&replicas, node) && sim_nodes_count(&others) < majority) {
            return false;
        }
    }
    return true;
}

bool nemesis_affords(const struct sim_fault_plan *plan, uint32_t kind, const uint64_t *params,
                     wg_node_id node) {
    bool counts = sim_fault_takes_down(kind, params) || sim_fault_row(kind)->destroys;
    return !counts || within_budget(plan, node);
}

static bool aim_at_broker(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    wg_node_id node = draw_broker(plan);
    fault->target_kind = SIM_TARGET_NODE;
    fault->target = node;
    return node != WG_NODE_NONE && nemesis_affords(plan, fault->kind, fault->params, node);
}

/* Two groups drawn broker by broker; the first broker is always in the first. */
static bool split_brokers(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    fault->group_a = sim_nodes_one(0);
    for (wg_node_id node = 1; node < plan->scenario->cluster.brokers; node++) {
        if (sim_choose(&plan->nemesis_draw, SITE_GROUP, 2) == 1) {
            sim_nodes_add(&fault->group_a, node);
        }
    }
    fault->group_b = sim_nodes_without(fault_all_brokers(plan), fault->group_a);
    return !sim_nodes_empty(&fault->group_b);
}

static bool aim_partition(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    switch ((enum shape)sim_choose(&plan->nemesis_draw, SITE_SHAPE, SHAPE_COUNT)) {
    case SHAPE_SPLIT:
        return split_brokers(plan, fault);
    case SHAPE_ONE_WAY:
        fault->direction = SIM_FROM_FIRST_TO_SECOND;
        break;
    case SHAPE_ISOLATE:
    case SHAPE_COUNT:
        break;
    }
    return plan->scenario->cluster.brokers > 1 && aim_at_broker(plan, fault);
}

/* All links, or those of one broker. */
static bool aim_at_links(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    if (sim_fault_row(fault->kind)->stops_traffic) {
        return aim_partition(plan, fault);
    }
    return sim_choose(&plan->nemesis_draw, SITE_WHERE, 2) == 0 || aim_at_broker(plan, fault);
}

/* One of those that it fits. Real sinks have no name: they are hit together with all the rest. */
static bool aim_at_service(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    const struct sim_scenario *scenario = plan->scenario;
    uint32_t fitting = 0;
    for (uint32_t i = 0; i <= scenario->service_count; i++) {
        if (sim_fault_fits_service(sim_fault_row(fault->kind), scenario, i) &&
            sim_choose(&plan->nemesis_draw, SITE_SERVICE, ++fitting) == 0) {
            fault->service = i < scenario->service_count ? i + 1 : 0;
        }
    }
    return fitting > 0;
}

static bool aim(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    uint32_t exporters = plan->scenario->exporter_count;
    switch ((enum sim_fault_targets)sim_fault_row(fault->kind)->targets) {
    case SIM_TARGETS_ALL:
        return true;
    case SIM_TARGETS_SHARED:
        return plan->scenario->cluster.store.on != 0;
    case SIM_TARGETS_SERVICE:
        return aim_at_service(plan, fault);
    case SIM_TARGETS_BROKER:
        return aim_at_broker(plan, fault);
    case SIM_TARGETS_LINKS:
        return aim_at_links(plan, fault);
    case SIM_TARGETS_EXPORTER:
        if (exporters == 0) {
            return false;
        }
        fault->exporter = (int32_t)sim_choose(&plan->nemesis_draw, SITE_EXPORTER, exporters);
        return true;
    }
    return false;
}

/* Each doubling from `mild` to `harsh` is as likely as the next, so that milliseconds are as
 * frequent as seconds. */
static uint64_t draw_wide(struct sim_fault_plan *plan, const struct sim_fault_param *param) {
    uint64_t low = param->mild == 0 ? 1 : param->mild;
    uint32_t octaves = 1;
    while (param->harsh >> octaves >= low) {
        octaves++;
    }
    uint32_t octave = sim_choose(&plan->nemesis_draw, SITE_OCTAVE, octaves);
    if (octave == 0 && param->mild == 0) {
        return 0;
    }
    low <<= octave;
    uint64_t high = 2 * low < param->harsh ? 2 * low : param->harsh;
    return (uint64_t)sim_between(&plan->nemesis_draw, SITE_PARAM, (int64_t)low, (int64_t)high);
}

static uint64_t draw_around(struct sim_fault_plan *plan, const struct sim_fault_param *param) {
    uint64_t value = (uint64_t)sim_exponential(&plan->nemesis_draw, SITE_PARAM,
                                               (int64_t)param->standard);
    value = value > param->min ? value : param->min;
    return value < param->max ? value : param->max;
}

static uint64_t draw_size(struct sim_fault_plan *plan, const struct sim_fault_param *param) {
    return options_of(plan)->strength == SIM_STRENGTH_WIDE ? draw_wide(plan, param)
                                                           : draw_around(plan, param);
}

static uint64_t draw_param(struct sim_fault_plan *plan, const struct sim_fault_param *param) {
    switch ((enum sim_param_unit)param->unit) {
    case SIM_UNIT_WORD:
        return sim_choose(&plan->nemesis_draw, SITE_WORD, (uint32_t)param->max + 1);
    case SIM_UNIT_SIGNED_DURATION:
    case SIM_UNIT_PPM: {
        uint64_t size = draw_size(plan, param);
        return sim_choose(&plan->nemesis_draw, SITE_SIGN, 2) == 0 ? size : 0 - size;
    }
    default:
        return draw_size(plan, param);
    }
}

static void draw_params(struct sim_fault_plan *plan, struct sim_fault_options *fault) {
    const struct sim_fault_row *row = sim_fault_row(fault->kind);
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS && row->params[i].name != NULL; i++) {
        bool is_drawn = (row->undrawn_params >> i & 1) == 0;
        fault->params[i] = is_drawn ? draw_param(plan, &row->params[i]) : row->params[i].standard;
        /* A disk is damaged only while nobody acknowledges on it (plan.c, rule 4). */
        if (row->params[i].spares_process && !plan->scenario->budget_exceed) {
            fault->params[i] = 0;
        }
    }
}

static wg_time shortest(const struct sim_fault_plan *plan, const struct sim_fault_row *row) {
    wg_time elections = WIPE_ELECTION_TIMEOUTS * plan->scenario->cluster.election_timeout;
    return !row->destroys                  ? DURATION_MIN
           : elections > WIPE_DURATION_MIN ? elections
                                           : WIPE_DURATION_MIN;
}

static wg_time longest(const struct sim_fault_row *row) {
    return row->longest != 0 ? row->longest : DURATION_MAX;
}

static wg_partition_id led_by_target(const struct sim_fault_plan *plan,
                                     const struct sim_fault_options *fault) {
    wg_partition_id count = plan->scenario->cluster.partitions;
    for (wg_partition_id p = 1; fault->target_kind == SIM_TARGET_NODE && p <= count; p++) {
        if (plan->ports->leader_of(plan->ports->ctx, p) == fault->target) {
            return p;
        }
    }
    return 0;
}

static bool begin_drawn(struct sim_fault_plan *plan, struct sim_fault_options *fault, wg_time now) {
    if (options_of(plan)->is_replaced && now >= plan->t0 + options_of(plan)->replaced_at) {
        return false;
    }
    if (plan->ports->drawn != NULL) {
        fault->at = now - plan->t0;
        fault->led_partition = led_by_target(plan, fault);
        plan->ports->drawn(plan->ports->ctx, fault);
    }
    bool has_begun =
        fault_begin(plan, fault, &plan->nemesis_draw, (struct fault_moment){now, WG_NODE_NONE});
    if (has_begun && plan->counters.drawn++ == 0) {
        plan->counters.first_drawn = now - plan->t0;
    }
    return has_begun;
}

static void inject(struct sim_fault_plan *plan, wg_time now) {
    int kind = draw_kind(plan);
    if (kind < 0) {
        return;
    }
    struct sim_fault_options fault = {.kind = (uint32_t)kind, .exporter = -1};
    const struct sim_fault_row *row = sim_fault_row(fault.kind);
    wg_time least = shortest(plan, row), most = longest(row) > least ? longest(row) : least;
    fault.duration = sim_between(&plan->nemesis_draw, SITE_DURATION, least, most);
    draw_params(plan, &fault);
    if (!aim(plan, &fault) || !begin_drawn(plan, &fault, now)) {
        plan->counters.skipped[kind]++;
    }
}

void nemesis_tick(struct sim_fault_plan *plan, wg_time now) {
    inject(plan, now);
    schedule(plan, now);
}

bool nemesis_wants(const struct sim_fault_plan *plan, uint32_t event) {
    return (options_of(plan)->after >> event & 1) != 0 && options_of(plan)->on &&
           !plan->awaits_follow_up;
}

/* Each event is ignored for a while afterwards, so that frequent ones do not flood the run. */
void nemesis_on_event(struct sim_fault_plan *plan, uint32_t event, struct fault_moment moment) {
    const struct sim_nemesis_options *options = options_of(plan);
    struct sim_stream *stream = &plan->nemesis_draw;
    if (moment.now < plan->t0 + options->from || moment.now < plan->ignored_until[event] ||
        moment.now > plan->t0 + options->until || sim_choose(stream, SITE_FOLLOWS, 2) == 0) {
        return;
    }
    uint32_t octave = sim_choose(stream, SITE_DELAY, DELAY_OCTAVES + DELAY_OCTAVES / 3);
    wg_time least = octave < DELAY_OCTAVES ? DELAY_SHORTEST << octave : 0;
    wg_time at = moment.now + sim_between(stream, SITE_DELAY, least, 2 * least);
    if (event == SIM_TRIGGER_THREAD_STALLED && plan->delay_ends > moment.now) {
        at = moment.now + (at - moment.now) % (plan->delay_ends - moment.now);
    }
    plan->ignored_until[event] =
        at + WG_MS + sim_exponential(stream, SITE_INTERVAL, options->every_mean);
    if (at > plan->t0 + options->until) {
        return;
    }
    plan->follow_up_node = moment.event_node;
    if (at == moment.now) {
        nemesis_follow_up(plan, at);
    } else {
        plan->awaits_follow_up = true;
        plan->ports->set_timer(plan->ports->ctx, NEMESIS_FOLLOW_UP_TIMER, at);
    }
}

void nemesis_follow_up(struct sim_fault_plan *plan, wg_time now) {
    plan->awaits_follow_up = false;
    if (!plan->closed) {
        inject(plan, now);
    }
    plan->follow_up_node = WG_NODE_NONE;
}

static wg_time draw_stall(struct sim_stream *stream) {
    uint32_t octave = sim_choose(stream, SITE_OCTAVE, 2 * STALL_OCTAVES);
    return octave < STALL_OCTAVES
               ? sim_between(stream, SITE_DURATION, WG_MS << octave, 2 * WG_MS << octave)
               : sim_between(stream, SITE_DURATION, LONG_STALL_MIN, LONG_STALL_MAX);
}

/* Like an event, a site is ignored for a while after it was used. */
void nemesis_at_delay_point(struct sim_fault_plan *plan, enum wg_actor thread, uint32_t site,
                            struct fault_moment moment) {
    const struct sim_nemesis_options *options = options_of(plan);
    struct sim_stream *stream = &plan->delay_draw;
    wg_time *undelayed_until = &plan->undelayed_until[thread][site];
    if (!plan->started || plan->closed || moment.now < plan->t0 + options->from ||
        moment.now > plan->t0 + options->until || moment.now <= *undelayed_until ||
        !sim_chance(stream, SITE_STALLS, STALLS_PER_MILLION)) {
        return;
    }
    struct sim_fault_options fault = {.kind = (uint32_t)sim_fault_find("broker.threadStall"),
                                      .target_kind = SIM_TARGET_NODE,
                                      .target = moment.event_node,
                                      .exporter = -1,
                                      .duration = draw_stall(stream),
                                      .params = {thread}};
    plan->delay_ends = moment.now + fault.duration;
    *undelayed_until =
        plan->delay_ends + sim_exponential(stream, SITE_INTERVAL, options->every_mean);
    begin_drawn(plan, &fault, moment.now);
}
