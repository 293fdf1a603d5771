/* Groups the issues of steps over runs, and gives them in words and as JSON. */
#include "reports/verdict/steps.h"

#include "reports/figures/cluster_changes.h"
#include "reports/result_parts.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

#define LINES_SHOWN 50u /* a script that polls can leave thousands of steps */

static const struct {
    const char *key, *of_one, *of_many;
} outcomes[WG_STEP_OUTCOMES] = {{"not_simulated", "was not simulated", "were not simulated"},
                                {"failed", "failed", "failed"},
                                {"delayed", "was delayed", "were delayed"},
                                {"approximated", "was approximated", "were approximated"}};

/* One step of one scenario, with one outcome. */
struct group {
    const char *scenario;
    const struct wg_step_issue *issue; /* the first, or the one with the longest delay */
    uint32_t runs;
};

struct groups {
    struct group *all;
    uint32_t count;
};

static void add(struct groups *groups, const char *scenario, const struct wg_step_issue *issue) {
    for (uint32_t i = 0; i < groups->count; i++) {
        struct group *group = &groups->all[i];
        if (group->issue->step == issue->step && group->issue->outcome == issue->outcome &&
            group->issue->expected == issue->expected && strcmp(group->scenario, scenario) == 0) {
            group->issue = issue->delay_ns > group->issue->delay_ns ? issue : group->issue;
            group->runs++;
            return;
        }
    }
    groups->all = sim_must_realloc(groups->all, (groups->count + 1) * sizeof *groups->all);
    groups->all[groups->count++] = (struct group){scenario, issue, 1};
}

static struct groups groups_of(const struct wg_run_result *runs, uint32_t count) {
    struct groups groups = {0};
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->step_issue_count && (count == 1 || !run->drawn); i++) {
            add(&groups, run->scenario, &run->step_issues[i]);
        }
    }
    return groups;
}

static struct wg_phrase line_of(const struct group *group, bool has_many_runs) {
    const struct wg_step_issue *issue = group->issue;
    struct wg_phrase line =
        wg_phrase("step %u of %s (%s at %s) %s%s", issue->step, group->scenario, issue->name,
                  wg_clock(issue->at_ns).text, outcomes[issue->outcome].of_one,
                  issue->expected ? " as expected" : "");
    if (issue->outcome == WG_STEP_DELAYED) {
        wg_phrase_add(&line, " by %s%s", group->runs > 1 ? "up to " : "",
                      wg_span(issue->delay_ns).text);
    }
    if (has_many_runs && issue->outcome != WG_STEP_NOT_SIMULATED) {
        wg_phrase_add(&line, " in %s", wg_counted(group->runs, "run").text);
    }
    wg_phrase_add(&line, ": %s", issue->reason);
    return line;
}

void wg_add_step_details(struct wg_overview *overview, const struct wg_run_result *runs,
                         uint32_t count) {
    wg_overview_set_section(overview, "The operator's steps");
    struct groups groups = groups_of(runs, count);
    uint32_t shown = 0;
    for (uint32_t outcome = 0; outcome < WG_STEP_OUTCOMES; outcome++) {
        for (uint32_t i = 0; i < groups.count && shown < LINES_SHOWN; i++) {
            if (groups.all[i].issue->outcome == outcome) {
                wg_overview_add_detail(overview, "%s", line_of(&groups.all[i], count > 1).text);
                shown++;
            }
        }
    }
    if (shown < groups.count) {
        wg_overview_add_detail(overview, "`step_issues` in results.json lists %s",
                      wg_counted(groups.count - shown, "more step").text);
    }
    free(groups.all);
    wg_add_change_details(overview, runs, count);
}

void wg_each_unexpected_step(const struct wg_run_result *runs, uint32_t count,
                             void (*each)(void *ctx, const struct wg_step_issue *issue,
                                          const char *line),
                             void *ctx) {
    struct groups groups = groups_of(runs, count);
    for (uint32_t i = 0; i < groups.count; i++) {
        if (!groups.all[i].issue->expected) {
            each(ctx, groups.all[i].issue, line_of(&groups.all[i], count > 1).text);
        }
    }
    free(groups.all);
}

/* `name` may be NULL. */
static bool has_failed(const struct wg_run_result *run, const char *name) {
    for (uint32_t i = 0; i < run->step_issue_count; i++) {
        const struct wg_step_issue *issue = &run->step_issues[i];
        if (issue->outcome == WG_STEP_FAILED && !issue->expected &&
            (name == NULL || strcmp(issue->name, name) == 0)) {
            return true;
        }
    }
    return false;
}

bool wg_step_has_failed(const struct wg_run_result *run) { return has_failed(run, NULL); }

bool wg_restore_has_failed(const struct wg_run_result *run) {
    return has_failed(run, "restoreBackup");
}

struct wg_phrase wg_steps_phrase(const struct wg_run_result *runs, uint32_t count,
                                 enum wg_step_outcome outcome) {
    struct groups groups = groups_of(runs, count);
    uint32_t steps = 0;
    for (uint32_t i = 0; i < groups.count; i++) {
        steps += groups.all[i].issue->outcome == outcome && !groups.all[i].issue->expected;
    }
    free(groups.all);
    if (steps == 0) {
        return (struct wg_phrase){""};
    }
    return wg_phrase("%s %s", wg_counted(steps, "step").text,
                     steps == 1 ? outcomes[outcome].of_one : outcomes[outcome].of_many);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static const char *outcome_key(uint32_t outcome) { return outcomes[outcome].key; }

#define OWNER struct wg_step_issue
const struct wg_shape wg_step_issue_shape = SHAPE(
    {FIELD(step)},
    {FIELD(name), OR_EMPTY},
    {FIELD(at_ns)},
    {CHOICE("outcome", outcome), NAMES_BY(outcome_key, WG_STEP_OUTCOMES),
     .fallback = WG_STEP_FAILED},
    {FIELD(delay_ns)},
    {FIELD(expected)},
    {NAMED("message", reason), OR_EMPTY});
#undef OWNER
