/* The `format` of a date field or of a range: names and Java patterns with "||" between them. */
#ifndef SIM_SERVICES_SEARCH_DATE_FORMATS_H
#define SIM_SERVICES_SEARCH_DATE_FORMATS_H

#include "sim/base/text.h"

bool search_date_format_is_simulated(text_view format);
/* `text` has no quotes. An empty format is the default: ISO 8601 or epoch milliseconds. */
bool search_date_parse(text_view format, text_view text, int64_t *ret_ms);

#endif
