/* Decompresses data in memory with zlib. */
#ifndef SIM_OS_INFLATE_H
#define SIM_OS_INFLATE_H

#include "sim/base/text.h"

/* Replaces `out`, and stops once that is longer than `limit`. The header is that of gzip, which may
 * have several members, or of zlib. false: the data is damaged, or zlib is missing. */
bool sim_inflate(text_view packed, bool has_header, uint64_t limit, struct text *out);

#endif
