/* Names what went wrong for an operator, although it violates no invariant. */
#include "reports/headline.h"

#include "reports/availability_summary.h"
#include "reports/steps.h"
#include "reports/usage.h"

#define MOST_CLAUSES (4u + WG_STEP_OUTCOMES)

struct clauses {
    struct wg_phrase all[MOST_CLAUSES];
    uint32_t count;
};

static void add(struct clauses *clauses, struct wg_phrase clause) {
    if (clause.text[0] != '\0') {
        clauses->all[clauses->count++] = clause;
    }
}

static struct wg_phrase join(const struct clauses *clauses) {
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < clauses->count; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, clauses->count), clauses->all[i].text);
    }
    return text;
}

static void add_limits(struct clauses *clauses, const struct wg_run_result *runs, uint32_t count) {
    const struct wg_growth *behind = NULL;
    int64_t full_ns = -1;
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_usage *usage = count > 1 && runs[i].drawn ? NULL : runs[i].usage;
        if (usage != NULL && usage->full.periods > 0 && usage->full.total_ns > full_ns) {
            full_ns = usage->full.total_ns;
        }
        for (uint32_t k = 0; usage != NULL && k < usage->sink_count; k++) {
            behind = wg_growth_falls_behind(&usage->sinks[k]) ? &usage->sinks[k] : behind;
        }
    }
    if (full_ns >= 0) {
        add(clauses, wg_phrase("a disk was full for %s%s", count > 1 ? "up to " : "",
                               wg_span(full_ns).text));
    }
    if (behind != NULL) {
        add(clauses, wg_phrase("%s cannot keep up", wg_task_name(behind)));
    }
}

static uint64_t worst_of(const char *name, const struct wg_run_result *runs, uint32_t count) {
    const struct wg_named_figure *figure = wg_figure_named(name);
    struct wg_figure worst = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (count == 1 || !runs[i].drawn) {
            worst = wg_figure_max(worst, wg_figure_read(figure, &runs[i], NULL));
        }
    }
    return worst.value;
}

static bool has_long_disruption(const struct wg_run_result *runs, uint32_t count) {
    bool found = false;
    for (uint32_t i = 0; i < count; i++) {
        if ((count == 1 || !runs[i].drawn) && runs[i].availability != NULL) {
            int64_t ns = runs[i].availability->longest_disruption_ns;
            found = found || ns == WG_UNKNOWN_TIME || (uint64_t)ns >= WG_NOTABLE_OUTAGE_NS;
        }
    }
    return found;
}

/* A full disk has its own clause, which implies failed requests. */
static void add_outages(struct clauses *clauses, const struct wg_run_result *runs, uint32_t count) {
    const char *up_to = count > 1 ? "up to " : "";
    uint64_t leaderless = worst_of("timeWithoutLeader", runs, count);
    uint64_t failed = worst_of("failedRequests", runs, count);
    if (leaderless >= WG_NOTABLE_OUTAGE_NS) {
        add(clauses, wg_phrase("a partition had no leader for %s%s", up_to,
                               wg_span((int64_t)leaderless).text));
    }
    if (failed > 0 && has_long_disruption(runs, count) &&
        worst_of("diskFullTime", runs, count) == 0) {
        add(clauses, wg_phrase("%s%s failed", up_to, wg_counted(failed, "request").text));
    }
}

struct wg_phrase wg_headline_warnings(const struct wg_run_result *runs, uint32_t count) {
    struct clauses clauses = {.count = 0};
    for (uint32_t outcome = 0; outcome < WG_STEP_OUTCOMES; outcome++) {
        add(&clauses, wg_steps_phrase(runs, count, outcome));
    }
    add_outages(&clauses, runs, count);
    add_limits(&clauses, runs, count);
    return join(&clauses);
}
