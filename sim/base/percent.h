/* Decodes the percent-encoding of URLs. */
#ifndef SIM_BASE_PERCENT_H
#define SIM_BASE_PERCENT_H

#include "sim/base/text.h"

/* Appends `encoded` to `out`, with a byte in place of each escape such as `%41`. An invalid escape
 * is copied as it is, and makes the result false. `%00` is valid only if `allows_nul` is set. */
bool sim_percent_decode(struct text *out, text_view encoded, bool allows_nul);

#endif
