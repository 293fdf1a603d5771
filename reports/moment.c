/* See moment.h. */
#include "reports/moment.h"

#include "reports/stored/members.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MOMENTS_NAMED 3u
#define TENTH_NS 100000000

static const char *const timer_words[WG_TIMERS] = {"before the next backup", "after a burst",
                                                   "after a distribution"};

void wg_moment_add(struct wg_run_result *run, const char *name, int64_t at_ns, int64_t earliest_ns,
                   int64_t latest_ns) {
    run->moments = sim_must_realloc(run->moments, (run->moment_count + 1) * sizeof *run->moments);
    run->moments[run->moment_count++] =
        (struct wg_moment){sim_must_copy(name), at_ns, earliest_ns, latest_ns, {0}};
}

void wg_moments_free(struct wg_run_result *run) {
    wg_run_result_done(
        &(struct wg_run_result){.moments = run->moments, .moment_count = run->moment_count});
}

#define OWNER struct wg_moment
const struct wg_shape wg_moment_shape = SHAPE(
    {FIELD(name), OR_EMPTY},
    {FIELD(at_ns), NATURAL},
    {FIELD(earliest_ns), NATURAL},
    {FIELD(latest_ns), NATURAL},
    {NAMED("before_backup_ns", distance_ns[WG_TIMER_BACKUP]), OPTIONAL, NATURAL},
    {NAMED("after_burst_ns", distance_ns[WG_TIMER_BURST]), OPTIONAL, NATURAL},
    {NAMED("after_distribution_ns", distance_ns[WG_TIMER_DISTRIBUTION]), OPTIONAL, NATURAL});
#undef OWNER

json_t *wg_moments_to_json(const struct wg_run_result *run) {
    uint32_t count = run->moment_count;
    return count > 0 ? wg_shape_write_all(&wg_moment_shape, run->moments, count) : nullptr;
}

/* Rounds down, so that a moment just before a timer's tick does not look like the tick. */
struct wg_phrase wg_moment_time(int64_t ns) {
    int64_t tenths = ns / TENTH_NS;
    if (ns > 0 && tenths < 10) {
        return wg_span(ns);
    }
    return tenths % 10 == 0 ? wg_phrase("%" PRId64 " s", tenths / 10)
                            : wg_phrase("%" PRId64 ".%" PRId64 " s", tenths / 10, tenths % 10);
}

static struct wg_phrase list_of(const struct wg_run_result *run, bool of_ranges) {
    struct wg_phrase text = {""};
    uint32_t count = run->moment_count;
    for (uint32_t i = 0; i < count && i < MOMENTS_NAMED; i++) {
        const struct wg_moment *moment = &run->moments[i];
        wg_phrase_add(&text, "%s%.40s ", wg_joint(i, count), moment->name);
        if (of_ranges) {
            wg_phrase_add(&text, "between %s and %s", wg_moment_time(moment->earliest_ns).text,
                          wg_moment_time(moment->latest_ns).text);
        } else {
            wg_phrase_add(&text, "at %s", wg_moment_time(moment->at_ns).text);
        }
    }
    if (count > MOMENTS_NAMED) {
        wg_phrase_add(&text, " and %u more", count - MOMENTS_NAMED);
    }
    return text;
}

struct wg_phrase wg_moments_phrase(const struct wg_run_result *run) {
    return list_of(run, false);
}

struct wg_phrase wg_moment_ranges_phrase(const struct wg_run_result *run) {
    return list_of(run, true);
}

struct wg_phrase wg_relative_moment(const struct wg_run_result *run, const char *figure) {
    const int64_t *distances = run->moments->distance_ns;
    bool is_discarded = strncmp(figure, "discarded", strlen("discarded")) == 0;
    bool is_repeated = strcmp(figure, "storedTwice") == 0 || strcmp(figure, "deliveredAgain") == 0;
    enum wg_timer timer = is_discarded                                    ? WG_TIMER_BACKUP
                          : is_repeated && distances[WG_TIMER_BURST] == 0 ? WG_TIMER_DISTRIBUTION
                                                                          : WG_TIMER_BURST;
    return distances[timer] > 0
               ? wg_phrase("%s %s", wg_span(distances[timer]).text, timer_words[timer])
               : (struct wg_phrase){""};
}

struct wg_phrase wg_worst_moments_phrase(const struct wg_run_result *run, const char *figure) {
    struct wg_phrase text = wg_moments_phrase(run), relative = wg_relative_moment(run, figure);
    if (relative.text[0] != '\0') {
        wg_phrase_add(&text, " (%s%s)", run->moment_count > 1 ? "the first " : "", relative.text);
    }
    return text;
}
