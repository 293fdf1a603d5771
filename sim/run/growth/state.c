/* See state.h. */
#include "sim/run/growth/state.h"

#include "sim/run/growth/numbers.h"
#include "sim/world/spec/load_end.h"

constexpr double ALLOWANCE = CAPACITY_INSTANCE_BYTES - CAPACITY_SIMULATED_INSTANCE_BYTES;
/* A message with a shorter time to live has expired when a run ends. */
constexpr wg_time LONG_TTL = 45 * WG_SECOND;

double capacity_lasting_rate(const struct sim_scenario *scenario,
                             const struct sim_workload_options *workload) {
    if (sim_workload_end(scenario, workload) < sim_load_end(scenario)) {
        return 0;
    }
    uint64_t per_hour = workload->ramp > 0 ? workload->rate_to_per_hour : workload->rate_per_hour;
    double bursts =
        workload->burst_size > 0 ? workload->burst_size / in_seconds(workload->burst_every) : 0;
    return ((double)per_hour / 3600) + bursts;
}

/* What the scenario says, as averages over the instances of its lasting load. */
struct stated {
    double lifetime, byte_seconds;
    double settles_after; /* the longest lifetime */
    bool is_complete; /* every workload has a lifetime */
    bool lacks_workers;
    double least_bytes; /* of an instance in the simulator */
    double message_ttl; /* 0 unless it is long */
    bool keeps_versions;
};

static struct stated stated_in(const struct sim_scenario *scenario, double measured_bytes) {
    struct stated stated = {.is_complete = true};
    double weights = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        double weight = capacity_lasting_rate(scenario, load) + load->clients;
        double bytes = load->variable_bytes + CAPACITY_SIMULATED_INSTANCE_BYTES;
        stated.least_bytes = i == 0 ? bytes : least(stated.least_bytes, bytes);
        bytes = scenario->workload_count == 1 ? most(bytes, measured_bytes) : bytes;
        weights += weight;
        stated.lifetime += weight * in_seconds(load->lifetime);
        stated.byte_seconds += weight * in_seconds(load->lifetime) * (bytes + ALLOWANCE);
        stated.is_complete &= load->lifetime > 0;
        stated.lacks_workers |= load->workers.until > 0;
        stated.keeps_versions |= load->redeploy > 0 && load->delete_after == 0;
        stated.settles_after = most(stated.settles_after, in_seconds(load->lifetime));
        if (load->messages.ttl > LONG_TTL) {
            stated.message_ttl = most(stated.message_ttl, in_seconds(load->messages.ttl));
        }
    }
    stated.lifetime /= most(weights, 1e-9);
    stated.byte_seconds /= most(weights, 1e-9);
    return stated;
}

/* A lifetime for all workloads also covers the instances that the run could not end. */
static void add_stated(struct capacity_state *state, const struct stated *stated, double rate) {
    double bytes = rate * stated->byte_seconds;
    if (stated->is_complete) {
        state->endless_share = 0;
    }
    if (stated->lifetime == 0 || (stated->is_complete && bytes <= state->steady)) {
        return;
    }
    double simulated = state->steady - state->unsimulated;
    state->is_stated = true;
    state->lifetime = stated->lifetime + (stated->is_complete ? 0 : state->lifetime);
    state->open = (rate * stated->lifetime) + (stated->is_complete ? 0 : state->open);
    state->steady = bytes + (stated->is_complete ? 0 : state->steady);
    state->bytes_each = state->steady / most(state->open, 1e-9);
    state->unsimulated = state->steady - simulated;
    state->settles_after = most(state->settles_after, stated->settles_after);
}

/* Messages and versions of processes stay in the state without any instance. */
static void add_leftovers(struct capacity_state *state, const struct stated *stated,
                          double per_second) {
    if (stated->keeps_versions) {
        state->growth += per_second;
    } else if (stated->message_ttl > 0 && per_second > 0) {
        state->steady += per_second * stated->message_ttl;
        state->settles_after = most(state->settles_after, stated->message_ttl);
    }
}

struct capacity_state capacity_state_of(const struct sim_scenario *scenario,
                                        const struct wg_instance_usage *measured,
                                        struct capacity_load load) {
    double started = most(1, (double)measured->started);
    double rate = load.rate * most(1, started / most(1, load.created)); /* with called instances */
    struct stated stated = stated_in(scenario, (double)measured->bytes_each);
    struct capacity_state state = {
        .lifetime = (double)measured->open_ms / 1000 / started,
        .bytes_each = most((double)measured->bytes_each, stated.least_bytes) + ALLOWANCE,
        .endless_share = (double)measured->endless / started,
        .empty = (double)measured->empty_bytes};
    state.settles_after = most(state.lifetime, (double)measured->longest_ms / 1000);
    state.open = rate * state.lifetime;
    state.steady = state.open * state.bytes_each;
    state.unsimulated = state.open * ALLOWANCE;
    add_stated(&state, &stated, load.rate);
    state.endless_share = stated.lacks_workers ? 1 : state.endless_share;
    if (state.endless_share == 1) {
        state.open = state.lifetime = state.steady = state.unsimulated = state.settles_after = 0;
    }
    state.growth = rate * state.endless_share * state.bytes_each;
    add_leftovers(&state, &stated, (double)measured->leftover_bytes * rate / started);
    double share = (double)load.replicas /
                   (scenario->cluster.partitions - scenario->cluster.spare_partitions);
    state.empty *= share;
    state.steady *= share;
    state.growth *= share;
    state.unsimulated *= share;
    return state;
}

struct wg_phrase capacity_growth_cause(const struct capacity_state *state) {
    if (state->endless_share == 0) {
        return wg_phrase("old versions of the process are never deleted");
    }
    return state->endless_share > 0.995
               ? wg_phrase("instances never end")
               : wg_phrase("%.2g %% of the instances never end", 100 * state->endless_share);
}
