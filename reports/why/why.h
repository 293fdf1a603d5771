/* Why a figure is what it is, by experiment: its run is repeated without each fault and step, and
 * without the settings that its scenario states.
 *
 * The answers about a run are its `why`, a JSON list that docs/reference/causes.md describes. They
 * are no part of results.json, which depends only on scenarios and seeds. */
#ifndef WG_REPORTS_WHY_H
#define WG_REPORTS_WHY_H

#include "reports/overview/overview.h"
#include "reports/report.h"
#include "reports/verdict/limits.h"

#define WG_WHY_FILE "why.json"

struct json_t;
struct wg_series;

/* --- why_subjects.c: which figures need an explanation */

/* A figure of the run in which it was worst. Everything is borrowed. */
struct wg_why_subject {
    const struct wg_run_result *run;
    const struct wg_limit *limit;         /* that measures it, or NULL */
    const struct wg_named_figure *figure; /* NULL if only the limit measures it */
    const char *exporter;                 /* NULL = all, or none */
    uint32_t partition;                   /* 0 = all */
};

#define WG_WHY_SUBJECTS_MAX 12u
struct wg_why_subjects {
    struct wg_why_subject all[WG_WHY_SUBJECTS_MAX];
    uint32_t count;
};

/* For the runs of one scenario, the most important first. `has_headline`: the summary is about
 * this scenario only. */
struct wg_why_subjects wg_why_subjects_of(const struct wg_report *part, bool has_headline);
/* Its value in any run of the scenario, at the subject's place. */
struct wg_figure wg_why_value(const struct wg_why_subject *subject,
                              const struct wg_run_result *run);
/* Whether it had a fault or step. */
bool wg_why_was_disturbed(const struct wg_run_result *run);
/* Whether the subject is not about that exporter, so that a run without it can be compared. */
bool wg_why_is_other_exporter(const struct wg_why_subject *subject, const char *exporter);

/* --- why_answer.c */

/* A new answer without experiments. */
struct json_t *wg_why_new(const struct wg_why_subject *subject);
/* `trial` says what was left out, and is taken over. `without` is NULL if it proves nothing. */
void wg_why_add_trial(struct json_t *answer, struct json_t *trial,
                      const struct wg_why_subject *subject, const struct wg_run_result *without);
/* Marks the trials whose effect is large, or that meet the missed limit. */
void wg_why_conclude(struct json_t *answer, const struct wg_why_subject *subject);
/* Afterwards: there are several trials, and none is a cause. The run without any fault or step
 * then tells whether they are the cause together. */
bool wg_why_needs_calm_trial(const struct json_t *answer);
void wg_why_add_calm_trial(struct json_t *answer, const struct wg_why_subject *subject,
                           const struct wg_run_result *without);
/* Afterwards: faults or steps cause it, alone or together. */
bool wg_why_depends_on_faults(const struct json_t *answer);
/* As wg_why_add_trial, for the answer's list `settings`. It is not yet marked as a cause. */
void wg_why_add_setting_trial(struct json_t *answer, struct json_t *trial,
                              const struct wg_why_subject *subject,
                              const struct wg_run_result *without);
/* Of such a trial: its effect is large, or is more than slight and meets the missed limit. */
bool wg_why_is_cure(const struct json_t *trial, const struct wg_why_subject *subject);
bool wg_why_is_unchanged(const struct json_t *trial, const struct wg_why_subject *subject);
/* Whether the figure is more than slightly better in `after`. Either run may be NULL. */
bool wg_why_is_better(const struct wg_why_subject *subject, const struct wg_run_result *before,
                      const struct wg_run_result *after);
/* A new list of all its trials: those of `settings`, and then those of `without`. */
struct json_t *wg_why_trials(const struct json_t *answer);
bool wg_why_is_cause(const struct json_t *trial);
enum wg_unit wg_why_unit(const struct json_t *answer);
/* The answers about all runs in one new list. */
struct json_t *wg_why_of_report(const struct wg_report *report);
/* The reverse. Answers about a run with another hash are left out. */
void wg_why_attach(const struct json_t *answers, struct wg_run_result *runs, uint32_t count);
/* In the run's JSON object, sets the `leading_cause` of missed limits that record none. */
void wg_why_set_leading_causes(const struct wg_run_result *run, struct json_t *object);

/* --- why_text.c */

/* "20,947 stored twice" */
struct wg_phrase wg_why_subject_phrase(const struct json_t *answer, bool is_worst_of_many);
/* The `value` of an answer or of one of its trials. */
struct wg_phrase wg_why_amount(const struct json_t *answer, const struct json_t *holder);
/* "broker.kill", with as much detail as tells it from the other trials. */
struct wg_phrase wg_why_trial_name(const struct json_t *answer, const struct json_t *trial);
/* "without broker.kill", or "with the default bulk.size of archive" */
struct wg_phrase wg_why_trial_condition(const struct json_t *answer, const struct json_t *trial);
/* The rows `why`, for the runs of one scenario. With `leads`, the first one that names a cause
 * becomes the first row of the summary, and is never left out. */
void wg_add_why(struct wg_overview *overview, const struct wg_report *part, bool leads);
/* "broker.kill at 44.8 s": the causes of that figure, or else everything that may be one. */
struct wg_phrase wg_why_moments_phrase(const struct wg_run_result *run,
                                       const struct wg_series *series);

/* --- why_curves.c */

#define WG_WHY_POINTS 120u
/* A new object with the curves that show how the answer's figure came about. Each has
 * WG_WHY_POINTS values, up to the answer's `span_ns`. */
struct json_t *wg_why_curves(const struct json_t *answer, const struct json_t *story,
                             const struct json_t *timeline);

#endif
