/* Makes the binary contents of a cell readable. */
#ifndef SIM_MODEL_DECODE_H
#define SIM_MODEL_DECODE_H

#include "sim/base/text.h"

/* Decompresses gzip and zlib, and turns MessagePack and Protobuf into JSON. Anything else is
 * returned as it is. The result may point into `buffer`, whose contents it replaces. */
text_view sim_decode(text_view value, struct text *buffer);

#endif
