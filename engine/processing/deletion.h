/* Deleting a version of a process. */
#ifndef WG_PROCESSING_DELETION_H
#define WG_PROCESSING_DELETION_H

#include "processing/step.h"

wg_status wg_handle_resource_delete(struct wg_step *step);
WG_MUST_USE wg_status wg_apply_process_deleted(struct wg_state *state,
                                               const struct wg_value_process *value);
/* Whether the process with that key was created and not deleted. */
bool wg_process_exists(const struct wg_state *state, wg_key key);

#endif
