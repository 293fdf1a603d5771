/* Finds the records in text of any shape that operators have, in one pass. */
#ifndef WG_REPORTS_AUDIT_DUMP_READER_H
#define WG_REPORTS_AUDIT_DUMP_READER_H

#include "reports/audit/audit.h"
#include "reports/audit/json_cursor.h"

/* UTF-8, of the file that was begun last. */
void wg_audit_read_dump(struct wg_audit *audit, struct wg_byte_source source);

#endif
