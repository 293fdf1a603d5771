/* Turns the actions in a program's response into calls of the host, whose rules hold as for any
 * plugin. */
#ifndef SIM_EXPORTER_HOST_PROGRAM_ACTIONS_H
#define SIM_EXPORTER_HOST_PROGRAM_ACTIONS_H

#include "exporters/stdio/protocol.h"
#include "waggle/ids.h"

/* Raises *acknowledged, and appends each action's result to `results`, which may be NULL.
 * false: the sink has rejected a write. The program wrote the rest of the line without knowing
 * that, so later writes and acknowledgements are left undone. */
bool sim_program_act(struct wg_exporter_ctx *ctx, const struct stdio_answer *answer,
                     wg_position *acknowledged, json_t *results);
/* How the protocol writes the result of an action. */
json_t *sim_program_result(enum stdio_action_kind kind, int64_t result);

#endif
