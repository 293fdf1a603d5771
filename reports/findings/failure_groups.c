/* Groups failed runs by their structured fields, never by their messages. */
#include "reports/findings/failure_groups.h"

#include "reports/findings/failure.h"
#include "reports/figures/figures.h"
#include "reports/findings/finding.h"
#include "reports/findings/traits.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS_SHOWN 10u

static bool is_same_text(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool belong_together(const struct wg_run_result *a, const struct wg_run_result *b) {
    if (strcmp(a->scenario, b->scenario) != 0 || a->verdict != b->verdict ||
        wg_is_flaky(a) != wg_is_flaky(b)) {
        return false;
    }
    if (wg_failure_cause(a) == NULL && wg_failure_cause(b) == NULL) {
        return is_same_text(a->error, b->error);
    }
    return wg_fail_alike(a, b) && wg_failure_cause(a)->line == wg_failure_cause(b)->line;
}

static void add_run(struct wg_failure_groups *groups, const struct wg_run_result *run) {
    uint32_t at = 0;
    while (at < groups->count && !belong_together(groups->all[at].example, run)) {
        at++;
    }
    if (at == groups->count) {
        groups->all = sim_must_realloc(groups->all, ++groups->count * sizeof *groups->all);
        groups->all[at] = (struct wg_failure_group){.example = run};
    }
    struct wg_failure_group *group = &groups->all[at];
    size_t bytes = (group->run_count + 1) * sizeof(const struct wg_run_result *);
    group->runs = (const struct wg_run_result **)sim_must_realloc((void *)group->runs, bytes);
    group->runs[group->run_count++] = run;
    group->retries += run->retries;
    group->retries_alike += run->retries_alike;
    if (run->shrunk && !group->example->shrunk) {
        group->example = run;
    }
}

static bool is_shown(const struct wg_failure_group *group, const struct wg_result_violation *v) {
    bool is_summary = wg_has_reason(v, REASON_UNLISTED);
    for (uint32_t i = 0; i < group->shown_count; i++) {
        const struct wg_result_violation *shown = group->shown[i].violation;
        bool same_subject = is_same_text(shown->exporter, v->exporter) && shown->line == v->line;
        if (is_same_text(shown->invariant, v->invariant) && (is_summary || same_subject)) {
            return true;
        }
    }
    return false;
}

/* Returns how many violations of the run were left out. */
static uint64_t show_violations(struct wg_failure_group *group, const struct wg_run_result *run) {
    uint64_t left_out = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (!wg_violation_counts(violation)) {
            continue;
        }
        if (group->shown_count < WG_GROUP_VIOLATIONS && !is_shown(group, violation)) {
            group->shown[group->shown_count++] = (struct wg_group_violation){violation, run};
        } else {
            left_out += wg_violation_times(violation);
        }
    }
    return left_out;
}

struct wg_failure_groups wg_failure_groups_of(const struct wg_run_result *runs, uint32_t count) {
    struct wg_failure_groups groups = {0};
    WG_FOR_RUNS(run, runs, count) {
        if (wg_run_is_red(run)) {
            add_run(&groups, run);
        }
    }
    for (uint32_t i = 0; i < groups.count; i++) {
        struct wg_failure_group *group = &groups.all[i];
        group->not_shown = show_violations(group, group->example);
        for (uint32_t k = 0; k < group->run_count; k++) {
            show_violations(group, wg_run_read(group->runs[k]));
        }
    }
    return groups;
}

void wg_failure_groups_done(struct wg_failure_groups *groups) {
    for (uint32_t i = 0; i < groups->count; i++) {
        free((void *)groups->all[i].runs);
    }
    free(groups->all);
    *groups = (struct wg_failure_groups){0};
}

static uint64_t damage_of(const struct wg_run_result *run) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    if (cause == NULL) {
        return 0;
    }
    const struct wg_result_bound *bound = &cause->bound;
    if (bound->subject == NULL) {
        return wg_run_figures(run, cause->exporter).of[WG_FIGURE_LOST].value;
    }
    return bound->value > bound->limit ? bound->value - bound->limit : bound->limit - bound->value;
}

const struct wg_run_result *wg_group_worst(const struct wg_failure_group *group) {
    const struct wg_run_result *worst = group->example;
    for (uint32_t i = 0; i < group->run_count; i++) {
        const struct wg_run_result *run = wg_run_read(group->runs[i]);
        worst = damage_of(run) > damage_of(worst) ? run : worst;
    }
    return worst;
}

struct wg_phrase wg_group_seeds(const struct wg_failure_group *group) {
    if (group->run_count == 1) {
        return wg_phrase("seed %" PRIu64, group->example->seed);
    }
    struct wg_phrase text = wg_phrase("%s:", wg_counted(group->run_count, "seed").text);
    for (uint32_t i = 0; i < group->run_count && i < SEEDS_SHOWN; i++) {
        wg_phrase_add(&text, "%s %" PRIu64, i == 0 ? "" : ",", group->runs[i]->seed);
    }
    if (group->run_count > SEEDS_SHOWN) {
        wg_phrase_add(&text, " and %s more (see results.json)",
                      wg_count(group->run_count - SEEDS_SHOWN).text);
    }
    return text;
}

struct wg_phrase wg_retries_phrase(const struct wg_failure_group *group) {
    uint32_t alike = group->retries_alike, retries = group->retries;
    return alike < retries
               ? wg_flaky_phrase(group->run_count + alike, group->run_count + retries)
               : wg_phrase("reproducible: %u of %u retries failed in the same way", alike, retries);
}
