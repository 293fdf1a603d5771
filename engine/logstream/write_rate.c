/* The write limit, after Camunda's documentation page "Configure flow control".
 *
 * One permitted rate covers all writes. It is the configured limit L, unless the ramp after the
 * start of a leadership or throttling gives less. Throttling decides once per `resolution`, from
 * the backlog B, the acceptable backlog A and the export rate E of the last five minutes: L while
 * 2B <= A, otherwise E * A / B, kept between the minimum and L.
 *
 * The documentation leaves the rest open; these are our choices. The ramp is linear. Unused
 * allowance is saved for at most one second. A batch is admitted whole while any allowance is left,
 * and what it takes beyond that is a debt. Clients leave half a second's allowance to the
 * partition's own writes, so that new commands cannot starve the processing of earlier ones. */
#include "seams/write_limiter.h"

#define EXPORT_WINDOW (5 * WG_MINUTE)
#define SAMPLE_INTERVAL (10 * WG_SECOND)
#define SAMPLES ((uint32_t)(EXPORT_WINDOW / SAMPLE_INTERVAL) + 2)

struct sample {
    wg_time at;
    wg_position exported;
};

struct wg_write_limiter {
    struct wg_env *env;
    const struct wg_write_limit_options *options;
    wg_time started, refilled, next_decision;
    int64_t allowance;  /* in records / WG_SECOND, so that rate * nanoseconds adds to it */
    uint32_t throttled; /* the rate that throttling permits */
    uint32_t rate;
    uint32_t oldest, sample_count; /* a ring */
    struct sample samples[SAMPLES];
};

static int64_t smaller(int64_t a, int64_t b) {
    return a < b ? a : b;
}

static int64_t larger(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* --- the export rate -------------------------------------------------------------------------- */

static struct sample sample_at(const struct wg_write_limiter *limiter, uint32_t index) {
    return limiter->samples[(limiter->oldest + index) % SAMPLES];
}

static void add_sample(struct wg_write_limiter *limiter, struct sample sample) {
    if (limiter->sample_count == SAMPLES) {
        limiter->oldest = (limiter->oldest + 1) % SAMPLES;
        limiter->sample_count--;
    }
    limiter->samples[(limiter->oldest + limiter->sample_count++) % SAMPLES] = sample;
}

/* Where exporting was five minutes ago, or at the start if that is later. Samples are only taken
 * when something is written, so the two around that moment may be far apart. */
static struct sample window_start(const struct wg_write_limiter *limiter, struct sample now) {
    wg_time at = now.at - EXPORT_WINDOW;
    struct sample before = sample_at(limiter, 0), after = now;
    if (before.at >= at) {
        return before;
    }
    for (uint32_t i = 1; i < limiter->sample_count; i++) {
        if (sample_at(limiter, i).at > at) {
            after = sample_at(limiter, i);
            break;
        }
        before = sample_at(limiter, i);
    }
    int64_t passed_ms = (at - before.at) / WG_MS, span_ms = (after.at - before.at) / WG_MS;
    int64_t records = (after.exported - before.exported) * passed_ms / larger(span_ms, 1);
    return (struct sample){at, before.exported + records};
}

/* In thousandths of a record per second. */
static int64_t export_rate(const struct wg_write_limiter *limiter, struct sample now) {
    struct sample start = window_start(limiter, now);
    int64_t records = smaller(larger(now.exported - start.exported, 0), INT32_MAX);
    return records * 1000000 / larger((now.at - start.at) / WG_MS, 1);
}

/* --- the permitted rate ----------------------------------------------------------------------- */

static uint32_t throttled_rate(const struct wg_write_limit_options *options, int64_t backlog,
                               int64_t exported_per_1000s) {
    int64_t acceptable = options->acceptable_backlog;
    if (2 * backlog <= acceptable) {
        return options->limit;
    }
    int64_t rate =
        smaller(exported_per_1000s, INT64_MAX / acceptable) * acceptable / backlog / 1000;
    return (uint32_t)smaller(larger(rate, options->minimum), options->limit);
}

static struct sample sample_now(const struct wg_env *env, struct wg_write_progress progress) {
    return (struct sample){env->now, larger(smaller(progress.exported, progress.written), 0)};
}

static void throttle(struct wg_write_limiter *limiter, struct wg_write_progress progress) {
    struct sample now = sample_now(limiter->env, progress);
    if (now.at - sample_at(limiter, limiter->sample_count - 1).at >= SAMPLE_INTERVAL) {
        add_sample(limiter, now);
    }
    if (now.at >= limiter->next_decision) {
        limiter->next_decision = now.at + limiter->options->resolution;
        limiter->throttled = throttled_rate(limiter->options, progress.written - now.exported,
                                            export_rate(limiter, now));
    }
}

static uint32_t permitted_rate(const struct wg_write_limiter *limiter) {
    const struct wg_write_limit_options *options = limiter->options;
    wg_time age = limiter->env->now - limiter->started;
    int64_t ramped =
        age >= options->ramp_up ? options->limit : options->limit * age / options->ramp_up;
    return (uint32_t)larger(smaller(ramped, limiter->throttled), 1);
}

/* --- the allowance ---------------------------------------------------------------------------- */

/* The rate may have changed since the last refill, so the mean of both counts. */
static void refill(struct wg_write_limiter *limiter) {
    int64_t before = limiter->rate;
    limiter->rate = permitted_rate(limiter);
    int64_t mean = (before + limiter->rate) / 2, full = limiter->rate * WG_SECOND;
    wg_time passed = limiter->env->now - limiter->refilled;
    bool fills = passed > (full - limiter->allowance) / mean;
    limiter->allowance = fills ? full : smaller(limiter->allowance + passed * mean, full);
    limiter->refilled = limiter->env->now;
}

struct wg_write_limiter *wg_write_limiter_new(struct wg_env *env,
                                              const struct wg_write_limit_options *options,
                                              struct wg_write_progress progress) {
    if (options->enabled == 0) {
        return NULL;
    }
    struct wg_write_limiter *limiter = wg_alloc(env, sizeof *limiter);
    *limiter = (struct wg_write_limiter){.env = env,
                                         .options = options,
                                         .started = env->now,
                                         .refilled = env->now,
                                         .next_decision = env->now + options->resolution,
                                         .throttled = options->limit};
    limiter->rate = permitted_rate(limiter);
    limiter->allowance = limiter->rate * WG_SECOND;
    add_sample(limiter, sample_now(env, progress));
    return limiter;
}

void wg_write_limiter_free(struct wg_write_limiter *limiter) {
    if (limiter != NULL) {
        wg_free(limiter->env, limiter, sizeof *limiter);
    }
}

bool wg_write_limiter_admits(struct wg_write_limiter *limiter, struct wg_write_progress progress,
                             bool from_client) {
    if (limiter->options->throttled != 0) {
        throttle(limiter, progress);
    }
    refill(limiter);
    return limiter->allowance > (from_client ? limiter->rate * WG_SECOND / 2 : 0);
}

void wg_write_limiter_charge(struct wg_write_limiter *limiter, uint32_t records) {
    limiter->allowance -= records * WG_SECOND;
}

uint32_t wg_write_limiter_rate(const struct wg_write_limiter *limiter) {
    return limiter->rate;
}
