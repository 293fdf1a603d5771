/* The rows of a summary about one failure: its story, the damage, and what to do next. */
#include "reports/overview/overview_parts.h"

#include "reports/findings/advice.h"
#include "reports/figures/availability.h"
#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/findings/failure_sentence.h"
#include "reports/figures/figures.h"
#include "reports/findings/follow_row.h"
#include "reports/logs.h"
#include "reports/scenario_line.h"
#include "reports/findings/table_row.h"
#include "reports/findings/traits.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdlib.h>

#define FAULT_STEPS 2u
#define MOST_STEPS (FAULT_STEPS + 3u)
#define LONGEST_HEADLINE 160u
#define ESSENTIAL (WG_ROW_PRIORITY(WG_ROW_COMMAND) - 1)

struct story {
    struct step {
        int64_t at_ns;
        struct wg_phrase text;
        bool is_essential;
    } steps[MOST_STEPS];
    uint32_t count;
};

/* Keeps the steps in the order of their times. */
static void add_step(struct story *story, struct step step) {
    uint32_t at = story->count++;
    for (; at > 0 && story->steps[at - 1].at_ns > step.at_ns; at--) {
        story->steps[at] = story->steps[at - 1];
    }
    story->steps[at] = step;
}

/* The last faults that began before `until_ns`. */
static void add_faults(struct story *story, const struct wg_availability *all, int64_t until_ns) {
    struct step last[FAULT_STEPS];
    uint32_t count = 0, next = 0;
    while (all != NULL && next < all->recovery_count && all->recoveries[next].at_ns <= until_ns) {
        struct step *step = &last[count++ % FAULT_STEPS];
        *step = (struct step){.at_ns = all->recoveries[next].at_ns};
        step->text = wg_phrase("fault: %s", wg_simultaneous_faults(all, next, true, &next).text);
    }
    if (count > FAULT_STEPS) {
        wg_phrase_add(&last[count % FAULT_STEPS].text, ", after earlier faults");
    }
    /* The list of a run with many random faults has gaps, so its last ones may not be the last. */
    for (uint32_t i = 0; i < count && i < FAULT_STEPS && all->unlisted == 0; i++) {
        add_step(story, last[i]);
    }
}

/* The last operation that a fault hit in that period and partition; 0 stands for any partition. */
static void add_hit(struct story *story, const struct wg_run_result *run, uint32_t partition,
                    int64_t from_ns, int64_t until_ns) {
    const struct wg_result_hit *hit = NULL;
    for (uint32_t i = 0; i < run->hit_count; i++) {
        const struct wg_result_hit *each = &run->hits[i];
        bool is_elsewhere = partition != 0 && each->partition != 0 && each->partition != partition;
        hit = each->at_ns >= from_ns && each->at_ns <= until_ns && !is_elsewhere ? each : hit;
    }
    if (hit != NULL) {
        add_step(story, (struct step){.at_ns = hit->at_ns,
                                      .text = wg_phrase("%s hits %s%s%s: %s", hit->fault,
                                                        hit->exporter,
                                                        hit->call[0] == '\0' ? "" : " during ",
                                                        hit->call, hit->operation)});
    }
}

static void add_log(struct story *story, const struct wg_run_result *run, const char *exporter,
                    int64_t until_ns) {
    for (uint32_t i = 0; i < run->log_count; i++) {
        const struct wg_result_log *log = &run->logs[i];
        bool is_problem = strcmp(log->level, "error") == 0 || strncmp(log->level, "warn", 4) == 0;
        if (is_problem && log->first_ns <= until_ns && wg_log_is_shown(run, i, 1) &&
            (exporter == NULL || strcmp(exporter, log->exporter) == 0)) {
            add_step(story, (struct step){.at_ns = log->first_ns,
                                          .text = wg_phrase("%s logs: %s", log->exporter,
                                                            log->text)});
            return;
        }
    }
}

/* Those that touched the record, if the evidence has followed it; otherwise the last ones. */
static void add_disturbances(struct story *story, const struct wg_run_result *run,
                             struct wg_damaged_record record, const struct wg_evidence *evidence) {
    bool is_located = evidence->began_at_ns != 0 && !evidence->is_one_of_several;
    int64_t until_ns = is_located ? evidence->began_at_ns : record.violation->at_ns;
    if (!run->shrunk_without_faults) {
        add_faults(story, run->availability, until_ns);
    }
    add_hit(story, run, record.position > 0 ? record.partition : 0,
            is_located ? until_ns : INT64_MIN, until_ns);
}

static void add_steps(struct wg_overview *overview, const struct wg_run_result *run,
                      const struct wg_result_violation *cause) {
    struct story story = {.count = 0};
    struct wg_damaged_record record = wg_damaged_record(run, cause);
    const struct wg_evidence *evidence = wg_evidence_of(run, cause);
    if (!wg_lies_in_record(evidence)) {
        add_disturbances(&story, run, record, evidence);
    }
    if (evidence->error == NULL && !wg_blames_waggle(cause)) {
        add_log(&story, run, cause->exporter, cause->at_ns);
    }
    add_step(&story, (struct step){.at_ns = record.violation->at_ns, .is_essential = true});
    for (const struct step *step = story.steps; step < story.steps + story.count; step++) {
        if (step->is_essential && evidence->stall != WG_STALL_NONE && wg_is_stall(cause)) {
            wg_overview_add(overview, WG_ROW_STEP, "checker", "%s/%s (blame: %s)", cause->invariant,
                            cause->reason, cause->blame);
        } else if (step->is_essential) {
            wg_overview_add_step(overview, step->at_ns, "%s (%s, blame: %s)",
                                 cause->message == NULL ? "violation" : record.violation->message,
                                 cause->invariant, cause->blame)
                ->priority = ESSENTIAL;
        } else {
            wg_overview_add_step(overview, step->at_ns, "%s", step->text.text);
        }
    }
}

static void add_damage(struct wg_overview *overview, const struct wg_run_result *run,
                       const char *exporter) {
    const struct wg_result_export *first = NULL;
    uint32_t partitions = 0;
    for (uint32_t i = 0; exporter != NULL && i < run->export_count; i++) {
        if (run->exports[i].lost.count > 0 && strcmp(run->exports[i].exporter, exporter) == 0) {
            first = partitions++ == 0 ? &run->exports[i] : first;
        }
    }
    if (first == NULL) {
        return;
    }
    struct wg_phrase text =
        first->lost.count == 1
            ? wg_phrase("the record at position %" PRId64, first->lost.first)
            : wg_phrase("%s records from position %" PRId64 " to %" PRId64,
                        wg_count(first->lost.count).text, first->lost.first, first->lost.last);
    wg_phrase_add(&text, " of partition %u", first->partition);
    if (partitions > 1) {
        wg_phrase_add(&text, ", and more in %s",
                      wg_counted(partitions - 1, "other partition").text);
    }
    wg_overview_add(overview, WG_ROW_STEP, "missing", "%s", text.text);
}

/* Further violations are often consequences of the first, so they are only named. */
static void add_others(struct wg_overview *overview, const struct wg_report *part,
                       const struct wg_failure_group *group,
                       const struct wg_result_violation *cause) {
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < group->shown_count; i++) {
        const struct wg_result_violation *other = group->shown[i].violation;
        bool same_exporter = other->exporter == NULL ||
                             (cause->exporter && strcmp(other->exporter, cause->exporter) == 0);
        if ((same_exporter && other->line == cause->line &&
             strcmp(other->invariant, cause->invariant) == 0) ||
            (wg_is_broken_limit(group->shown[i].run, other) && !wg_scenarios_vary(part))) {
            continue;
        }
        wg_phrase_add(&text, "%s%s", text.text[0] == '\0' ? "" : ", ", other->invariant);
        if (!same_exporter) {
            wg_phrase_add(&text, " for exporter %s", other->exporter);
        } else if (other->line > 0) {
            wg_phrase_add(&text, " in %s", wg_line_phrase(other->line).text);
        }
    }
    if (text.text[0] != '\0') {
        wg_overview_add(overview, WG_ROW_FINDING, "also", "violated, possibly as a consequence: %s",
                        text.text)
            ->priority = WG_ROW_PRIORITY(WG_ROW_ADVICE);
    }
}

static bool is_error_the_finding(const struct wg_run_result *run) {
    return run->error != NULL && wg_failure_cause(run) == NULL &&
           strlen(run->error) <= LONGEST_HEADLINE;
}

struct wg_phrase wg_group_finding(const struct wg_failure_group *group) {
    const struct wg_run_result *run = wg_group_worst(group);
    const struct wg_result_violation *cause = wg_failure_cause(run);
    if (is_error_the_finding(run)) {
        return wg_phrase("%s", run->error);
    }
    if (cause == NULL) {
        return wg_phrase("%s", run->verdict == WG_ERROR ? "Waggle could not complete the run"
                                                        : "the run failed");
    }
    struct wg_phrase text = wg_failure_sentence(run, cause);
    text.text[strlen(text.text) - 1] = '\0'; /* the full stop */
    bool has_value = cause->bound.subject != NULL ||
                     (cause->exporter != NULL &&
                      wg_run_figures(run, cause->exporter).of[WG_FIGURE_LOST].value > 0);
    wg_phrase_add(&text, "%s", has_value && group->run_count > 1 ? " with the worst seed" : "");
    return text;
}

char *wg_repeat_command(const struct wg_report *part, const struct wg_run_result *run) {
    if (run->replay == NULL) {
        return NULL;
    }
    bool is_renamed = part->program != NULL && strncmp(run->replay, "waggle ", 7) == 0;
    struct text command = {0};
    text_format(&command, "%s%s", is_renamed ? part->program : "",
                run->replay + (is_renamed ? strlen("waggle") : 0));
    return text_terminate(&command);
}

void wg_add_repeat(struct wg_overview *overview, const struct wg_report *part,
                   const struct wg_run_result *run) {
    char *command = wg_repeat_command(part, run);
    if (command == NULL) {
        return;
    }
    for (uint32_t i = overview->row_count; i-- > 0;) {
        const struct wg_overview_row *row = &overview->rows[i];
        if (row->kind == WG_ROW_COMMAND) {
            if (strcmp(row->label, WG_FOLLOW_LABEL) == 0 && i > 0 &&
                strcmp(row[-1].text, command) == 0) { /* the two stay together */
                free(command);
                return;
            }
            if (strcmp(row->text, command) == 0) {
                wg_overview_remove(overview, i);
            }
            break;
        }
    }
    wg_overview_add(overview, WG_ROW_COMMAND, "repeat", "%s", command);
    wg_add_debug_command(overview, wg_evidence_of(run, wg_failure_cause(run)), command,
                         WG_ROW_PRIORITY(WG_ROW_ADVICE));
    free(command);
}

void wg_add_extra_runs(struct wg_overview *overview, const struct wg_report *part,
                       const struct wg_failure_group *group) {
    const struct wg_run_result *run = group->example;
    if (group->retries > 0) {
        wg_overview_add(overview, WG_ROW_STEP, "retries", "%s",
                        wg_retries_phrase(group).text);
    }
    if (run->shrunk) {
        wg_overview_add(overview, WG_ROW_PAGE, "shrunk", "%s/runs/%s/%" PRIu64 "/" WG_SHRUNK_FILE,
                        part->run_dir == NULL ? "RUN_DIRECTORY" : part->run_dir, run->scenario,
                        run->seed)
            ->priority = WG_ROW_PRIORITY(WG_ROW_ADVICE);
    }
    if (run->shrunk_without_faults) {
        wg_overview_add(overview, WG_ROW_STEP, run->shrunk ? "" : "shrunk", WG_NO_FAULT_NEEDED)
            ->priority = WG_ROW_PRIORITY(WG_ROW_ADVICE);
    }
}

void wg_add_story(struct wg_overview *overview, const struct wg_report *part,
                  const struct wg_failure_group *group) {
    const struct wg_run_result *run = wg_group_worst(group);
    const struct wg_result_violation *cause = wg_failure_cause(run);
    if (run->error != NULL && !is_error_the_finding(run)) {
        wg_overview_add(overview, WG_ROW_STEP, "error", "%s", run->error)->priority = ESSENTIAL;
    }
    if (cause != NULL) {
        wg_add_evidence(overview, wg_evidence_of(run, cause), WG_ROW_PRIORITY(WG_ROW_LIMIT_BROKEN));
        add_steps(overview, run, cause);
        wg_add_operations(overview, wg_evidence_of(run, cause), ESSENTIAL - 1);
        add_damage(overview, run, cause->exporter);
        wg_add_table_row(overview, cause, wg_evidence_of(run, cause), WG_AS_KEY, ESSENTIAL);
        add_others(overview, part, group, cause);
        struct wg_phrase declaration = wg_finding_declaration(run, cause, WG_AS_KEY);
        const char *advice =
            declaration.text[0] != '\0' ? declaration.text : wg_finding_advice(run, cause);
        if (advice[0] != '\0') {
            wg_overview_add(overview, WG_ROW_ADVICE, "advice", "%s", advice);
        }
    }
    wg_add_repeat(overview, part, run);
    char *command = wg_repeat_command(part, run);
    wg_add_follow_command(overview, wg_damaged_record(run, cause), command,
                          WG_ROW_PRIORITY(WG_ROW_ADVICE));
    free(command);
}
