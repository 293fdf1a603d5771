/* Records that are within their fields' domains (domain.h) and hold what exporters forget to
 * expect. Each function gives a list of them as `records:` takes them with `generated: true`, of
 * types that the target's version has and its filter accepts. */
#ifndef SIM_KIT_HOSTILE_H
#define SIM_KIT_HOSTILE_H

#include "sim/kit/target/input.h"
#include "sim/kit/target/target.h"

#include <jansson.h>

#define KIT_RECORDS_MAX 64u /* of one input */

/* For as long as the input lasts. */
json_t *kit_records_of_input(const struct kit_target *target, struct kit_input *input);
/* A few, of types that no drawn history has. */
json_t *kit_records_of_other_types(const struct kit_target *target, struct kit_input *input);
/* Each value type with each of its intents, and only the values that a broker always sets. */
json_t *kit_records_of_all_types(const struct kit_target *target);
/* Value types, intents and properties that no version has. */
json_t *kit_records_unknown(const struct kit_target *target);
json_t *kit_records_with_odd_texts(const struct kit_target *target);
json_t *kit_records_with_long_texts(const struct kit_target *target);
json_t *kit_records_with_deep_variables(const struct kit_target *target);
json_t *kit_records_with_odd_keys(const struct kit_target *target);
json_t *kit_records_with_odd_numbers(const struct kit_target *target);
/* Nothing that a database may reject: only non-ASCII text, and keys that a double cannot hold. */
json_t *kit_records_with_delicate_values(const struct kit_target *target);
/* One of 3 MiB; a broker takes 4. */
json_t *kit_records_huge(const struct kit_target *target);

/* Single values. A repeated text has at most `len` bytes, which is at least one unit. */
json_t *kit_odd_text(struct kit_input *input);
json_t *kit_odd_variable(struct kit_input *input);
json_t *kit_repeated_text(const char *unit, size_t len);
/* The same, but a large text of "x" gets varied letters instead, which are hard to compress. */
json_t *kit_long_text(const char *unit, size_t len, uint64_t seed);

#endif
