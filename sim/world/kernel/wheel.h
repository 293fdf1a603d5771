/* Where the event queue keeps what is not due soon. The functions are those of queue.h, except that
 * no item may be earlier than the last one popped. */
#ifndef SIM_KERNEL_WHEEL_H
#define SIM_KERNEL_WHEEL_H

#include "sim/world/kernel/queue.h"

struct sim_wheel;

struct sim_wheel *sim_wheel_new(void);
void sim_wheel_free(struct sim_wheel *wheel);
void sim_wheel_reset(struct sim_wheel *wheel);
void sim_wheel_set_ties(struct sim_wheel *wheel, struct sim_stream *ties);
void sim_wheel_push(struct sim_wheel *wheel, const struct sim_item *item);
bool sim_wheel_pop(struct sim_wheel *wheel, struct sim_item *ret_item);
wg_time sim_wheel_peek_time(const struct sim_wheel *wheel);
size_t sim_wheel_count(const struct sim_wheel *wheel);

#endif
