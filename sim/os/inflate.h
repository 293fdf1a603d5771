/* Decompresses data in memory, and files, with zlib. */
#ifndef SIM_OS_INFLATE_H
#define SIM_OS_INFLATE_H

#include "sim/base/text.h"

#include <stdio.h>

/* Replaces `out`, and stops once that is longer than `limit`. The header is that of gzip, which may
 * have several members, or of zlib. false: the data is damaged, or zlib is missing. */
bool sim_inflate(text_view packed, bool has_header, uint64_t limit, struct text *out);
/* Takes over `in`, which may be compressed with gzip, and returns its contents; NULL if zlib is
 * needed and missing. A stream that is damaged or truncated ends there and sets *damaged. */
FILE *cli_gunzip(FILE *in, bool *damaged);

#endif
