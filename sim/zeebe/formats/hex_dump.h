/* Dumps with offsets and characters beside the digits, as `xxd` and `hexdump -C` print them. */
#ifndef SIM_CLI_HEX_DUMP_H
#define SIM_CLI_HEX_DUMP_H

#include "sim/zeebe/formats/bytes_io.h"

/* Leaves the digits and some space, in place, if every line is one of such a dump. */
void cli_strip_hex_dump(struct cli_bytes *text);

#endif
