/* A list of the periods in which something did not work, in order of time. */
#ifndef SIM_STORY_PERIODS_H
#define SIM_STORY_PERIODS_H

#include "sim/base/grow.h"
#include "waggle/ids.h"

struct sim_period {
    wg_time from, until; /* WG_TIME_NEVER while it lasts */
    wg_time idle_before; /* in which nothing could have shown that it had begun */
    wg_time noticed;     /* when it had begun for certain; not before `from` */
};

/* All-zero is empty. */
struct sim_periods {
    struct judge_deque list;
};

static inline struct sim_period *sim_period_at(const struct sim_periods *periods, uint32_t i) {
    return judge_deque_at(&periods->list, i);
}

/* NULL if there is none. */
static inline struct sim_period *sim_last_period(const struct sim_periods *periods) {
    return periods->list.count == 0 ? NULL : sim_period_at(periods, periods->list.count - 1);
}

static inline bool sim_period_is_open(const struct sim_periods *periods) {
    return periods->list.count > 0 && sim_last_period(periods)->until == WG_TIME_NEVER;
}

void sim_period_open(struct sim_periods *periods, wg_time from, wg_time noticed);
/* The index of the first period that ends after that time, or else their number. */
uint32_t sim_periods_after(const struct sim_periods *periods, wg_time time);

#endif
