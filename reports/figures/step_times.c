/* The times of steps to JSON and back. */
#include "reports/figures/step_times.h"

#include "reports/fields.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

static json_t *leaders_of(const void *owner) {
    const struct wg_step_time *time = owner;
    json_t *leaders = sim_must(json_array());
    for (uint32_t i = 0; i < time->broker_count; i++) {
        json_array_append_new(leaders, json_integer(time->leaders[i]));
    }
    return leaders;
}

static void read_leaders(const json_t *object, void *owner) {
    struct wg_step_time *time = owner;
    const json_t *leaders = json_object_get(object, "leaders");
    size_t brokers = json_array_size(leaders);
    time->broker_count = brokers <= WG_STEP_BROKERS_MAX ? (uint32_t)brokers : 0;
    for (uint32_t i = 0; i < time->broker_count; i++) {
        time->leaders[i] = (uint16_t)wg_int_of(json_array_get(leaders, i));
    }
}

#define OWNER struct wg_step_time
const struct wg_shape wg_step_time_shape = SHAPE(
    {FIELD(step)},
    {FIELD(label), OR_EMPTY},
    {FIELD(at_ns)},
    {FIELD(duration_ns), NULL_IF_NEGATIVE},
    {FIELD(restarts_brokers), OPTIONAL},
    {FIELD(stops_majority), OPTIONAL},
    {DERIVED("leaders", leaders_of), WITH(broker_count), .read = read_leaders});
#undef OWNER
