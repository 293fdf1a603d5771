/* Puts the answers of why.h into words. */
#include "reports/result_parts.h"
#include "reports/why/why.h"

#include "reports/compare/series.h"
#include "reports/fields.h"
#include "reports/figures/step_times.h"
#include "reports/moment.h"
#include "reports/overview/overview_parts.h"
#include "reports/verdict/actions.h"

#include <limits.h>

#define CAUSES_NAMED 3u
#define NEVER_LEFT_OUT (INT_MAX / 2)
#define SIMILAR 0.1 /* of the figure */

struct wg_phrase wg_why_amount(const json_t *answer, const json_t *holder) {
    bool is_known = json_is_integer(json_object_get(holder, "value"));
    return wg_short_amount(wg_why_unit(answer),
                           (struct wg_figure){wg_count_field(holder, "value"), is_known});
}

struct wg_phrase wg_why_subject_phrase(const json_t *answer, bool is_worst_of_many) {
    const char *name = wg_text_field(answer, "name"), *worst = is_worst_of_many ? " at worst" : "";
    struct wg_phrase amount = wg_why_amount(answer, answer);
    if (json_object_get(answer, "partition") != NULL) {
        return wg_phrase("partition %s had no leader for %s%s",
                         wg_count(wg_count_field(answer, "partition")).text, amount.text, worst);
    }
    bool is_count =
        wg_why_unit(answer) == WG_UNIT_COUNT && json_is_integer(json_object_get(answer, "value"));
    int len = (int)strlen(name);
    bool is_own_name = json_is_string(json_object_get(answer, "figure"));
    len -= is_own_name && wg_count_field(answer, "value") == 1 && len > 0 && name[len - 1] == 's';
    return is_count ? wg_phrase("%s %.*s%s", amount.text, len, name, worst)
                    : wg_phrase("%s %s%s", name, amount.text, worst);
}

static bool are_namesakes(const json_t *a, const json_t *b) {
    return wg_field_is(a, "name", wg_text_field(b, "name")) &&
           wg_field_is(a, "kind", wg_text_field(b, "kind"));
}

struct wg_phrase wg_why_trial_name(const json_t *answer, const json_t *trial) {
    const json_t *trials = json_object_get(answer, "without");
    const char *name = wg_text_field(trial, "name");
    struct wg_phrase time = wg_moment_time(wg_int_field(trial, "at_ns"));
    uint32_t namesakes = 0, simultaneous = 0;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *other = json_array_get(trials, i);
        if (are_namesakes(other, trial)) {
            namesakes++;
            simultaneous +=
                strcmp(wg_moment_time(wg_int_field(other, "at_ns")).text, time.text) == 0;
        }
    }
    if (wg_field_is(trial, "kind", "nemesis")) {
        return wg_phrase("any random %.60s", name);
    }
    return simultaneous > 1 ? wg_phrase("%.60s (%.10s %s)", name, wg_text_field(trial, "kind"),
                                        wg_count(wg_count_field(trial, "number")).text)
           : namesakes > 1  ? wg_phrase("%.60s at %s", name, time.text)
                            : wg_phrase("%.60s", name);
}

struct wg_phrase wg_why_trial_condition(const json_t *answer, const json_t *trial) {
    if (json_object_get(trial, "keys") == NULL) {
        return wg_phrase("without %s", wg_why_trial_name(answer, trial).text);
    }
    return wg_phrase("%s %.200s",
                     wg_field_is(trial, "kind", "setting") ? "with the default" : "without",
                     wg_text_field(trial, "name"));
}

/* "5.2 s with the default bulk.delay of archive (5s instead of 60s)" */
static struct wg_phrase setting_clause(const json_t *answer, const json_t *trial) {
    const char *stated = wg_text_field(trial, "stated"),
               *standard = wg_text_field(trial, "default");
    struct wg_phrase text = wg_phrase("%s %s", wg_why_amount(answer, trial).text,
                                      wg_why_trial_condition(answer, trial).text);
    if (stated[0] != '\0') {
        wg_phrase_add(&text, " (%.20s%sinstead of %.30s)", standard, standard[0] != '\0' ? " " : "",
                      stated);
    }
    return text;
}

/* Trials of one name share a clause if all are causes with a similar effect. */
struct group {
    uint32_t count; /* 1 if the trial has its own clause */
    const json_t *first, *highest;
};

static struct group group_of(const json_t *answer, const json_t *trial) {
    const json_t *trials = json_object_get(answer, "without");
    double slack = SIMILAR * (double)wg_count_field(answer, "value");
    struct group group = {0, NULL, trial};
    int64_t least = wg_int_field(trial, "value");
    bool are_causes = true;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *other = json_array_get(trials, i);
        int64_t value = wg_int_field(other, "value");
        if (are_namesakes(other, trial)) {
            are_causes = are_causes && wg_why_is_cause(other);
            group.first = group.count++ == 0 ? other : group.first;
            group.highest = value > wg_int_field(group.highest, "value") ? other : group.highest;
            least = value < least ? value : least;
        }
    }
    bool are_similar = (double)(wg_int_field(group.highest, "value") - least) <= slack;
    return are_causes && are_similar ? group : (struct group){1, trial, trial};
}

/* "1,770 without softPauseExporting, and 0 without broker.kill"; empty without a cause. */
static struct wg_phrase causes_phrase(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    struct wg_phrase clauses[CAUSES_NAMED], text = {""};
    const json_t *settings = json_object_get(answer, "settings");
    uint32_t count = 0;
    for (size_t i = 0; i < json_array_size(settings); i++) {
        if (wg_why_is_cause(json_array_get(settings, i)) && count++ < CAUSES_NAMED) {
            clauses[count - 1] = setting_clause(answer, json_array_get(settings, i));
        }
    }
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *trial = json_array_get(trials, i);
        struct group group = group_of(answer, trial);
        if (!wg_why_is_cause(trial) || group.first != trial || count++ >= CAUSES_NAMED) {
            continue;
        }
        struct wg_phrase name = group.count == 1
                                    ? wg_why_trial_name(answer, trial)
                                    : wg_phrase("%s %.60s", group.count == 2 ? "either" : "any one",
                                                wg_text_field(trial, "name"));
        clauses[count - 1] =
            wg_phrase("%s without %s", wg_why_amount(answer, group.highest).text, name.text);
    }
    for (uint32_t i = 0; i < count && i < CAUSES_NAMED; i++) {
        wg_phrase_add(&text, "%s%s",
                      i == 0           ? ""
                      : i + 1 == count ? ", and "
                                       : ", ",
                      clauses[i].text);
    }
    if (count > CAUSES_NAMED) {
        wg_phrase_add(&text, ", and %s", wg_counted(count - CAUSES_NAMED, "more cause").text);
    }
    return text;
}

/* "sink.down and exporting.pause" */
static struct wg_phrase all_trials_phrase(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    uint32_t count = (uint32_t)json_array_size(trials);
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < count && i < CAUSES_NAMED; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, count),
                      wg_why_trial_name(answer, json_array_get(trials, i)).text);
    }
    if (count > CAUSES_NAMED) {
        wg_phrase_add(&text, " and %u more", count - CAUSES_NAMED);
    }
    return text;
}

/* What the experiments on settings showed, if none of them found a cause. */
static struct wg_phrase no_setting_phrase(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "settings");
    if (trials == NULL || json_object_get(answer, "command") != NULL) {
        return wg_phrase("not all settings were examined");
    }
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *trial = json_array_get(trials, i);
        if (json_is_false(json_object_get(trial, "recurs"))) {
            return wg_phrase("it is better %s, but only with this seed",
                             wg_why_trial_condition(answer, trial).text);
        }
        if (!json_is_integer(json_object_get(trial, "value")) &&
            !wg_field_is(trial, "kind", "group")) {
            return wg_phrase("it cannot be measured %s, and no other setting helps",
                             wg_why_trial_condition(answer, trial).text);
        }
    }
    return wg_phrase(json_array_size(trials) == 0 ? "there is no stated setting to try"
                                                  : "no default of a stated setting helps");
}

/* No single trial is a cause, so the run without all of them decides. */
static struct wg_phrase joint_cause_phrase(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    size_t count = json_array_size(trials);
    const json_t *calm =
        count == 1 ? json_array_get(trials, 0) : json_object_get(answer, "without_any");
    struct wg_phrase amount = wg_why_amount(answer, calm), all = all_trials_phrase(answer);
    if (!json_is_integer(json_object_get(calm, "value"))) {
        return wg_phrase("no single fault or step explains it");
    }
    if (!wg_why_is_cause(calm)) {
        return wg_phrase("%s without any fault or step; %s", amount.text,
                         no_setting_phrase(answer).text);
    }
    if (json_is_true(json_object_get(calm, "is_each_enough"))) {
        return wg_phrase("%s are each enough; %s without both", all.text, amount.text);
    }
    return wg_phrase("several of %s cause it, and removing one is not enough; %s without all",
                     all.text, amount.text);
}

static struct wg_phrase no_cause_phrase(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without"), *unknown = NULL;
    uint32_t unknowns = 0;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *trial = json_array_get(trials, i);
        if (!json_is_integer(json_object_get(trial, "value")) && unknowns++ == 0) {
            unknown = trial;
        }
    }
    if (json_array_size(trials) == 0) {
        return wg_phrase("the run has no fault or step; %s", no_setting_phrase(answer).text);
    }
    if (unknown == NULL) {
        return joint_cause_phrase(answer);
    }
    return wg_phrase("it cannot be measured without %s%s%s",
                     wg_why_trial_name(answer, unknown).text,
                     unknowns > 1 ? wg_phrase(" and %u more", unknowns - 1).text : "",
                     unknowns < json_array_size(trials) ? ", and no other cause was found" : "");
}

static void add_command(struct wg_overview *overview, const struct wg_report *part,
                        const char *command) {
    bool is_renamed = part->program != NULL && strncmp(command, "waggle ", 7) == 0;
    wg_overview_add(overview, WG_ROW_FIGURE, "why", "to find the causes: `%s%s`",
                    is_renamed ? part->program : "", command + (is_renamed ? strlen("waggle") : 0))
        ->priority = WG_ROW_PRIORITY(WG_ROW_LIMIT_HELD) - 1;
}

/* Returns whether it names a cause. */
static bool add_answer(struct wg_overview *overview, const struct wg_report *part,
                       const struct wg_run_result *run, const json_t *answer) {
    struct wg_phrase subject = wg_why_subject_phrase(answer, wg_group_completed(part) > 1);
    struct wg_phrase causes = causes_phrase(answer);
    if (wg_has_several_exporters(run) && wg_text_field(answer, "exporter")[0] != '\0') {
        wg_phrase_add(&subject, " (%s)", wg_text_field(answer, "exporter"));
    }
    bool has_causes = causes.text[0] != '\0';
    if (has_causes && wg_why_is_cause(json_object_get(answer, "without_any"))) {
        wg_phrase_add(&causes, "; %s", joint_cause_phrase(answer).text);
    }
    wg_overview_add(overview, WG_ROW_FIGURE, "why", "%s: %s", subject.text,
                    has_causes ? causes.text : no_cause_phrase(answer).text)
        ->priority = WG_ROW_PRIORITY(has_causes ? WG_ROW_STEP : WG_ROW_LIMIT_HELD) + 1;
    return has_causes || wg_why_depends_on_faults(answer);
}

static void lead_with_last_row(struct wg_overview *overview) {
    struct wg_overview_row row = overview->rows[overview->row_count - 1];
    memmove(overview->rows + 1, overview->rows, (overview->row_count - 1) * sizeof row);
    row.priority = NEVER_LEFT_OUT;
    overview->rows[0] = row;
}

void wg_add_why(struct wg_overview *overview, const struct wg_report *part, bool leads) {
    const char *command = NULL;
    for (int64_t rank = 0; rank < WG_WHY_SUBJECTS_MAX; rank++) {
        WG_FOR_RUNS(run, part->runs, part->run_count) {
            for (size_t i = 0; i < json_array_size(run->why); i++) {
                const json_t *answer = json_array_get(run->why, i);
                if (wg_int_field(answer, "rank") != rank) {
                    continue;
                }
                bool has_cause = json_object_get(answer, "without") != NULL &&
                                 add_answer(overview, part, run, answer);
                if (has_cause && leads) {
                    lead_with_last_row(overview);
                    leads = false;
                } else if (!has_cause && command == NULL) {
                    command = json_string_value(json_object_get(answer, "command"));
                }
            }
        }
    }
    if (command != NULL) {
        add_command(overview, part, command);
    }
}

/* --- the worst moment ------------------------------------------------------------------------- */

struct moments {
    const struct wg_moment *first; /* of the run; only this is known relative to the timers */
    struct wg_phrase relative;
    struct wg_phrase named[CAUSES_NAMED];
    uint32_t count;
};

static void add_moment(struct moments *moments, const char *name, int64_t at_ns) {
    if (moments->count++ >= CAUSES_NAMED) {
        return;
    }
    struct wg_phrase *text = &moments->named[moments->count - 1];
    *text = wg_phrase("%.40s at %s", name, wg_moment_time(at_ns).text);
    if (moments->relative.text[0] != '\0' && moments->first->at_ns == at_ns) {
        wg_phrase_add(text, " (%s)", moments->relative.text);
        moments->relative.text[0] = '\0';
    }
}

static void add_causes(struct moments *moments, const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *trial = json_array_get(trials, i);
        if (wg_why_is_cause(trial) && !wg_field_is(trial, "kind", "nemesis")) {
            add_moment(moments, wg_text_field(trial, "name"), wg_int_field(trial, "at_ns"));
        }
    }
}

static void add_actions(struct moments *moments, const struct wg_run_result *run) {
    for (const struct wg_action *one = run->actions; one < run->actions + run->action_count;
         one++) {
        if (one->kind == WG_ACTION_FAULT && !one->was_skipped) {
            add_moment(moments, one->name, one->at_ns);
        }
        for (uint32_t i = 0; one->kind == WG_ACTION_STEP && i < run->step_time_count; i++) {
            if (run->step_times[i].step == one->number) {
                add_moment(moments, one->name, run->step_times[i].at_ns);
            }
        }
    }
}

struct wg_phrase wg_why_moments_phrase(const struct wg_run_result *run,
                                       const struct wg_series *series) {
    struct moments moments = {.first = run->moments,
                              .relative = wg_relative_moment(run, series->name)};
    for (size_t i = 0; i < json_array_size(run->why) && moments.count == 0; i++) {
        const json_t *answer = json_array_get(run->why, i);
        const char *exporter = json_string_value(json_object_get(answer, "exporter"));
        if (wg_field_is(answer, "name", series->limit_name.text) &&
            (exporter == NULL || series->exporter == NULL ||
             strcmp(exporter, series->exporter) == 0)) {
            add_causes(&moments, answer);
        }
    }
    if (moments.count == 0) {
        add_actions(&moments, run);
        if (moments.count <= run->moment_count) {
            return wg_worst_moments_phrase(run, series->name);
        }
    }
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < moments.count && i < CAUSES_NAMED; i++) {
        wg_phrase_add(&text, "%s%s", wg_joint(i, moments.count), moments.named[i].text);
    }
    if (moments.count > CAUSES_NAMED) {
        wg_phrase_add(&text, " and %u more", moments.count - CAUSES_NAMED);
    }
    return text;
}
