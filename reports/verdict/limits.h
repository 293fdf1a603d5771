/* What a run measured for each entry of `expect` that has bounds. This is `limits` in results. */
#ifndef WG_REPORTS_LIMITS_H
#define WG_REPORTS_LIMITS_H

#include "reports/figures/figure_table.h"

struct json_t;

#define WG_NO_MAXIMUM UINT64_MAX

/* In ascending order of gravity. */
enum wg_limit_state : uint8_t {
    WG_LIMIT_NOT_APPLICABLE, /* the run had nothing to measure */
    WG_LIMIT_MET,
    WG_LIMIT_NOT_SHOWN, /* the value is unknown or unrealistic, and could miss it */
    WG_LIMIT_MISSED     /* also by what never ended */
};

struct wg_limit {
    char *name;     /* for people: "processing recovery" */
    char *exporter; /* ID or NULL */
    uint32_t line;  /* in the scenario file */
    enum wg_unit unit;
    bool counts_events; /* it checks that something happened, and is not a figure of the run */
    bool in_some_seed;  /* one run of the sweep must meet it, so a single run cannot fail it */
    enum wg_absence absence; /* if the value is unknown */
    struct wg_figure value;
    uint64_t min, max;
    char *detail; /* why it was not met, or NULL */
};

/* Only a missed limit fails its run; limit_notices.h decides about the other states. */
enum wg_limit_state wg_limit_state(const struct wg_run_result *run, const struct wg_limit *limit);
/* Whether its value is within the bounds, even if that is unrealistic. An unknown value is, if its
 * lower bound reaches a mere minimum. */
bool wg_limit_held(const struct wg_limit *limit);
bool wg_limit_is_missed(const struct wg_limit *limit);
bool wg_limit_applies(const struct wg_limit *limit);
/* Whether it is a figure's maximum that held. Too little load can only help to meet it. */
bool wg_limit_is_met_maximum(const struct wg_limit *limit);
/* Whether its name begins with one of these, of which the last is NULL. */
bool wg_limit_is_one_of(const struct wg_limit *limit, const char *const *beginnings);
/* Whether `a` has a graver state than `b`, is further outside of its bounds, or closer to them. */
bool wg_limit_is_worse(const struct wg_limit *a, const struct wg_limit *b);
/* Whether both are about the same entry of `expect` and the same exporter. */
bool wg_limit_is_same(const struct wg_limit *a, const struct wg_limit *b);
/* The name of the limit on a figure: "processing recovery" for "processingRecovery". */
struct wg_phrase wg_limit_name(const char *figure);
/* Copies the strings. Of several values for the same limit, the run keeps the worst. */
void wg_limit_add(struct wg_run_result *run, struct wg_limit limit);

/* A new reference. */
struct json_t *wg_limits_to_json(const struct wg_run_result *run);
void wg_limits_from_json(const struct json_t *list, struct wg_run_result *run);

#endif
