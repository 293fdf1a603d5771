/* Numbers, durations, sizes, rates and percentages as users write them. Scenarios, the arguments
 * of built-in exporters and flags all use this parser; docs/reference/scenarios.md describes the
 * syntax. */
#ifndef SIM_CLI_UNITS_H
#define SIM_CLI_UNITS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SIM_QUANTITY_BYTES 64

/* A kind of quantity. */
struct sim_quantity {
    const char *what, *example;
    bool has_parts; /* several numbers with units are added up, as in 1m30s */
    struct sim_quantity_unit {
        const char *name; /* NULL ends the list */
        uint64_t factor;  /* ascending */
    } units[8];
    /* Further units that are read but never written; may be NULL. */
    const struct sim_quantity_unit *other_units;
    /* The same for units that reports print, and that a broker's files cannot have. */
    const struct sim_quantity_unit *printed_units;
};

/* Their values are in nanoseconds, bytes, events per hour and parts per million. Durations are also
 * read in ISO 8601 (PT5M), sizes in the units of Kubernetes (32Gi) and Spring (128MB), and rates
 * per day, which are rounded to whole events per hour. All are also read as reports print them:
 * with a space before the unit, thousands separators, and decimals that need rounding. */
extern const struct sim_quantity sim_durations, sim_sizes, sim_rates, sim_percentages;
/* Like sim_rates, but it takes `records/s` instead of `instances/s`. */
extern const struct sim_quantity sim_record_rates;

struct sim_parsed_quantity {
    enum {
        SIM_QUANTITY_OK,
        SIM_QUANTITY_NO_NUMBER,
        SIM_QUANTITY_NO_UNIT,
        SIM_QUANTITY_UNKNOWN_UNIT,
        SIM_QUANTITY_COMMA,       /* one that does not separate thousands */
        SIM_QUANTITY_OUT_OF_RANGE /* above INT64_MAX, or a fraction of the smallest value */
    } status;
    uint64_t value;
    const char *error_at; /* the rest of the text, from the wrong number or unit */
};

struct sim_parsed_quantity sim_quantity_parse(const struct sim_quantity *kind, const char *text);
/* The value, or -1 if the text is invalid. */
int64_t sim_quantity_value(const struct sim_quantity *kind, const char *text);
/* The same without the forms that reports print, which a real broker would reject. */
int64_t sim_compact_quantity_value(const struct sim_quantity *kind, const char *text);
/* Whether the text begins with a number whose comma does not separate thousands, as in 1,5. */
bool sim_has_stray_comma(const char *text);
/* How to write a number that is ambiguous, such as 1,5; NULL for any other text. */
const char *sim_number_hint(const char *text);
/* Uses the largest unit that gives a whole number. */
void sim_quantity_format(const struct sim_quantity *kind, uint64_t value,
                         char out[static SIM_QUANTITY_BYTES]);

/* Digits only. Returns false for anything else, and above `max`. */
bool cli_parse_u64(const char *text, uint64_t max, uint64_t *ret_value);
/* The same for an amount, which may have thousands separators: 1,000. */
bool cli_parse_count(const char *text, uint64_t max, uint64_t *ret_value);
/* The value of a flag: above 0, and small enough to be added to the current time. */
bool cli_parse_duration(const char *text, int64_t *ret_ns);

#endif
