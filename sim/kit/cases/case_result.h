/* One line of the report card: the verdict on a test case, and why. */
#ifndef SIM_KIT_CASES_CASE_RESULT_H
#define SIM_KIT_CASES_CASE_RESULT_H

#include "reports/findings/damaged_record.h"
#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/verdict/notices.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/step_list.h"
#include "sim/sweep/sweep.h"

#define KIT_EMPTIES_SINK(target) KIT_DATABASE_OR(target, "--clear COMMAND")

/* The properties of a failed scenario by which cases are grouped into findings. */
struct kit_inputs {
    uint64_t hash; /* of their kinds, and of the exporter's args */
    bool has_faults, hits_broker, has_history;
    bool needs_partitions; /* several remain after shrinking */
};

/* What is known about a failure (findings/cause.h). */
struct kit_cause {
    const struct kit_case_result *first; /* an earlier case with the same cause, or NULL */
    char *needs;                  /* the inputs of its scenario */
    bool is_minimal;              /* it needs them all */
    bool is_unrelated;            /* it does not need what its case is about */
    struct kit_inputs inputs;
    struct kit_steps steps;
    char *folder; /* with its run's timeline, or NULL */
};

struct kit_case_result {
    const char *name, *expected;
    struct cli_job job;      /* the run that decided; owns its scenario and result */
    /* The case's own run if a smaller one has replaced it, or a passing one if it is flaky. */
    struct wg_run_result repetition;
    struct kit_condition situation; /* the first of its case, if it has one */
    struct kit_cause cause;
    enum wg_verdict verdict; /* SKIPPED: the claim was not checked */
    bool does_not_apply;     /* SKIPPED: this exporter cannot have the defect */
    bool is_partial;         /* a mixed case ended before all its inputs were used */
    bool is_unconfirmed;     /* FAILED: the card ended before the run could be repeated */
    bool claims_no_storage;  /* so what its run could not check about the sink is no limit */
    bool runs_own_scenario;  /* that the user wrote; Waggle wrote a saved finding */
    bool is_stale_finding;   /* SKIPPED: the faults of a saved finding have missed */
    bool saw_only_documents; /* in place of the sink's whole state */
    const char *option;      /* SKIPPED: what would test it, or NULL */
    const json_t *variant;   /* of the args in the run that failed, or NULL */
    const char *known_failure; /* SKIPPED: why the user accepts that it fails, or NULL */
    char *failure;             /* FAILED: its name for --known-failure */
    struct wg_notices notices; /* of all its runs, if it has several (card_notices.h) */
    char *happened;
    char *message;          /* FAILED: what its main violation says */
    char *printed;          /* an exception, or the last words of a process; NULL = none */
    char *remedy;           /* the advice or the option, as the card shows it; NULL = none */
    char *repeat;           /* the command that reproduces the run, or NULL */
    char *replay;           /* the command that replays a flaky run from its recording, or NULL */
    uint64_t points, tried; /* fault points of an enumerated case */
    uint64_t place;         /* orders the cases of different shards */
};

/* What a run means for the exporter, whatever it was made for. A later one outranks the others. */
enum kit_outcome {
    KIT_NOTHING_SEEN,
    KIT_TOO_SLOW, /* it was stopped at the limit on real time, without other evidence */
    KIT_ERROR,    /* of the user's set-up, or of Waggle */
    KIT_FAILED    /* with kit_main_violation */
};
enum kit_outcome kit_outcome_of(const struct cli_job *job);
/* Such as "flaky: failed 1 of 4 runs"; empty unless the result has failed in that way. */
struct wg_phrase kit_result_flakiness(const struct kit_case_result *result);

/* The violation that fails the exporter's test case, or NULL. */
const struct wg_result_violation *kit_result_violation(const struct kit_case_result *result);
/* About that violation; never NULL. */
const struct wg_evidence *kit_result_evidence(const struct kit_case_result *result);
struct wg_damaged_record kit_result_record(const struct kit_case_result *result);
/* Whether it exports a stored history, which the run itself shrinks. */
bool kit_has_history(const struct sim_scenario *scenario);
/* These set the verdict. `reason` is copied. */
void kit_result_not_tested(struct kit_case_result *result, const char *reason, const char *option);
void kit_result_not_applicable(struct kit_case_result *result, const char *reason);
void kit_result_passed(struct kit_case_result *result, char *happened); /* takes it over */
/* For an enumerated case without fault points; `run` has no faults. */
void kit_result_no_points(struct kit_case_result *result, const struct kit_target *target,
                          const struct wg_run_result *run);
/* If the outcome of its job decides the case, sets the verdict and returns true. */
bool kit_result_outcome(struct kit_case_result *result);
/* The same for another job, which then moves into the result. */
bool kit_result_take(struct kit_case_result *result, struct cli_job *job);
/* Moves the job into the result. */
void kit_result_keep(struct kit_case_result *result, struct cli_job *job);
void kit_result_done(struct kit_case_result *result);
/* If `run` does not meet the requirement, marks the case as not tested and returns false. */
bool kit_result_can_check(struct kit_case_result *result, enum kit_requirement requirement,
                          const struct kit_target *target, const struct wg_run_result *run);
/* Sets the verdict from the run in `result->job`. */
void kit_result_decide(struct kit_case_result *result, const struct kit_case *test,
                       const struct kit_target *target);

/* --- for a case's own `decide` ---------------------------------------------------------------- */

/* The usual decision, which consists of the next three steps. */
void kit_decide(struct kit_case_result *result, const struct kit_case *test,
                const struct kit_target *target);
/* The same for a case with a load of its own, of which a filter may rightly accept nothing. */
void kit_decide_by_conditions(struct kit_case_result *result, const struct kit_case *test,
                              const struct kit_target *target);
/* If these return false, they have set the verdict. */
bool kit_result_got_records(struct kit_case_result *result, const struct kit_target *target);
bool kit_result_meets_conditions(struct kit_case_result *result, const struct kit_case *test,
                                 const struct kit_target *target);
/* Passes the case if the run has checked its claim. `summary`: NULL = the number of records. */
void kit_result_conclude(struct kit_case_result *result, const struct kit_case *test,
                         const struct kit_target *target, const char *summary);
/* If the case has passed, appends `more` to its line. Frees `more`. */
void kit_result_add_to_pass(struct kit_case_result *result, char *more);

#endif
