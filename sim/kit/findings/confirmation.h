/* Repeats a failed run in new processes. See "Confirmation of failures" in
 * docs/reference/plugin.md. */
#ifndef SIM_KIT_CONFIRMATION_H
#define SIM_KIT_CONFIRMATION_H

#include "sim/kit/target/command.h"

struct kit_confirmation {
    struct kit_command *command;
    const struct cli_job *steady; /* a run without faults, or NULL */
    bool has_reused;              /* the failed run may have had reused processes and databases */
    struct wg_run_result passed;  /* a repetition that has passed, or all-zero; the caller's */
};

/* Gives the job the result that counts, which may be a flaky one (wg_is_flaky). It passes only if
 * Waggle itself has caused the failure. false: the command has stopped before that was known. */
bool kit_confirm(struct kit_confirmation *confirmation, struct cli_job *job);
/* Runs the job in new processes, and keeps the files of a failure. The scenario is the same. */
struct cli_job kit_repeat_job(struct kit_command *command, const struct cli_job *job);
/* The command that replays a flaky job from its recording, or NULL. To be freed. */
char *kit_replay_line(const struct kit_command *command, const struct cli_job *job);
/* Whether this full run has shown a server rejecting a request for good, without a fault. Another
 * run then only has to show the same rejection, without hundreds of retries. */
bool kit_probe_can_confirm(const struct cli_job *job);

#endif
