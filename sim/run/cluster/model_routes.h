/* Tells the checkers which events, sequence flows and loops a general process has. */
#ifndef SIM_CLUSTER_MODEL_ROUTES_H
#define SIM_CLUSTER_MODEL_ROUTES_H

#include "sim/judges/elements.h"
#include "waggle/codec/process_model.h"

/* `rows` has one entry for each element of the model. */
void sim_model_routes(const struct wg_model *model, struct sim_judge_element *rows);

#endif
