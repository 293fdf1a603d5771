/* JSON values one after another from a file of any size, with bounded memory: NDJSON, a list, or an
 * object that holds the list. A byte-order mark is passed over, UTF-16 is read as well. */
#ifndef SIM_CLI_JSON_STREAM_H
#define SIM_CLI_JSON_STREAM_H

#include <jansson.h>

#include <stdint.h>
#include <stdio.h>

struct cli_json_stream;

enum cli_json_result { CLI_JSON_VALUE, CLI_JSON_END, CLI_JSON_BAD };

/* "-" is stdin. `lists` (ends with NULL; may be NULL): names of the first member of an object
 * around the list, as {"records": [...]}. NULL after a complaint. */
struct cli_json_stream *cli_json_open(const char *path, const char *const *lists);
/* The next value. BAD: a complaint that names the line was made. */
enum cli_json_result cli_json_next(struct cli_json_stream *stream, json_t **ret_value);
/* Where the value that was given last begins, from 1 on. */
uint64_t cli_json_line(const struct cli_json_stream *stream);
void cli_json_close(struct cli_json_stream *stream);

#endif
