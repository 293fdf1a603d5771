/* Passes that make numbers smaller and rounder: load, times, strengths. Numbers only ever fall, so
 * the search ends. */
#include "sim/run/faults/fault.h"
#include "sim/sweep/shrink/search.h"

/* A broker that has forgotten its vote must stay away until that election is over; the nemesis
 * keeps to the same. */
#define DAMAGE_LASTS (10 * WG_SECOND)
#define RUNGS 12
/* Per hour. */
#define HEAVY_RATE 10000
#define LIGHT_RATE 1800

/* What is tried in place of a number, in the units below. */
static const int64_t ladders[][RUNGS] = {
    [SHRINK_COUNT] = {1, 2, 3, 5, 10, 20, 50, 100, 200, 500, 1000, 10000},
    [SHRINK_TIME] = {1, 5, 10, 20, 30, 60, 90, 120, 300, 600, 1800, 3600},
    [SHRINK_RATE] = {6, 30, 60, 120, 300, 600, 1200, 3000, 6000, 12000, 30000, 60000},
    [SHRINK_SHARE] = {1, 2, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90}};
static const int64_t ladder_units[] = {
    [SHRINK_COUNT] = 1, [SHRINK_TIME] = WG_SECOND, [SHRINK_RATE] = 60, [SHRINK_SHARE] = 10000};

/* Lists whose entries happen `at` a time. */
static const char *const timed[] = {"faults", "steps"};

static bool is_number(const struct shrink_node *node) {
    return shrink_is_there(node) && node->is_quantity;
}

static int64_t rung(const struct shrink_node *node, uint32_t index) {
    return ladders[node->quantity.measure][index] * ladder_units[node->quantity.measure];
}

/* The lowest rung from `least` on, which often does; else by bisection. */
static void lower(struct shrink_search *search, struct shrink_node *node, int64_t least) {
    uint32_t low = 0, high = 0;
    for (uint32_t i = 0; i < RUNGS && is_number(node); i++) {
        low += rung(node, i) < least;
        high += rung(node, i) < node->quantity.value;
    }
    for (uint32_t next = low; low < high; next = (low + high) / 2) {
        shrink_set(search, node, rung(node, next));
        if (shrink_decide(search)) {
            high = next;
        } else {
            low = next + 1;
        }
    }
}

static void round_down(struct shrink_search *search, struct shrink_node *node) {
    static const int64_t grains[] = {WG_SECOND, 100 * WG_MS, WG_MS, 10000};
    if (!is_number(node) ||
        (node->quantity.measure != SHRINK_TIME && node->quantity.measure != SHRINK_SHARE)) {
        return;
    }
    for (size_t i = 0; i < sizeof grains / sizeof grains[0]; i++) {
        if (node->quantity.value > grains[i]) {
            shrink_set(search, node, node->quantity.value / grains[i] * grains[i]);
            shrink_decide(search);
        }
    }
}

void shrink_heavy_load(struct shrink_search *search) {
    SHRINK_EACH(workload, shrink_part(search, "workload")) {
        if (shrink_value(workload, "rate") >= HEAVY_RATE) {
            shrink_set(search, shrink_child(workload, "rate"), LIGHT_RATE);
        }
    }
    shrink_decide(search);
}

void shrink_quiet_periods(struct shrink_search *search) {
    SHRINK_EACH(workload, shrink_part(search, "workload")) {
        struct shrink_node *quiet = shrink_child(shrink_child(workload, "burst"), "quiet");
        if (quiet != NULL) {
            wg_time until = shrink_value(workload, "until"), length = shrink_value(quiet, "for");
            wg_time span = until - shrink_value(workload, "from");
            int64_t periods = span / shrink_value(quiet, "every");
            shrink_strike(search, quiet);
            shrink_set(search, shrink_child(workload, "until"), until - periods * length);
        }
    }
    shrink_decide(search);
}

void shrink_load(struct shrink_search *search) {
    SHRINK_EACH(workload, shrink_part(search, "workload")) {
        struct shrink_node *rate = shrink_child(workload, "rate");
        lower(search, rate, 0);
        lower(search, shrink_child(rate, "from"), 0);
        lower(search, shrink_child(rate, "to"), 0);
        lower(search, shrink_child(workload, "clients"), 0);
        lower(search, shrink_child(shrink_child(workload, "burst"), "size"), 0);
    }
}

void shrink_ends(struct shrink_search *search) {
    shrink_strike(search, shrink_part(search, "duration"));
    shrink_decide(search);
    lower(search, shrink_part(search, "duration"), 0);
    lower(search, shrink_child(shrink_part(search, "nemesis"), "until"), 0);
    SHRINK_EACH(workload, shrink_part(search, "workload")) {
        lower(search, shrink_child(workload, "until"), 0);
    }
}

static bool is_damage(const struct shrink_node *fault) {
    int kind = sim_fault_find(shrink_child(fault, "fault")->text);
    return kind >= 0 && sim_fault_row((uint32_t)kind)->destroys;
}

void shrink_fault_amounts(struct shrink_search *search) {
    SHRINK_EACH(fault, shrink_part(search, "faults")) { /* with it, any duration would do */
        shrink_strike(search, shrink_child(fault, "untilHit"));
    }
    shrink_decide(search);
    SHRINK_EACH(fault, shrink_part(search, "faults")) {
        lower(search, shrink_child(fault, "for"), is_damage(fault) ? DAMAGE_LASTS : 0);
        lower(search, shrink_child(shrink_child(fault, "after"), "nth"), 0);
        shrink_strike(search, shrink_child(fault, "repeat"));
        shrink_decide(search);
        struct shrink_node *repeat = shrink_child(fault, "repeat");
        lower(search, shrink_is_there(repeat) ? shrink_child(repeat, "count") : NULL, 2);
        SHRINK_EACH(value, fault) {
            round_down(search, value);
        }
    }
}

/* A stretch of time that is taken out: what lies behind it comes earlier, what lies in it comes at
 * its beginning. */
struct cut {
    wg_time from, to;
};

static void cut_time(struct shrink_search *search, struct shrink_node *node, const char *key,
                     struct cut cut) {
    wg_time at = shrink_value(node, key);
    if (at > cut.from) {
        shrink_set(search, shrink_child(node, key), cut.from + (at > cut.to ? at - cut.to : 0));
    }
}

static bool cut_out(struct shrink_search *search, struct cut cut) {
    for (size_t i = 0; i < sizeof timed / sizeof timed[0]; i++) {
        SHRINK_EACH(entry, shrink_part(search, timed[i])) {
            cut_time(search, entry, "at", cut);
            cut_time(search, shrink_child(entry, "after"), "from", cut);
        }
    }
    SHRINK_EACH(workload, shrink_part(search, "workload")) {
        cut_time(search, workload, "from", cut);
        cut_time(search, workload, "until", cut);
    }
    cut_time(search, shrink_part(search, "nemesis"), "until", cut);
    cut_time(search, &search->root, "duration", cut);
    return shrink_decide(search);
}

static wg_time next_second(wg_time at) {
    return at < 0 ? WG_SECOND : (at / WG_SECOND + 1) * WG_SECOND;
}

/* What comes after the failure has no part in it. */
void shrink_aftermath(struct shrink_search *search) {
    for (size_t i = 0; i < sizeof timed / sizeof timed[0]; i++) {
        SHRINK_EACH(entry, shrink_part(search, timed[i])) {
            if (shrink_value(entry, "at") > search->failed_at) {
                shrink_strike(search, entry);
            }
        }
    }
    cut_out(search, (struct cut){next_second(search->failed_at), WG_TIME_NEVER});
}

/* When the first fault or step from `from` on begins. Damage that was over before must stay so,
 * and the broker have time to catch up: two at once would be beyond the budget. */
static wg_time next_beginning(const struct shrink_search *search, wg_time from) {
    wg_time first = WG_TIME_NEVER;
    SHRINK_EACH(fault, shrink_part(search, "faults")) {
        if (is_damage(fault) && !shrink_is_there(shrink_child(fault, "budget")) &&
            shrink_value(fault, "at") < from) {
            return WG_TIME_NEVER;
        }
    }
    for (size_t i = 0; i < sizeof timed / sizeof timed[0]; i++) {
        SHRINK_EACH(entry, shrink_part(search, timed[i])) {
            wg_time at = shrink_value(entry, "at");
            first = at >= from && at < first ? at : first;
        }
    }
    return first;
}

/* The wait before each fault and step: all of it, whole snapshot periods, or half. */
void shrink_waits(struct shrink_search *search) {
    SHRINK_EACH(step, shrink_part(search, "steps")) {
        shrink_strike(search, shrink_child(shrink_child(step, "after"), "delay"));
        shrink_decide(search);
    }
    wg_time from = WG_SECOND;
    for (wg_time at; !search->stopped && (at = next_beginning(search, from)) != WG_TIME_NEVER;) {
        wg_time period = search->scenario->cluster.snapshot_period;
        wg_time seconds = (at - from) / WG_SECOND;
        const wg_time lengths[] = {seconds * WG_SECOND, (at - from) / period * period,
                                   seconds > 5 ? seconds / 2 * WG_SECOND : 0};
        bool shorter = false;
        for (size_t i = 0; i < sizeof lengths / sizeof lengths[0] && !shorter; i++) {
            shorter = cut_out(search, (struct cut){from, from + lengths[i]});
        }
        from = shorter ? from : next_second(at);
    }
}
