/* See jvm_date.h. */
#include "sim/exporter_host/clock/jvm_date.h"

#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/reach.h"

#include <sys/param.h>

/* Less than this is no fault of the broker's clock, and ends no timeout too early. */
constexpr wg_time NEGLIGIBLE_STEP = 2 * WG_SECOND;

/* Certificates and signatures are valid only around the real date. One JVM has all Java exporters
 * of a broker. */
static bool needs_real_date(const struct sim_plugin_port *port) {
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        const struct sim_plugin_exporter *each = &port->options.exporters[i];
        if (each->is_java && sim_reach_has_outside_server(each->entry)) {
            return true;
        }
    }
    return false;
}

void sim_jvm_date_update(struct sim_plugin_port *port, struct sim_program_clock *clock,
                         int64_t broker_ms) {
    if (clock == nullptr || !clock->is_java || clock->shared == nullptr) {
        return;
    }
    sim_jumps_join(&port->jumps, clock);
    struct sim_follower *follower = &clock->follower;
    bool is_first = follower->date_source == SIM_DATE_UNDECIDED;
    if (is_first) {
        bool is_real = port->jumps.is_off || port->options.is_concurrent || needs_real_date(port);
        follower->date_source = is_real ? SIM_DATE_OF_MACHINE : SIM_DATE_OF_BROKER;
    }
    if (follower->date_source == SIM_DATE_OF_MACHINE) {
        return;
    }
    /* A thread may be waiting for a response during the time that has yet to be followed. */
    int64_t date = (broker_ms * WG_MS) - MAX(follower->lag - NEGLIGIBLE_STEP, 0);
    bool was_set_back = follower->broker_ms - broker_ms > NEGLIGIBLE_STEP / WG_MS;
    sim_move_date(clock, date, is_first || was_set_back);
    follower->broker_ms = broker_ms;
}
