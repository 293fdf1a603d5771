/* Template actions in Helm values, which the chart renders in `env` and `configuration`. */
#ifndef SIM_DEPLOYMENT_HELM_TEMPLATES_H
#define SIM_DEPLOYMENT_HELM_TEMPLATES_H

#include "sim/zeebe/deployment/deployment.h"

/* A new string in which each {{ .Values.a.b }} is that value, with or without `| quote`. Any other
 * action causes a note: on a line of its own it is removed, and elsewhere it becomes a placeholder
 * without a value. */
json_t *sim_helm_render(struct sim_deployment *deployment, json_t *values, const char *text);

#endif
