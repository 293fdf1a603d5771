/* The cells that a comparison leaves out, because fault-free runs have shown that they vary. */
#ifndef SIM_STORAGE_CHECKS_MASK_H
#define SIM_STORAGE_CHECKS_MASK_H

#include "sim/storage_checks/difference.h"
#include "sim/sinks/model/model.h"

/* How two fault-free runs differ. That decides which of their differences are harmless. */
enum sim_variation {
    SIM_VARY_CLOCK,   /* numbers except keys and counters; anything that differs in most rows */
    SIM_VARY_PAUSES,  /* numbers except keys and counters */
    SIM_VARY_TIMING,  /* counters too, if no run can show what they count */
    SIM_VARY_BATCHES, /* numbers that follow flushes; the second run has single records */
    SIM_VARY_FLUSHES, /* the same runs: only a counter of flushes */
    SIM_VARY_ORDER,   /* numbers except counters */
    SIM_VARY_WRITER,  /* as ORDER, and texts too: they may name the last writer */
    SIM_VARY_STARTS   /* a number beside the exporter's position that counts its starts */
};

/* Pairs of fault-free runs that differ only in how much time has passed. */
struct sim_ageing {
    struct {
        const struct sim_reference *young, *aged;
    } pairs[2];
    uint32_t count, tried;
};

struct sim_mask {
    const struct sim_model *model; /* may be NULL */
    json_t *columns;     /* a set for each kind of table */
    json_t *regrouped;   /* the kinds of tables whose rows stand for batches, such as files */
    json_t *skipped;     /* the kinds of tables that are not compared; may be NULL */
    json_t *repeating;   /* those that may have extra rows; may be NULL */
    bool hides_more;     /* than what has varied, so that equal states prove nothing */
    struct sim_ageing ageing; /* a row that only a young run has may be present or absent */
};

struct sim_mask sim_mask_new(const struct sim_model *model);
void sim_mask_done(struct sim_mask *mask);
/* `left_out`: a set for each kind of table, or NULL. */
void sim_mask_add_columns(struct sim_mask *mask, json_t *left_out);
/* First adds the columns that reading either state has left out. */
struct sim_difference sim_mask_compare(struct sim_mask *mask, const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match);
/* Adds the harmless differences between two fault-free runs, and returns the others. */
struct sim_difference sim_mask_learn(struct sim_mask *mask, const struct sim_rowset *one,
                                     const struct sim_rowset *other, enum sim_variation variation);
/* The set of its columns, each as `table.column`. */
json_t *sim_mask_names(const struct sim_mask *mask);

#endif
