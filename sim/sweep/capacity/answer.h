/* The answer of `waggle capacity`: as text, as JSON and as a page. */
#ifndef SIM_CAPACITY_ANSWER_H
#define SIM_CAPACITY_ANSWER_H

#include "sim/sweep/capacity/stores.h"

#include <stdio.h>

/* An assumption, or a setting that is not modelled. */
struct capacity_note {
    struct wg_phrase text;
    struct wg_phrase sentence; /* the text as it stands on the page */
    enum sim_caveat_effect effects[SIM_CAVEAT_FIGURES];
    const struct sim_caveat *caveat; /* of the scenario, or NULL */
};

struct capacity_change {
    const char *key, *deployment_key; /* in a scenario; in Helm values or a broker's settings */
    struct wg_phrase from, to, reason;
};

/* Why the disks fill without an outage, as far as experiments have shown. */
#define CAPACITY_CAUSES 6u
struct capacity_causes {
    struct capacity_change changes[CAPACITY_CAUSES];
    uint32_t count, suspects;
    struct wg_phrase names; /* of the first cause */
    bool is_one_setting;    /* that cause */
    bool has_setting;       /* a cause is more than a whole exporter */
    bool is_incomplete;
    struct sim_settings *settings; /* owns the keys of `changes` */
};

struct capacity_answer {
    const struct sim_scenario *scenario;
    struct capacity_rates rates;
    struct capacity_forecast forecast;
    struct capacity_stores stores;
    struct capacity_causes causes;
    struct capacity_note *notes;
    uint32_t note_count;
    const char *exact_path; /* of the scenario that confirms it; NULL if none is written */
    const char *deployment; /* its summary, if the scenario was derived from one; or NULL */
    const char *program;    /* how waggle was called */
};

/* notes.c. The caller frees `notes`. */
void capacity_add_notes(struct capacity_answer *answer);
/* " The real disk use may be higher.": a space and a sentence for each direction, or nothing. */
struct wg_phrase capacity_effects_phrase(const struct capacity_answer *answer,
                                         const struct capacity_note *note);

/* The number, from 1, of the first note on an ignored setting that undermines the figure; or 0. */
uint32_t capacity_note_against(const struct capacity_answer *answer, enum sim_caveat_figure figure);
/* The same for either figure on which the verdict rests. */
uint32_t capacity_note_against_disks(const struct capacity_answer *answer);
/* The same for a note that makes the size of the disks a placeholder. */
uint32_t capacity_note_against_size(const struct capacity_answer *answer);
/* The forecast without the figures that would rest on such a placeholder. */
struct capacity_forecast capacity_stated_forecast(const struct capacity_answer *answer);
/* Whether the note withholds the verdict or a steady size. It is then shown with the verdict. */
bool capacity_note_is_decisive(const struct capacity_note *note);

/* causes.c. After the notes; `deadline_ns` is a monotonic time. Returns as capacity_measure. */
int capacity_find_causes(struct capacity_answer *answer, int64_t deadline_ns);
/* The text of the row `why`; empty if there was nothing to try. */
struct wg_phrase capacity_causes_phrase(const struct capacity_answer *answer);
void capacity_causes_done(struct capacity_causes *causes);

/* advice.c */
#define CAPACITY_CHANGES (5 + CAPACITY_CAUSES + 4 * SIM_EXPORTERS_MAX)
struct capacity_changes {
    struct capacity_change all[CAPACITY_CHANGES];
    uint32_t count;
};
struct capacity_changes capacity_changes_of(const struct capacity_answer *answer);
enum wg_doubt : uint8_t;
struct capacity_verdict {
    bool is_bad;
    struct wg_phrase text;
    enum wg_doubt doubt; /* if it is bad only because the disks are not known to suffice */
};
struct capacity_verdict capacity_verdict_of(const struct capacity_answer *answer);

/* phrases.c */
struct wg_phrase capacity_size(double bytes);
struct wg_phrase capacity_time(double seconds);
struct wg_phrase capacity_count(double count);
const char *capacity_holder_name(enum capacity_holder holder);
struct capacity_figure {
    const char *label;
    struct wg_phrase value, detail; /* the second continues the first, and may be empty */
};
#define CAPACITY_FIGURES (6u + SIM_SERVICES_MAX)
/* Those about disks, outages, search engines and backups; returns their number. */
uint32_t capacity_figures_of(const struct capacity_answer *answer,
                             struct capacity_figure figures[static CAPACITY_FIGURES]);
struct wg_phrase capacity_steady_sink_phrase(const struct capacity_answer *answer,
                                             const struct wg_growth *sink);
/* Why no disk is large enough, if that is so. */
struct wg_phrase capacity_unbounded_cause(const struct capacity_answer *answer);
/* How many instances are open and for how long, or what is assumed about that. */
struct wg_phrase capacity_instances_phrase(const struct capacity_answer *answer);
/* How many records are stored twice, in words. */
const char *capacity_copies_phrase(enum capacity_copies copies);
/* "if a broker that leads 2 partitions fails" */
struct wg_phrase capacity_failure_phrase(const struct capacity_answer *answer);

/* `prefix` stands before each line. */
void capacity_print_figures(const struct capacity_answer *answer, const char *prefix, FILE *out);
void capacity_print(const struct capacity_answer *answer, FILE *out);
/* A deployment's files do not describe a load, so the scenario has one simple workload. */
struct wg_phrase capacity_assumed_load(const struct capacity_answer *answer);
struct json_t *capacity_json(const struct capacity_answer *answer);
/* Takes over the reference. */
void capacity_dump_json(struct json_t *object, FILE *out);
void capacity_write_page(const struct capacity_answer *answer, const char *version, FILE *out);

#endif
