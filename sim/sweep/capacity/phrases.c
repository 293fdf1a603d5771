/* The figures in words, which the text and the page share. */
#include "sim/sweep/capacity/answer.h"

#include "sim/run/cluster/costs.h"

#define HOUR 3600.0
#define DAY (24 * HOUR)
#define YEAR CAPACITY_YEAR
#define BRIEF_LIFETIME 60.0
#define DAYS_FROM (3 * DAY)

struct wg_phrase capacity_size(double bytes) {
    return bytes < 0 ? wg_phrase("%s", bytes == CAPACITY_NEVER ? "unbounded" : "unknown")
                     : wg_size((uint64_t)bytes);
}

/* For a size that must suffice: rounded up to what capacity_size shows. */
static struct wg_phrase need_of(double bytes) {
    double unit = 1;
    while (bytes >= 1024 * unit && unit < 0x1p40) {
        unit *= 1024;
    }
    return capacity_size(bytes < 1024 ? bytes : round_up(round_up(10 * bytes / unit) * unit / 10));
}

/* With a decimal where whole units would be too coarse. */
struct wg_phrase capacity_time(double seconds) {
    if (seconds < 0) {
        return wg_phrase("%s", seconds == CAPACITY_NEVER ? "never" : "unknown");
    }
    if (seconds >= 2 * YEAR) {
        return wg_phrase("%.1f years", seconds / YEAR);
    }
    if (seconds >= DAYS_FROM) {
        return wg_phrase("%.1f days", seconds / DAY);
    }
    uint64_t tenths = (uint64_t)(seconds / HOUR * 10 + 0.5);
    return tenths > 100 && tenths % 10 != 0 ? wg_phrase("%.1f h", (double)tenths / 10)
                                            : wg_span((int64_t)(seconds + 0.5) * WG_SECOND);
}

/* For a time that must not be exceeded: rounded down to what capacity_time shows. */
static struct wg_phrase time_limit_of(double seconds) {
    double unit = seconds >= 2 * YEAR   ? YEAR / 10
                  : seconds >= DAYS_FROM ? DAY / 10
                  : seconds >= 2 * HOUR ? HOUR / 10
                  : seconds >= 600      ? 60
                  : seconds >= 120      ? 6
                                        : 1;
    return capacity_time(round_down(seconds / unit) * unit);
}

struct wg_phrase capacity_count(double count) {
    return count < 10 ? wg_phrase("%.2g", count) : wg_count((uint64_t)(count + 0.5));
}

const char *capacity_holder_name(enum capacity_holder holder) {
    static const char *const names[CAPACITY_HOLDERS] = {"continuous backups", "exporters",
                                                        "the next snapshot"};
    return names[holder];
}

/* " (range: 40 s to 70 s)", or nothing. */
static struct wg_phrase range_phrase(const struct capacity_forecast *f, enum capacity_ranged figure,
                                     struct wg_phrase (*format)(double value)) {
    struct capacity_range range = f->ranges[figure];
    return range.is_wide
               ? wg_phrase(" (range: %s to %s)", format(range.low).text, format(range.high).text)
               : (struct wg_phrase){""};
}

struct wg_phrase capacity_unbounded_cause(const struct capacity_answer *answer) {
    if (answer->rates.stays_paused) {
        return wg_phrase("no step resumes exporting");
    }
    if (answer->rates.never_acknowledges != nullptr) {
        return wg_phrase("the exporter %s never acknowledges", answer->rates.never_acknowledges);
    }
    if (answer->forecast.is_overloaded) {
        return wg_phrase("exporting is slower than the load");
    }
    return answer->forecast.held[CAPACITY_BACKUPS] == CAPACITY_NEVER
               ? wg_phrase("continuous backups have no schedule")
               : capacity_growth_cause(&answer->rates.state);
}

struct wg_phrase capacity_instances_phrase(const struct capacity_answer *answer) {
    const struct capacity_state *state = &answer->rates.state;
    if (state->growth > 0) {
        return wg_phrase("%s, so the state grows by %s a day per broker",
                         capacity_growth_cause(state).text,
                         capacity_size(DAY * state->growth).text);
    }
    if (!state->is_stated && state->lifetime < BRIEF_LIFETIME) {
        return wg_phrase("assumed to end within %s, without waiting for users or messages; if "
                         "they stay open, set --lifetime or `workload.lifetime`",
                         state->lifetime < 10 ? "seconds" : "a minute");
    }
    return wg_phrase("%s, each with %s of state for %s (%s)", capacity_count(state->open).text,
                     capacity_size(state->bytes_each).text, capacity_time(state->lifetime).text,
                     state->is_stated ? "as stated" : "by timers and `answers`");
}

static struct capacity_figure steady_figure(const struct capacity_answer *answer) {
    const struct capacity_forecast *f = &answer->forecast;
    struct wg_phrase detail = {""};
    if (f->steady == CAPACITY_NEVER) {
        detail = wg_phrase("because %s", capacity_unbounded_cause(answer).text);
    } else if (f->steady >= 0 && capacity_note_against_size(answer) != 0) {
        detail = wg_phrase("per broker (snapshots: %s)", capacity_size(f->snapshots).text);
    } else if (f->steady >= 0) {
        detail = wg_phrase("of %s per broker (snapshots: %s)",
                           wg_size(answer->scenario->cluster.disk_bytes).text,
                           capacity_size(f->snapshots).text);
    }
    if (f->ranges[CAPACITY_STEADY].is_wide) {
        wg_phrase_add(&detail, "; from %s up to %s with the worst timing",
                      capacity_size(f->ranges[CAPACITY_STEADY].low).text,
                      capacity_size(f->steady_at_most).text);
    } else if (f->steady >= 0 && f->steady_at_most > 1.02 * f->steady) {
        wg_phrase_add(&detail, "; up to %s with the worst timing",
                      capacity_size(f->steady_at_most).text);
    }
    return (struct capacity_figure){"steady disk use", capacity_size(f->steady), detail};
}

static struct capacity_figure longest_figure(const struct capacity_forecast *f) {
    struct wg_phrase value = capacity_time(f->longest_outage), detail = {""};
    if (f->longest_outage == 0 || f->full_without_outage >= 0) {
        value = wg_phrase("none");
        detail = wg_phrase("because the disks are full even without one");
    } else if (f->longest_outage > 0) {
        detail = wg_phrase("until commands are rejected%s",
                           range_phrase(f, CAPACITY_LONGEST_OUTAGE, capacity_time).text);
    }
    if (f->safe_outage > 0) {
        wg_phrase_add(&detail, "; none are if it ends within %s",
                      time_limit_of(f->safe_outage).text);
    }
    return (struct capacity_figure){"longest outage", value, detail};
}

static struct capacity_figure catch_up_figure(const struct capacity_forecast *f) {
    struct wg_phrase value = capacity_time(f->catch_up);
    struct wg_phrase detail = wg_phrase("after an outage of %s", capacity_time(f->outage).text);
    struct wg_phrase range = range_phrase(f, CAPACITY_CATCH_UP, capacity_time);
    struct wg_phrase with_room = range_phrase(f, CAPACITY_CATCH_UP_WITH_ROOM, capacity_time);
    if (f->catch_up_with_room == CAPACITY_NEVER) {
        detail = wg_phrase("because exporting is slower than the load");
    } else if (f->catch_up == CAPACITY_UNKNOWN && f->catch_up_with_room >= 0) {
        value = capacity_time(f->catch_up_with_room);
        wg_phrase_add(&detail, ", with large enough disks%s", with_room.text);
    } else if (f->catch_up_with_room >= 0 &&
               (f->fills_disk || f->catch_up < f->catch_up_with_room)) {
        if (f->catch_up == CAPACITY_NEVER) { /* some clusters recover from a full disk */
            value = wg_phrase("possibly never");
        }
        wg_phrase_add(&detail, ", which fills the disks%s; %s with large enough disks%s",
                      range.text, capacity_time(f->catch_up_with_room).text, with_room.text);
    } else {
        wg_phrase_add(&detail, "%s", range.text);
    }
    return (struct capacity_figure){"catch-up", value, detail};
}

static struct capacity_figure needed_figure(const struct capacity_forecast *f) {
    struct wg_phrase detail = {""};
    if (f->disk_needed >= 0) {
        bool for_backups = f->held[CAPACITY_BACKUPS] > f->outage;
        detail = wg_phrase("per broker%s (%s used, %s kept free)",
                           for_backups     ? " for the log between two backups"
                           : f->outage > 0 ? " for that outage"
                                           : "",
                           capacity_size(f->peak).text,
                           capacity_size(f->disk_needed - f->peak).text);
    }
    if (f->exact_peak >= 0 && f->peak > 1.1 * f->exact_peak) {
        wg_phrase_add(&detail, "; the exact run has better timing and uses %s%s",
                      capacity_size(f->exact_peak).text,
                      range_phrase(f, CAPACITY_EXACT_PEAK, capacity_size).text);
    }
    return (struct capacity_figure){"disk size needed", need_of(f->disk_needed), detail};
}

static struct capacity_figure volume_figure(const struct capacity_volume *volume) {
    const char *what = volume->needed >= 0                ? "of documents"
                       : volume->needed == CAPACITY_NEVER ? "growth"
                                                          : "size";
    struct wg_phrase detail =
        wg_phrase("%s%s; the volumes of the service %s hold %s", what,
                  volume->has_replicas ? " with their replicas" : "", volume->service->id,
                  wg_size(volume->service->disk_bytes).text);
    if (volume->full_after >= 0) {
        wg_phrase_add(&detail, ", and are full after %s", capacity_time(volume->full_after).text);
    }
    return (struct capacity_figure){"search engine", need_of(volume->needed), detail};
}

static struct capacity_figure backups_figure(const struct capacity_backups *backups) {
    struct wg_phrase each = capacity_size(backups->each);
    return (struct capacity_figure){
        "backup store", need_of(backups->all),
        backups->kept < 0
            ? wg_phrase("because no backup is deleted; each has about %s", each.text)
            : wg_phrase("for up to %s of about %s each, without compression",
                        wg_counted((uint64_t)backups->kept, "backup").text, each.text)};
}

/* `note` may be 0. */
static struct capacity_figure qualified(struct capacity_figure figure, uint32_t note) {
    if (note != 0 && figure.detail.text[0] != '\0') {
        wg_phrase_add(&figure.detail, "; but see note %u", note);
    }
    return figure;
}

uint32_t capacity_figures_of(const struct capacity_answer *answer,
                             struct capacity_figure figures[static CAPACITY_FIGURES]) {
    struct capacity_forecast stated = capacity_stated_forecast(answer);
    uint32_t count = 0, against_size = capacity_note_against_size(answer);
    uint32_t against_use = capacity_note_against(answer, SIM_CAVEAT_DISK);
    figures[count++] = steady_figure(answer);
    if (against_use != 0 && answer->forecast.steady >= 0) {
        figures[0].detail = wg_phrase("because of note %u", against_use);
        figures[0].value = wg_phrase("unknown");
    }
    if (answer->scenario->exporter_count > 0) {
        figures[count++] = qualified(longest_figure(&stated),
                                     capacity_note_against(answer, SIM_CAVEAT_OUTAGE));
        if (against_size != 0) {
            figures[count - 1].detail = wg_phrase("because of note %u", against_size);
        }
        figures[count++] = catch_up_figure(&stated);
    }
    figures[count++] = qualified(needed_figure(&answer->forecast), against_use);
    for (uint32_t i = 0; i < answer->stores.volume_count; i++) {
        figures[count++] = volume_figure(&answer->stores.volumes[i]);
    }
    if (answer->stores.has_backups) {
        figures[count++] = backups_figure(&answer->stores.backups);
        figures[count++] = (struct capacity_figure){
            "restore discards", capacity_time(answer->stores.backups.discarded),
            wg_phrase("of work at most, if every backup succeeds")};
    }
    return count;
}

struct wg_phrase capacity_steady_sink_phrase(const struct capacity_answer *answer,
                                             const struct wg_growth *sink) {
    uint32_t note = capacity_note_against(answer, SIM_CAVEAT_SINK);
    return note != 0 && sink->state == WG_GROWTH_MEASURED && sink->retention == WG_STEADY_UNKNOWN
               ? wg_phrase("unknown (see note %u)", note)
               : wg_steady_phrase(sink);
}

const char *capacity_copies_phrase(enum capacity_copies copies) {
    static const char *const phrases[] = {
        [CAPACITY_COPIES_UNKNOWN] = "unknown",
        [CAPACITY_STORES_ONCE] = "none; the sink keeps one copy of each record",
        [CAPACITY_STORES_TWICE] = "up to as many as are delivered again"};
    return phrases[copies];
}

struct wg_phrase capacity_failure_phrase(const struct capacity_answer *answer) {
    if (capacity_duplicates_of(answer->scenario, &answer->rates, 0).needs_restart) {
        return wg_phrase("if a broker with %s restarts, and exporting resumes from a snapshot",
                         wg_counted(answer->rates.replicas, "partition").text);
    }
    return wg_phrase("if a broker that leads %s fails",
                     wg_counted(sim_partitions_led(&answer->scenario->cluster), "partition").text);
}
