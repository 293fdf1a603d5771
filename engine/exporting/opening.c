/* Opening the exporters of an active director.
 *
 *   documented   one after the other; who fails makes the director fail, see lifecycle.c
 *   with WG_QUIRK_OPEN_TRIED_AGAIN   who fails is opened again after 2, 4, 8, 10, 10 .. s, the
 * others meanwhile; records flow when all are open
 *
 * Invariant: timers of exporters that are open already run while others are waited for. */
#include "exporting/director_internal.h"

/* The next that may be opened now, who has not been tried yet first; `count` = none. */
static uint32_t find_next(const struct wg_director *director) {
    uint32_t due = director->count;
    for (uint32_t at = 0; at < director->count; at++) {
        const struct wg_container *container = &director->containers[director->order[at]];
        if (container->opened || container->open_at > director->env->now) {
            continue;
        }
        if (container->open_failures == 0) {
            return at;
        }
        due = due == director->count ? at : due;
    }
    return due;
}

__attribute__((noinline))
wg_time wg_director_next_open(const struct wg_director *director) {
    wg_time next = WG_TIME_NEVER;
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        const struct wg_container *container = &director->containers[i];
        bool waits = container->open_failures > 0 && container->open_at > director->env->now;
        if (waits && container->open_at < next) {
            next = container->open_at;
        }
    }
    return next;
}

__attribute__((noinline))
wg_status wg_director_open_step(struct wg_director *director, bool *ret_more) {
    uint32_t at = find_next(director);
    *ret_more = true;
    if (at < director->count) {
        wg_director_call(director, WG_PLUGIN_OPEN, director->order[at], 0);
        return WG_OK;
    }
    if (wg_exporter_timers_next(&director->timers) <= director->env->now) {
        struct wg_exporter_timer due = wg_exporter_timers_pop(&director->timers);
        wg_director_call(director, WG_PLUGIN_TIMER, due.container, due.timer);
        return WG_OK;
    }
    if (wg_director_next_open(director) != WG_TIME_NEVER) { /* who is due has had its turn above */
        *ret_more = false;
        return WG_OK;
    }
    return wg_director_go_live(director);
}

void wg_director_put_off(struct wg_director *director, struct wg_container *container) {
    container->open_failures++;
    container->open_at = director->env->now + wg_director_backoff(container->open_failures);
}

__attribute__((noinline))
void wg_director_opened(struct wg_director *director, struct wg_container *container,
                        const struct wg_plugin_return *returned) {
    container->opened = returned->result == WG_PLUGIN_OK;
    container->failed_open = !container->opened;
    if (container->opened) {
        container->open_failures = 0;
        wg_director_apply(director, container->exporter, returned);
    } else if (!wg_has_quirk(director->options, WG_QUIRK_OPEN_TRIED_AGAIN)) {
        wg_director_fail(director);
    } else {
        wg_director_put_off(director, container);
    }
}
