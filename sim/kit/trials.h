/* Runs the jobs of a report card, and confirms each failure in a new process. */
#ifndef SIM_KIT_TRIALS_H
#define SIM_KIT_TRIALS_H

#include "sim/kit/card.h"
#include "sim/kit/plugin.h"
#include "sim/sweep/progress.h"

/* One `waggle plugin test`. */
struct kit_test {
    struct cli_bench *bench;
    struct kit_card card;
    uint32_t printed; /* marks so far */
    uint32_t hangs;
    bool saw_no_timeout; /* of a TCP client; each further stall would cost the whole limit */
    char *bypass;        /* how the exporter bypasses its TCP proxy, or NULL */
    struct cli_progress progress;
    int messages; /* standard error, which runs redirect */
};

struct kit_trials {
    struct cli_job **jobs;
    uint32_t count;
    /* Told of each job in their order. `doubt`: it failed once, but not again; its result is then
     * that of the failure. Returns whether to continue. */
    bool (*take)(void *ctx, uint32_t index, bool doubt);
    void *ctx;
    struct kit_mark *(*mark_of)(void *ctx, uint32_t index); /* the case that the job belongs to */
};
void kit_run_trials(struct kit_test *test, const struct kit_trials *trials);

/* Whether no further run should begin. */
bool kit_test_is_over(const struct kit_test *test);
/* Whether --only and --skip leave the case with this name. */
bool kit_test_wants(const struct kit_test *test, const char *name);
/* Whether --quick leaves out this case, which applies to the exporter. The card then lists it. */
bool kit_test_leaves_out(struct kit_test *test, const char *name);
/* Appends a case that has not run yet. */
struct kit_mark *kit_test_add(struct kit_test *test, const char *name, const char *expected,
                              const char *advice);
/* The mark is final, and so are those before it. */
void kit_test_show(struct kit_test *test, struct kit_mark *mark);
void kit_mark_unconfirmed(struct kit_mark *mark);
/* Whether the run was stopped at the limit on real time. The case is then not tested. */
bool kit_mark_too_slow(struct kit_mark *mark, const struct cli_job *job);
/* Ends the card: every further case would only wait as long again. */
void kit_test_give_up(struct kit_test *test);

#define KIT_LOGS_CASE "short-logs"
/* enumeration.c: adds and runs the enumerated cases. `steady`: the fault-free run. */
void kit_enumerate(struct kit_test *test, const struct wg_run_result *steady);

#endif
