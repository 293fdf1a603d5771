/* The keys of a scenario's `cluster` that follow from a deployment. */
#ifndef SIM_DEPLOYMENT_CLUSTER_SETTINGS_H
#define SIM_DEPLOYMENT_CLUSTER_SETTINGS_H

#include "sim/zeebe/deployment/deployment.h"

/* A new object like the `cluster` of a scenario that passes its checks; all values are strings.
 * Adds notes on what it assumed and on the settings that it did not use. NULL: a value is invalid,
 * and `why` names it. `version` is an enum wg_zeebe_version. */
json_t *sim_deployment_cluster(struct sim_deployment *deployment, uint32_t version);

/* What the files set for `brokers`, `partitions` or `replicationFactor`; 0 if they do not. */
uint64_t sim_deployment_count(struct sim_deployment *deployment, const char *key);
/* The setting that a key of `cluster` stands for in that version, or NULL. */
const char *sim_deployment_setting_name(const char *key, uint32_t version);
/* The reverse, for any version and spelling, also that of an environment variable. */
const char *sim_deployment_setting_key(const char *name);

/* A quantity of Kubernetes, such as 32Gi; 0 or less if it is none. */
int64_t sim_volume_bytes(const char *text);

#endif
