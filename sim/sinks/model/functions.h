/* How a cell may follow from the value of a field. Both are in the form of values.h. */
#ifndef SIM_MODEL_FUNCTIONS_H
#define SIM_MODEL_FUNCTIONS_H

#include "sim/sinks/model/values.h"

enum sim_function {
    SIM_FUNCTION_COPY = 1,
    SIM_FUNCTION_LOWER_CASE = 2,
    SIM_FUNCTION_UPPER_CASE = 4,
    SIM_FUNCTION_PARSED = 8, /* the same number or JSON in another notation, or a string's text */
    SIM_FUNCTION_TIME = 16,  /* in any unit and time zone */
    SIM_FUNCTION_DATE = 32   /* in any time zone */
};

/* The functions that turn `value` into `cell`, as bits. */
uint32_t sim_functions_between(text_view value, text_view cell);

/* Null, blank, 0 or -1, which stand in for one another. */
bool sim_is_unset(text_view value);
/* Whether the field holds the value of a variable, which may be any JSON. */
bool sim_is_variable(const char *field);
/* Whether it is a number of milliseconds between the years 2001 and 2100. */
bool sim_is_time(text_view value);
/* Such as 2023-11-14 or 20231114. */
bool sim_is_date(text_view cell);
bool sim_is_date_in_utc(int64_t ms, text_view cell);
/* Whether it is a date, or a time in any unit within about a year of `near_ms`. */
bool sim_may_be_time(text_view cell, int64_t near_ms);
/* Whether `cell` is the integer `value`, in any notation. */
bool sim_is_same_integer(text_view value, text_view cell);
bool sim_is_integer(text_view value);
bool sim_is_number(text_view value);

/* --- alterations.c --- */

/* Whether a correct exporter may turn the field's value into `cell`, although it copies ordinary
 * ones. `is_short`: it is known to keep values of this length. */
bool sim_may_alter(const char *field, text_view value, text_view cell, bool is_short);

#endif
