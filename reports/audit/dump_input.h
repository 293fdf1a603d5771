/* Adds the records of a dump to an audit, and notes searches that returned only some hits. */
#ifndef WG_REPORTS_AUDIT_DUMP_INPUT_H
#define WG_REPORTS_AUDIT_DUMP_INPUT_H

#include "reports/audit/audit.h"

/* UTF-8, of the file that was begun last. */
void wg_audit_read_dump(struct wg_audit *audit, struct wg_byte_source source);
/* After the last file: sets `incomplete` if pages of a search are missing. */
void wg_audit_end_searches(struct wg_audit *audit);

#endif
