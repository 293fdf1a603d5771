/* The end of `run` and `replay`: results of jobs as a report, and what exit code they mean. */
#ifndef SIM_CLI_OUTCOME_H
#define SIM_CLI_OUTCOME_H

#include "reports/report.h"
#include "sim/sweep/sweep_options.h"

/* Checks the exporters of all scenarios in worker processes before anything runs. CLI_OK, or what
 * went wrong after saying so on stderr. With `only_built_in` no foreign code is loaded. */
int cli_validate_exporters(const struct cli_selection *selection, uint32_t workers,
                           int64_t run_timeout_ns, bool only_built_in);
/* Its two steps. The first builds the Java host and starts private servers. */
int cli_prepare_exporters(const struct cli_selection *selection);
int cli_try_exporters(const struct cli_selection *selection, uint32_t workers,
                      int64_t run_timeout_ns, bool only_built_in);
/* cli_validate_exporters does this too. False after a message. */
bool cli_start_private_servers(const struct sim_scenario *scenario);
/* Says which user-supplied code, real servers and variables will be used, or rejects them. */
int cli_announce_foreign(const struct cli_selection *selection, bool refuse);
/* The lines that those announcements have taken, at the width of a summary. */
uint32_t cli_announced_lines(void);
/* A report over the results of a sweep; `runs` is freed by the caller (not its elements, which
 * belong to the jobs). */
struct wg_report cli_report_of(const struct cli *cli, const struct cli_sweep *sweep);

#endif
