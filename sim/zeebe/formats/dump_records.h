/* The whole records of a dump, one after another, for commands that need their values. */
#ifndef SIM_TOOLS_FORMATS_DUMP_RECORDS_H
#define SIM_TOOLS_FORMATS_DUMP_RECORDS_H

#include <jansson.h>
#include <stdint.h>

/* Returns an exit code. Anything but CLI_OK ends the reading. */
typedef int cli_record_handler(void *ctx, const json_t *record, uint64_t line);

/* "-" is stdin. Anything that is no whole record is an error, which is printed with its line.
 * Returns an exit code. */
int cli_read_records(const char *path, cli_record_handler *handle, void *ctx);
/* The same, but it finds records as an audit does: they have a position, and may stand among other
 * objects. Each gets the `partitionId` and `position` of its row or envelope, if it has none.
 * JSON that is longer than the largest record that can be imported is an error. */
int cli_read_logged_records(const char *path, cli_record_handler *handle, void *ctx);

#endif
