/* See model_timers.h. Durations are parsed here, so that a mistake of the engine's parser shows. */
#include "sim/cluster/model_timers.h"

#include "sim/base/memory.h"
#include "waggle/codec/process_model.h"

#define LARGEST_NUMBER 100000000

static void add(struct sim_judge_setup *setup, struct sim_judge_timer timer) {
    setup->timers = sim_must_realloc(setup->timers, (setup->timer_count + 1) * sizeof timer);
    setup->timers[setup->timer_count++] = timer;
}

static void add_wait(struct sim_judge_setup *setup, const char *id, wg_time after) {
    add(setup, (struct sim_judge_timer){wg_bytes_str(id), after / WG_MS, false});
}

static void add_step(void *ctx, const struct sim_process_step *step) {
    if (step->kind == SIM_STEP_TIMER) {
        add_wait(ctx, step->id, step->after);
    }
    for (uint32_t i = 0; i < step->boundary_count; i++) {
        if (step->boundaries[i].timer != NULL) {
            add_wait(ctx, step->boundaries[i].timer, step->boundaries[i].after);
        }
    }
}

static int64_t seconds_of(uint8_t unit, bool is_time) {
    if (!is_time) {
        return unit == 'D' ? 86400 : 0;
    }
    return unit == 'H' ? 3600 : unit == 'M' ? 60 : unit == 'S' ? 1 : 0;
}

/* Whole days, hours, minutes and seconds, as in "P1DT2H", from `at` on; -1 for anything else. */
static int64_t duration_ms(struct wg_bytes text, uint32_t at) {
    if (at >= text.len || text.ptr[at] != 'P') {
        return -1;
    }
    int64_t seconds = 0, number = 0;
    bool is_time = false;
    for (at++; at < text.len; at++) {
        uint8_t c = text.ptr[at];
        if (c >= '0' && c <= '9' && number < LARGEST_NUMBER) {
            number = number * 10 + (c - '0');
        } else if (c == 'T') {
            is_time = true;
        } else if (seconds_of(c, is_time) > 0) {
            seconds += number * seconds_of(c, is_time);
            number = 0;
        } else {
            return -1;
        }
    }
    return seconds * 1000;
}

/* The interval of a cycle such as "R3/PT15S". */
static int64_t interval_ms(struct wg_bytes cycle) {
    const uint8_t *slash = cycle.ptr[0] == 'R' ? memchr(cycle.ptr, '/', cycle.len) : NULL;
    return slash == NULL ? -1 : duration_ms(cycle, (uint32_t)(slash - cycle.ptr) + 1);
}

static void add_model(struct sim_judge_setup *setup, struct wg_model model) {
    for (uint32_t i = 0; i < model.count; i++) {
        struct wg_model_element element = wg_model_at(&model, i);
        if (wg_model_event_of(&element) != WG_ON_TIMER) {
            continue;
        }
        struct wg_bytes cycle = wg_model_property(&model, i, WG_PROP_CYCLE);
        struct wg_bytes duration = wg_model_property(&model, i, WG_PROP_DURATION);
        int64_t ms = !wg_model_is_general(&model) ? element.number
                     : cycle.len > 0              ? interval_ms(cycle)
                                                  : duration_ms(duration, 0);
        add(setup, (struct sim_judge_timer){wg_model_id(&model, i), ms, cycle.len > 0});
    }
}

void sim_model_timers(const struct sim_scenario *scenario, struct sim_judge_setup *setup) {
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        const struct sim_process *process = &scenario->processes[i];
        if (process->form != NULL) {
            add_model(setup, wg_model_on(wg_bytes_of(process->form, process->form_len)));
        } else {
            sim_process_walk(&process->steps, add_step, setup);
        }
    }
}
