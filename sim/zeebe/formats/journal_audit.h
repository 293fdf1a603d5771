/* One segment of a broker's journal into an audit. */
#ifndef SIM_CLI_JOURNAL_AUDIT_H
#define SIM_CLI_JOURNAL_AUDIT_H

#include "reports/audit/dump_input.h"

/* By its name or by its first eight bytes. */
bool cli_is_segment(const char *path, const char *head);
/* Holds it in memory as a whole. */
void cli_audit_segment(struct wg_audit *audit, const char *path, struct wg_byte_source source);

#endif
