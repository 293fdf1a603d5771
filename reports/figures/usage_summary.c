/* Finds the worst usage among runs, and gives it as JSON and in phrases. */
#include "reports/figures/usage_summary.h"

#include "reports/text.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <jansson.h>

/* Below these, a run is an ordinary test and its summary stays short. */
#define NOTABLE_DISK_BYTES (UINT64_C(256) << 20)
#define NOTABLE_STATE_BYTES (UINT64_C(1) << 20)
#define NOTABLE_BACKLOG_NS INT64_C(30000000000)
#define NOTABLE_BACKLOG_RECORDS 1000u

static const struct wg_broker_usage *largest_of(const struct wg_usage_summary *summary) {
    return &summary->largest->usage->brokers[summary->largest_broker];
}

static void add_brokers(struct wg_usage_summary *summary, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->usage->broker_count; i++) {
        const struct wg_broker_usage *broker = &run->usage->brokers[i];
        if (summary->largest == NULL || broker->disk.peak > largest_of(summary)->disk.peak) {
            summary->largest = run;
            summary->largest_broker = i;
        }
        if (broker->state.peak > summary->state_bytes) {
            summary->state_bytes = broker->state.peak;
        }
        if (broker->snapshots.peak > summary->snapshot_bytes) {
            summary->snapshot_bytes = broker->snapshots.peak;
        }
    }
}

static bool is_notable(const struct wg_backlog *backlog) {
    return backlog->until_ns - backlog->from_ns >= NOTABLE_BACKLOG_NS &&
           backlog->records >= NOTABLE_BACKLOG_RECORDS;
}

static bool is_slower(const struct wg_backlog *a, const struct wg_backlog *b) {
    if (a->caught_up != b->caught_up) {
        return !a->caught_up;
    }
    if (is_notable(a) != is_notable(b)) {
        return is_notable(a);
    }
    if ((a->waited_for == NULL) != (b->waited_for == NULL)) {
        return a->waited_for == NULL; /* the cause, not those that it held up */
    }
    return a->until_ns - a->recovery_ns > b->until_ns - b->recovery_ns;
}

static void add_backlogs(struct wg_usage_summary *summary, const struct wg_run_result *run) {
    bool behind = false;
    for (uint32_t i = 0; i < run->usage->backlog_count; i++) {
        const struct wg_backlog *backlog = &run->usage->backlogs[i];
        behind = behind || !backlog->caught_up;
        if (summary->backlog == NULL || is_slower(backlog, summary->backlog)) {
            summary->slowest = run;
            summary->backlog = backlog;
        }
    }
    summary->behind_runs += behind;
}

void wg_usage_summary_add(struct wg_usage_summary *summary, const struct wg_run_result *run) {
    const struct wg_usage *usage = run->usage;
    if (usage == NULL) {
        return;
    }
    summary->runs++;
    add_brokers(summary, run);
    add_backlogs(summary, run);
    if (usage->full.periods > 0 &&
        (summary->full_runs++ == 0 ||
         usage->full.total_ns > summary->longest_full->usage->full.total_ns)) {
        summary->longest_full = run;
    }
    summary->requests.sent += usage->requests.sent;
    summary->requests.timed_out += usage->requests.timed_out;
    summary->requests.rejected_creations += usage->requests.rejected_creations;
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        summary->requests.rejected[kind] += usage->requests.rejected[kind];
    }
}

bool wg_usage_rejects_load(const struct wg_usage_summary *summary) {
    bool any = false;
    for (uint32_t kind = 0; kind < WG_REJECTED_NOT_LEADER; kind++) {
        any = any || summary->requests.rejected[kind] > 0;
    }
    return any;
}

bool wg_usage_disk_stands_out(const struct wg_usage_summary *summary) {
    if (summary->largest == NULL) {
        return false;
    }
    uint64_t peak = largest_of(summary)->disk.peak;
    return summary->full_runs > 0 || peak >= NOTABLE_DISK_BYTES ||
           peak >= summary->largest->usage->disk_bytes / 2 ||
           summary->state_bytes >= NOTABLE_STATE_BYTES;
}

bool wg_usage_backlog_stands_out(const struct wg_usage_summary *summary) {
    return summary->backlog != NULL && is_notable(summary->backlog);
}

/* --- words ------------------------------------------------------------------------------------ */

struct wg_phrase wg_full_time_phrase(const struct wg_full_time *full) {
    struct wg_phrase from = wg_clock(full->from_ns > 0 ? full->from_ns : 0);
    struct wg_phrase until =
        full->at_end ? wg_phrase("the end of the run") : wg_clock(full->until_ns);
    if (full->periods == 1) {
        return wg_phrase("from %s to %s (%s)", from.text, until.text, wg_span(full->total_ns).text);
    }
    return wg_phrase("between %s and %s (%s in %s)", from.text, until.text,
                     wg_span(full->total_ns).text, wg_counted(full->periods, "period").text);
}

const char *wg_rejection_phrase(enum wg_rejection kind) {
    static const char *const phrases[WG_REJECTION_KINDS] = {
        "disk full", "request limit", "write limit", "append limit", "not the leader", "other"};
    return phrases[kind];
}

struct wg_phrase wg_rejections_phrase(const struct wg_request_usage *requests) {
    struct wg_phrase phrase = {""};
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        if (requests->rejected[kind] > 0) {
            wg_phrase_add(&phrase, "%s%s %s", phrase.text[0] == '\0' ? "" : ", ",
                          wg_rejection_phrase(kind), wg_count(requests->rejected[kind]).text);
        }
    }
    return phrase;
}

struct wg_phrase wg_backlog_phrase(const struct wg_backlog *backlog) {
    if (!backlog->caught_up) {
        return wg_phrase("%s had not caught up when the run ended at %s", backlog->exporter,
                         wg_clock(backlog->until_ns).text);
    }
    return wg_phrase("%s caught up %s after %s at %s", backlog->exporter,
                     wg_span(backlog->until_ns - backlog->recovery_ns).text,
                     backlog->after_pause    ? "the pause ended"
                     : backlog->after_outage ? "the outage ended"
                                             : "its backlog peaked",
                     wg_clock(backlog->recovery_ns).text);
}

struct wg_phrase wg_usage_seed_phrase(const struct wg_usage_summary *summary,
                                      const struct wg_run_result *run) {
    return summary->runs > 1 ? wg_phrase("; seed %" PRIu64, run->seed) : wg_phrase("%s", "");
}

static struct wg_phrase full_brokers(const struct wg_usage *usage) {
    uint32_t count = 0, last = 0;
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        count += usage->brokers[i].full.periods > 0;
        last = usage->brokers[i].full.periods > 0 ? i : last;
    }
    return count == 1                     ? wg_phrase("broker %u", last)
           : count == usage->broker_count ? wg_phrase("all %u brokers", count)
                                          : wg_phrase("%u of %u brokers", count,
                                                      usage->broker_count);
}

struct wg_phrase wg_usage_full_line(const struct wg_usage_summary *summary) {
    const struct wg_usage *usage = summary->longest_full->usage;
    struct wg_phrase line = wg_phrase("disk full");
    if (summary->runs > 1) {
        wg_phrase_add(&line, " in %u of %u runs, longest", summary->full_runs, summary->runs);
    }
    wg_phrase_add(&line, " on %s %s%s", full_brokers(usage).text,
                  wg_full_time_phrase(&usage->full).text,
                  wg_usage_seed_phrase(summary, summary->longest_full).text);
    return line;
}

struct wg_phrase wg_usage_rejected_line(const struct wg_usage_summary *summary) {
    const struct wg_request_usage *requests = &summary->requests;
    struct wg_phrase line =
        wg_phrase("rejected: %s of %s", wg_count(wg_rejected_total(requests)).text,
                  wg_counted(requests->sent, "request").text);
    if (summary->runs > 1) {
        wg_phrase_add(&line, " in %u runs", summary->runs);
    }
    wg_phrase_add(&line, " (%s); %s of them to create an instance",
                  wg_rejections_phrase(requests).text, wg_count(requests->rejected_creations).text);
    if (requests->timed_out > 0) {
        wg_phrase_add(&line, "; %s more timed out", wg_count(requests->timed_out).text);
    }
    return line;
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *with_seed(json_t *object, const struct wg_run_result *run) {
    json_object_set_new(object, "seed", json_integer((json_int_t)run->seed));
    return object;
}

json_t *wg_usage_summary_json(const struct wg_usage_summary *summary) {
    if (summary->largest == NULL) {
        return NULL;
    }
    json_t *largest = with_seed(
        wg_broker_usage_to_json(largest_of(summary), summary->largest_broker), summary->largest);
    json_t *full = NULL, *backlog = NULL;
    if (summary->full_runs > 0) {
        full = with_seed(wg_full_time_to_json(&summary->longest_full->usage->full),
                         summary->longest_full);
    }
    if (summary->backlog != NULL) {
        backlog = with_seed(wg_backlog_to_json(summary->backlog), summary->slowest);
    }
    return sim_must(json_pack(
        "{s:o, s:I, s:I, s:I, s:o?, s:o, s:I, s:o?}", "largest_disk", largest, "state_bytes",
        (json_int_t)summary->state_bytes, "snapshot_bytes", (json_int_t)summary->snapshot_bytes,
        "runs_with_full_disk", (json_int_t)summary->full_runs, "longest_full", full, "requests",
        wg_request_usage_to_json(&summary->requests), "runs_not_caught_up",
        (json_int_t)summary->behind_runs, "slowest_catch_up", backlog));
}
