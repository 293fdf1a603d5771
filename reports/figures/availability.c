/* A run's availability to its JSON object and back. */
#include "reports/figures/availability.h"

#include "reports/stored/members.h"

struct wg_figure wg_time_figure(int64_t ns) {
    return (struct wg_figure){ns > 0 ? (uint64_t)ns : 0, ns >= 0};
}

struct wg_figure wg_recovery_time(const struct wg_recovery *recovery, enum wg_activity activity,
                                  bool from_end) {
    return wg_time_figure((from_end ? recovery->after_end_ns : recovery->after_ns)[activity]);
}

struct wg_figure wg_figure_max(struct wg_figure a, struct wg_figure b) {
    return (struct wg_figure){a.value > b.value ? a.value : b.value, a.known && b.known};
}

#define OWNER struct wg_recovery
static const struct wg_shape recovery_shape = SHAPE(
    {FIELD(fault), OR_EMPTY},
    {FIELD(line), OPTIONAL}, /* only to place the key; see SCENARIO_LINE */
    {FIELD(broker), OPTIONAL, .none = -1},
    {FIELD(at_ns)},
    {FIELD(for_ns)},
    {NAMED("processing_ns", after_ns[WG_OF_PROCESSING]), NULL_IF_NEGATIVE},
    {NAMED("exporting_ns", after_ns[WG_OF_EXPORTING]), NULL_IF_NEGATIVE},
    {SCENARIO_LINE(line)},
    {FIELD(target), OPTIONAL},
    {FIELD(leader_of), OPTIONAL},
    {NAMED("processing_after_end_ns", after_end_ns[WG_OF_PROCESSING]), NULL_IF_NEGATIVE},
    {NAMED("exporting_after_end_ns", after_end_ns[WG_OF_EXPORTING]), NULL_IF_NEGATIVE});
#undef OWNER

#define OWNER struct wg_restart
static const struct wg_shape restart_shape = SHAPE(
    {FIELD(broker)},
    {FIELD(at_ns)},
    {FIELD(catch_up_ns), NULL_IF_NEGATIVE});
#undef OWNER

#define OWNER struct wg_availability
const struct wg_shape wg_availability_shape = SHAPE(
    {LIST("without_leader_ns", leaderless_ns, partition_count, wg_time_shape), OR_EMPTY},
    {FIELD(longest_disruption_ns), NULL_IF_NEGATIVE},
    {LIST("recoveries", recoveries, recovery_count, recovery_shape), OR_EMPTY},
    {NAMED("unlisted_faults", unlisted)},
    {LIST("restarts", restarts, restart_count, restart_shape), OPTIONAL, OR_EMPTY},
    {NAMED(nullptr, leader_loss)});
#undef OWNER

void wg_availability_free(struct wg_availability *availability) {
    wg_run_result_done(&(struct wg_run_result){.availability = availability});
}
