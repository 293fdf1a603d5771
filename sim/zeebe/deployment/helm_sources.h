/* Finds the values of the chart camunda-platform in a file: at the top, under an alias, or inside
 * an object that installs the chart, as a mapping or as text. */
#ifndef SIM_DEPLOYMENT_HELM_SOURCES_H
#define SIM_DEPLOYMENT_HELM_SOURCES_H

#include "sim/zeebe/deployment/container.h"

/* A new list of values, lowest precedence first; it is empty if the documents have none. Adds notes
 * on what it could not follow. NULL: the deployment's `why`. */
json_t *sim_find_helm_values(struct sim_container *container, const char *file, json_t *documents);

#endif
