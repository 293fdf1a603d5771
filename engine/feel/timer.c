/* When a timer is due: after a duration, at a date, or again and again. */
#include "feel/calendar.h"

static int64_t epoch_ms(struct feel_value instant) {
    return (instant.ticks - instant.offset) / FEEL_MILLISECOND;
}

int64_t wg_feel_timer_next(const struct wg_feel_timer *timer, int64_t last_ms) {
    if (timer->cron[0] != 0) {
        return feel_cron_next(timer->cron, last_ms);
    }
    struct feel_value due =
        feel_later(feel_utc(last_ms), feel_temporal(FEEL_PERIOD, timer->months));
    due = feel_later(due, feel_temporal(FEEL_DURATION, timer->interval_ms * FEEL_MILLISECOND));
    return due.kind == FEEL_NULL ? INT64_MAX : epoch_ms(due);
}

static bool set_interval(struct wg_feel_timer *timer, struct feel_value value, int64_t now_ms) {
    struct feel_interval interval = {0};
    if (value.kind == FEEL_DURATION) {
        interval.ticks = value.ticks;
    } else if (value.kind == FEEL_PERIOD) {
        interval.months = value.ticks;
    } else if (value.kind != FEEL_TEXT || !feel_parse_interval(feel_trim(value.text), &interval)) {
        return false;
    }
    timer->months = interval.months;
    timer->interval_ms = interval.ticks / FEEL_MILLISECOND;
    timer->due_ms = wg_feel_timer_next(timer, now_ms);
    return timer->due_ms != INT64_MAX;
}

static bool set_date(struct wg_feel *feel, struct wg_feel_result *result, struct feel_value value) {
    /* A text has to say where its clock is; a local date and time is the broker's, which is UTC. */
    bool was_text = value.kind == FEEL_TEXT;
    if (was_text) {
        value = feel_parse_temporal(feel, FEEL_DATE_TIME, feel_trim(value.text));
    }
    if (value.kind != FEEL_DATE_TIME || (was_text && !value.has_offset)) {
        return false;
    }
    value.has_offset = true;
    result->timer.due_ms = epoch_ms(value);
    result->text = feel_stored_text(feel, value);
    return true;
}

static bool set_cycle(struct wg_feel *feel, struct wg_feel_result *result, struct wg_bytes text,
                      int64_t now_ms) {
    struct wg_feel_timer *timer = &result->timer;
    struct wg_reader r = wg_reader_on(text);
    timer->repetitions = -1;
    if (!feel_take(&r, 'R')) {
        timer->due_ms =
            feel_parse_cron(text, timer->cron) ? feel_cron_next(timer->cron, now_ms) : INT64_MAX;
        return timer->due_ms != INT64_MAX;
    }
    if (!feel_take(&r, '/')) {
        int64_t count = feel_read_count(&r);
        if (count < 0 || count > INT32_MAX || !feel_take(&r, '/')) {
            return false;
        }
        timer->repetitions = (int32_t)count;
    }
    /* From the end, since the name of the start's zone has a slash, too. */
    uint32_t start = (uint32_t)(r.at - text.ptr), interval = text.len;
    while (text.ptr[interval - 1] != '/') {
        interval--;
    }
    return set_interval(timer, feel_text(feel_slice(text, interval, text.len)), now_ms) &&
           (interval == start ||
            set_date(feel, result, feel_text(feel_slice(text, start, interval - 1))));
}

bool feel_timer(struct wg_feel *feel, struct feel_value value, enum wg_feel_want want,
                int64_t now_ms, struct wg_feel_result *result) {
    result->timer = (struct wg_feel_timer){.repetitions = 1};
    if (want == WG_FEEL_DURATION) {
        return set_interval(&result->timer, value, now_ms);
    }
    if (want == WG_FEEL_DATE_TIME) {
        return set_date(feel, result, value);
    }
    return value.kind == FEEL_TEXT && set_cycle(feel, result, feel_trim(value.text), now_ms);
}
