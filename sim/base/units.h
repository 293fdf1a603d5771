/* Numbers and durations as users write them. */
#ifndef SIM_CLI_UNITS_H
#define SIM_CLI_UNITS_H

#include <stdbool.h>
#include <stdint.h>

/* Whole numbers and durations ("90s") as option values; false when they are not. */
bool cli_parse_u64(const char *text, uint64_t max, uint64_t *ret_value);
bool cli_parse_duration(const char *text, int64_t *ret_ns);

#endif
