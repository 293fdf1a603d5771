/* The cluster as judges are told of it when a run begins. They keep pointers into this. */
#ifndef SIM_CLUSTER_JUDGE_INPUTS_H
#define SIM_CLUSTER_JUDGE_INPUTS_H

#include "sim/judges/judge.h"
#include "sim/run/workload/bodies.h"

struct sim_cluster;

struct sim_judge_inputs {
    struct sim_judge_setup setup;
    bool *exporter_opaque, *exporter_told, *exporter_lies;
    struct sim_body *bodies;        /* of processes that collect results */
    struct sim_judge_multi *multis; /* the same for judges */
    int32_t *upgraded;
};

/* Fills c->judge_inputs and returns the judges. */
struct sim_judges *sim_judge_inputs_init(struct sim_cluster *c);
void sim_judge_inputs_done(struct sim_judge_inputs *inputs);

#endif
