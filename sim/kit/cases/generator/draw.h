/* The dimensions of a drawn plan (docs/reference/generator.md). Each has its own random stream, so
 * that a history can be drawn again with other values and faults. */
#ifndef SIM_KIT_GENERATOR_DRAW_H
#define SIM_KIT_GENERATOR_DRAW_H

#include "sim/kit/target/plan.h"
#include "sim/world/spec/rewrite.h"

#define KIT_PAYLOAD "payload" /* the variable that every instance has */

struct kit_draw {
    const struct kit_target *target;
    const struct wg_run_result *survey; /* a fault-free run of KIT_HISTORY_SURVEY, or NULL */
    const char *skipped;                /* names of cases as for --skip, or NULL */
    bool is_quick;
    bool may_be_slow; /* a plan may take many times as long as usual */
};

/* Whether the input or the fault of this test case may be drawn. */
bool kit_may_draw(const struct kit_draw *draw, const char *name);

/* --- history.c -------------------------------------------------------------------------------- */

enum kit_history_kind {
    KIT_HISTORY_SURVEY, /* two instances with a job and an incident */
    KIT_HISTORY_BROAD,  /* two instances with most kinds of records */
    KIT_HISTORY_DRAWN
};

struct kit_history {
    uint32_t brokers, partitions;
    enum kit_processes {
        KIT_ONE_TASK,
        KIT_ORDER,     /* a task, a user task, a timer and a message */
        KIT_BUILT_IN,  /* scripted histories, to which only the cluster and the length apply */
        KIT_DRAWN_STEPS,
        KIT_DRAWN_BPMN
    } processes;
    uint32_t selection; /* the set of built-in histories, or the seed of drawn processes */
    uint32_t bursts, burst_size, interval_ms;
    uint32_t length_ms; /* of built-in histories */
    uint32_t failures, errors, cancels, mistakes; /* per cent */
    uint32_t workers_until_ms;                    /* 0 = they stay */
    bool has_versions, deletes_versions, backs_off, has_slow_workers, has_quirks;
    bool has_quiet_periods; /* one before each burst */
};

struct kit_history kit_draw_history(const struct kit_draw *draw, enum kit_history_kind kind,
                                    struct kit_input *input);
/* Reduces it to two instances of different versions. Without failures, they have equal events,
 * and the first ends before the second begins. */
void kit_history_make_pair(struct kit_history *history);
uint32_t kit_history_length_ms(const struct kit_history *history);
/* Whether its processes may have this ID or name. */
bool kit_history_has(const struct kit_history *history, const char *name);
/* Sets the plan's `keys` and `bpmn`. */
void kit_plan_history(const struct kit_target *target, const struct kit_history *history,
                      struct kit_plan *plan);

/* --- faults.c --------------------------------------------------------------------------------- */

/* Adds `faults`, `steps` and what they need to the plan. */
void kit_draw_faults(const struct kit_draw *draw, const struct kit_history *history,
                     struct kit_input *input, struct kit_plan *plan);

/* --- values.c --------------------------------------------------------------------------------- */

/* These add to a plan's `rewrite`, and take `value` over. */
void kit_add_change(json_t *rewrite, enum sim_rewrite_kind kind, const char *name, json_t *value,
                    enum sim_rewrite_exception except_first);
/* It adds nothing if the value is not in the domain of `field`, or if another text has it. */
void kit_add_renaming(json_t *rewrite, const char *name, const char *field, json_t *value);
/* The last entry of that kind and name, or NULL. A NULL name stands for any. */
json_t *kit_find_change(const json_t *rewrite, enum sim_rewrite_kind kind, const char *name);
/* Whether a rewrite may put the text into this field, which is a path within a record's value. */
bool kit_may_write(const char *field, const json_t *text);
/* Headers are part of a model, so they differ only between versions. */
enum sim_rewrite_exception kit_header_exception(const struct kit_draw *draw,
                                                const struct kit_history *history);
bool kit_may_draw_any_value(const struct kit_draw *draw);
json_t *kit_draw_variable(const struct kit_draw *draw, struct kit_input *input);
/* Leaves alone what `rewrite` already changes. */
void kit_draw_values(const struct kit_draw *draw, const struct kit_history *history,
                     struct kit_input *input, json_t *rewrite);

#endif
