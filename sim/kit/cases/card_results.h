/* The results of all test cases of a report card. summary/ renders them. */
#ifndef SIM_KIT_CASES_CARD_RESULTS_H
#define SIM_KIT_CASES_CARD_RESULTS_H

#include "reports/verdict/unmet.h"
#include "sim/kit/target/coverage/coverage.h"
#include "sim/kit/target/known_failures.h"
#include "sim/kit/cases/case_result.h"
#include "sim/kit/target/naming.h"

struct kit_card {
    struct kit_naming naming;
    const char *extent;     /* such as "quick card" */
    struct wg_phrase shard; /* such as ", shard 1 of 2", or empty */
    const char *skip;       /* the value of --skip, or NULL */
    const char *html;       /* the page's path, if it is not in the folder of the runs */
    const char *zeebe_version;
    uint64_t seed;
    struct kit_case_result *results;
    uint32_t count;
    bool is_scenario;          /* the target */
    bool has_state;            /* it has a `state` command */
    bool steady_sees_sink;     /* these two are known even if `steady` is not on the card */
    char steady_invariant[64]; /* that it violates, or "" */
    char *unchecked_sink;      /* why `steady` did not confirm the sink that was named, or NULL */
    struct wg_sink_tables sink_tables; /* those of `steady` */
    int64_t steady_latency_ns;         /* its `timeUntilStored`, or 0 */
    char *sink_model;                  /* that of `steady`, or NULL */
    bool has_reduced_load;             /* because the target is slow */
    bool is_exhaustive, is_interrupted;
    struct wg_requirements requirements;
    const char *unwritten;       /* the path of a report that could not be written, or NULL */
    const char *missed_handlers; /* why --require-handlers fails the card, or NULL */
    struct text left_out;        /* by --quick: names, each after ", " */
    bool is_enumerated;          /* `points` is known */
    uint64_t points, tried;      /* fault points */
    json_t *work;                /* see work_json.h; NULL until the last case has ended */
    size_t variants_tried;
    json_t *unvaried; /* the names of settings; NULL until the last case has ended */
    const struct kit_coverage *coverage;
    const struct kit_known_failures *known;
};

void kit_card_done(struct kit_card *card);

/* NULL if the card has no such case. */
const struct kit_case_result *kit_card_result(const struct kit_card *card, const char *name);
/* Whether `steady` is on the card, and this other run fails in the same way. */
bool kit_fails_as_steady(const struct kit_card *card, const struct cli_job *job);

#endif
