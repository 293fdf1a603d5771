/* The event queue: a short sorted array before a wheel (wheel.c). Ends of jobs and messages are due
 * soon, and in a small cluster few of them wait at a time, so most items never enter the wheel.
 *
 * Invariant: of two items with equal times, one in the wheel was pushed before one in `near`. For
 * `now + span` goes back only when `near` has been emptied. */
#include "sim/world/kernel/queue.h"

#include "sim/base/memory.h"
#include "sim/world/kernel/wheel.h"

#include <stdlib.h>

#define NEAR_ITEMS 16u
#define WIDEST_SPAN (4 * WG_MS) /* timers are further away, and would fill the array */
#define SPAN_STEP 16            /* ns won back with each item that comes out of the wheel */

struct sim_queue {
    wg_time now;          /* of the last pop */
    wg_time far_time;     /* of the wheel's first item */
    wg_time span;         /* what is due sooner goes into `near` */
    struct sim_item *top; /* the next of `near` */
    struct sim_wheel *far;
    wg_time widest_span;
    struct sim_item near[1 + NEAR_ITEMS]; /* latest first, behind one that is never due */
};

struct sim_queue *sim_queue_new(void) {
    struct sim_queue *queue = sim_must_zeros(sizeof *queue);
    queue->far = sim_wheel_new();
    sim_queue_reset(queue);
    return queue;
}

void sim_queue_free(struct sim_queue *queue) {
    if (queue != NULL) {
        sim_wheel_free(queue->far);
        free(queue);
    }
}

void sim_queue_reset(struct sim_queue *queue) {
    sim_wheel_reset(queue->far);
    queue->now = 0;
    queue->far_time = queue->near[0].at = WG_TIME_NEVER;
    queue->top = queue->near;
    queue->span = queue->widest_span = WIDEST_SPAN;
}

static inline void enter_wheel(struct sim_queue *queue, const struct sim_item *item) {
    queue->far_time = item->at < queue->far_time ? item->at : queue->far_time;
    sim_wheel_push(queue->far, item);
}

/* A busy cluster: only what is due very soon is worth sorting. */
static void __attribute__((cold, noinline)) narrow(struct sim_queue *queue) {
    for (; queue->top > queue->near; queue->top--) {
        enter_wheel(queue, queue->top);
    }
    queue->span /= 2;
}

/* Takes the item in parts, so that the caller need not make it in memory. */
static void __attribute__((noinline)) push_far(struct sim_queue *queue, wg_time at, uint32_t kind,
                                               uint32_t target, uint64_t a, void *ptr) {
    enter_wheel(queue, &(struct sim_item){at, kind, target, a, ptr});
}

void sim_queue_use_wheel_only(struct sim_queue *queue) {
    narrow(queue);
    queue->span = queue->widest_span = 0;
}

void sim_queue_set_ties(struct sim_queue *queue, struct sim_stream *ties) {
    if (ties != NULL) {
        sim_queue_use_wheel_only(queue);
    }
    sim_wheel_set_ties(queue->far, ties);
}

void sim_queue_push(struct sim_queue *queue, const struct sim_item *item) {
    wg_time at = item->at < queue->now ? queue->now : item->at;
    if (at - queue->now >= queue->span) {
        push_far(queue, at, item->kind, item->target, item->a, item->ptr);
        return;
    }
    struct sim_item *place = queue->top++;
    for (; place->at <= at; place--) {
        place[1] = place[0];
    }
    place[1] = (struct sim_item){at, item->kind, item->target, item->a, item->ptr};
    if (queue->top == queue->near + NEAR_ITEMS) {
        narrow(queue);
    }
}

static bool __attribute__((noinline)) pop_far(struct sim_queue *queue, struct sim_item *ret_item) {
    if (!sim_wheel_pop(queue->far, ret_item)) {
        return false;
    }
    queue->now = ret_item->at;
    if (queue->now == WG_TIME_NEVER) { /* nothing sorts before the end of `near` any more */
        sim_queue_use_wheel_only(queue);
    }
    queue->far_time = sim_wheel_peek_time(queue->far);
    queue->span += queue->span < queue->widest_span ? SPAN_STEP : 0;
    return true;
}

bool sim_queue_pop(struct sim_queue *queue, struct sim_item *ret_item) {
    struct sim_item *top = queue->top;
    if (top->at >= queue->far_time) {
        return pop_far(queue, ret_item);
    }
    queue->top = top - 1;
    queue->now = top->at;
    *ret_item = (struct sim_item){top->at, top->kind, top->target, top->a, top->ptr};
    return true;
}

wg_time sim_queue_peek_time(struct sim_queue *queue) {
    return queue->top->at < queue->far_time ? queue->top->at : queue->far_time;
}

size_t sim_queue_count(const struct sim_queue *queue) {
    return (size_t)(queue->top - queue->near) + sim_wheel_count(queue->far);
}
