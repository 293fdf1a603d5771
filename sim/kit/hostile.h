/* Records that are valid by Zeebe's tables and hold what exporters forget to expect. Each function
 * gives a list of them as `records:` takes them, of types that `filter` takes. */
#ifndef SIM_KIT_HOSTILE_H
#define SIM_KIT_HOSTILE_H

#include "sim/kit/input.h"
#include "waggle/node.h"

#include <jansson.h>

#define KIT_RECORDS_MAX 64u /* of one input */

/* For as long as the input lasts. */
json_t *kit_records_of_input(const struct wg_record_filter *filter, struct kit_input *input);
/* Each value type of 8.6 with each of its intents up to 8.8, and nothing but defaults. */
json_t *kit_records_of_all_types(const struct wg_record_filter *filter);
/* Value types, intents and properties that 8.6 does not have. */
json_t *kit_records_unknown(const struct wg_record_filter *filter);
json_t *kit_records_with_odd_texts(const struct wg_record_filter *filter);
json_t *kit_records_with_long_texts(const struct wg_record_filter *filter);
json_t *kit_records_with_odd_keys(const struct wg_record_filter *filter);
json_t *kit_records_with_odd_numbers(const struct wg_record_filter *filter);
/* Nothing that a database may reject: only non-ASCII text, and keys that a double cannot hold. */
json_t *kit_records_with_delicate_values(const struct wg_record_filter *filter);
/* One of 3 MiB; a broker takes 4. */
json_t *kit_records_huge(const struct wg_record_filter *filter);

#endif
