/* Changes settings in the documents of a deployment's file, for `--set` and `--vary`. */
#ifndef SIM_ZEEBE_DEPLOYMENT_FILE_EDITS_H
#define SIM_ZEEBE_DEPLOYMENT_FILE_EDITS_H

#include "sim/zeebe/deployment/deployment.h"

/* A name is a path with dots, or that of a variable anywhere in the file. Only settings that the
 * file has are changed, and noted in the deployment's `edited`. Both arguments may be NULL. */
void sim_edit_documents(struct sim_deployment *deployment, json_t *documents, json_t *edits);

#endif
