/* See model_timers.h. Timers are parsed here, so that a mistake of the engine's parser shows. */
#include "sim/run/cluster/model_timers.h"

#include "sim/base/memory.h"
#include "waggle/codec/process_model.h"

#include <stdio.h>
#include <time.h>

#define LARGEST_NUMBER 100000000
#define TEXT_BYTES 100

static void add(struct sim_judge_setup *setup, struct sim_judge_timer timer) {
    setup->timers = sim_must_realloc(setup->timers, (setup->timer_count + 1) * sizeof timer);
    setup->timers[setup->timer_count++] = timer;
}

static void add_wait(struct sim_judge_setup *setup, const char *id, wg_time after) {
    add(setup,
        (struct sim_judge_timer){
            .id = wg_bytes_str(id), .date_ms = -1, .duration_ms = after / WG_MS, .rounds = 1});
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

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/* Reads a number with up to three decimals, and returns it multiplied by 1,000. */
static int64_t take_thousandths(const char **at) {
    int64_t number = 0;
    for (; is_digit(**at) && number < LARGEST_NUMBER; (*at)++) {
        number = number * 10 + (**at - '0');
    }
    number *= 1000;
    if (**at == '.') {
        (*at)++;
        for (int64_t unit = 100; unit > 0 && is_digit(**at); unit /= 10, (*at)++) {
            number += unit * (**at - '0');
        }
    }
    return number;
}

static int64_t seconds_of(char unit, bool is_time) {
    if (!is_time) {
        return unit == 'D' ? 86400 : 0;
    }
    return unit == 'H' ? 3600 : unit == 'M' ? 60 : unit == 'S' ? 1 : 0;
}

/* Days, hours, minutes and seconds, as in "P1DT2H"; -1 for anything else. */
static int64_t duration_ms(const char *at) {
    if (*at != 'P') {
        return -1;
    }
    int64_t ms = 0;
    bool is_time = false;
    for (at++; *at != '\0'; at++) {
        int64_t number = take_thousandths(&at);
        if (*at == 'T') {
            is_time = true;
        } else if (seconds_of(*at, is_time) > 0) {
            ms += number * seconds_of(*at, is_time);
        } else {
            return -1;
        }
    }
    return ms;
}

/* As in "2024-02-29T12:00:00.5+01:00"; negative for anything else. */
static int64_t date_ms(const char *text) {
    struct tm date = {0}, offset = {0};
    const char *at = strptime(text, "%Y-%m-%dT%H:%M:", &date);
    if (at == NULL) {
        return -1;
    }
    int64_t ms = (int64_t)timegm(&date) * 1000 + take_thousandths(&at);
    const char *end = *at == '+' || *at == '-' ? strptime(at + 1, "%H:%M", &offset) : NULL;
    if (end != NULL && *end == '\0') {
        return ms + (offset.tm_hour * 60 + offset.tm_min) * (*at == '+' ? -60000 : 60000);
    }
    return strcmp(at, "Z") == 0 ? ms : -1;
}

/* Only a cron expression for every few seconds. */
static bool read_cron(const char *at, struct sim_judge_timer *timer) {
    if (strncmp(at, "*/", 2) != 0) {
        return false;
    }
    at += 2;
    timer->duration_ms = take_thousandths(&at);
    timer->is_aligned = true;
    return strcmp(at, " * * * * *") == 0 && timer->duration_ms > 0 &&
           60000 % timer->duration_ms == 0;
}

/* As in "R3/PT15S" or "R/2024-02-29T12:00:00Z/P1D". */
static bool read_cycle(char *text, struct sim_judge_timer *timer) {
    char *interval = strrchr(text, '/');
    const char *at = text + 1;
    timer->rounds = -1;
    if (*text != 'R' || interval == NULL) {
        return read_cron(text, timer);
    }
    timer->rounds = is_digit(*at) ? take_thousandths(&at) / 1000 : -1;
    timer->duration_ms = duration_ms(interval + 1);
    *interval = '\0';
    timer->date_ms = at == interval ? -1 : date_ms(at + 1);
    return timer->rounds != 0 && timer->duration_ms >= 0 && (at == interval || timer->date_ms >= 0);
}

static bool copy_property(const struct wg_model *model, uint32_t element,
                          enum wg_model_property name, char *text) {
    struct wg_bytes found = wg_model_property(model, element, name);
    return found.len > 0 &&
           snprintf(text, TEXT_BYTES, "%.*s", (int)found.len, (const char *)found.ptr) < TEXT_BYTES;
}

static bool read_timer(const struct wg_model *model, uint32_t element,
                       struct sim_judge_timer *timer) {
    char text[TEXT_BYTES];
    if (copy_property(model, element, WG_PROP_DURATION, text)) {
        timer->duration_ms = duration_ms(text);
        return timer->duration_ms >= 0;
    }
    if (copy_property(model, element, WG_PROP_DATE, text)) {
        timer->date_ms = date_ms(text);
        return timer->date_ms >= 0;
    }
    return copy_property(model, element, WG_PROP_CYCLE, text) && read_cycle(text, timer);
}

static void add_model(struct sim_judge_setup *setup, struct wg_model model) {
    for (uint32_t i = 0; i < model.count; i++) {
        struct wg_model_element element = wg_model_at(&model, i);
        if (wg_model_event_of(&element) != WG_ON_TIMER) {
            continue;
        }
        struct sim_judge_timer timer = {.id = wg_model_id(&model, i),
                                        .date_ms = -1,
                                        .duration_ms = element.number,
                                        .rounds = 1};
        timer.is_computed = wg_model_is_general(&model) && !read_timer(&model, i, &timer);
        add(setup, timer);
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
