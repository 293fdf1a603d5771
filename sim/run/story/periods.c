/* Adds to a list of periods, and searches it. */
#include "sim/run/story/periods.h"

void sim_period_open(struct sim_periods *periods, wg_time from, wg_time noticed) {
    periods->list.elem = sizeof(struct sim_period);
    *(struct sim_period *)judge_deque_push_blank(&periods->list) =
        (struct sim_period){.from = from, .until = WG_TIME_NEVER, .noticed = noticed};
}

uint32_t sim_periods_after(const struct sim_periods *periods, wg_time time) {
    uint32_t low = 0, high = periods->list.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (sim_period_at(periods, middle)->until <= time) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}
