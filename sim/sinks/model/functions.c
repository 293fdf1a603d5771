/* See functions.h. */
#include "sim/sinks/model/functions.h"

#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"

#include <ctype.h>
#include <stdlib.h>

#define HOUR_MS INT64_C(3600000)
#define FIRST_TIME_MS INT64_C(1000000000000)
#define LAST_TIME_MS INT64_C(4102444800000)
/* Nobody lives 12 hours behind UTC, and a clock with 12 hours must not look like a time zone. */
#define WESTMOST_MS (-11 * HOUR_MS)
#define EASTMOST_MS (14 * HOUR_MS)
enum { NUMBER_BYTES = 48, SECOND_MS = 1000, ZONES_APART_MS = 900000 };

bool sim_is_unset(text_view value) {
    size_t blanks = 0;
    while (blanks < value.len && value.ptr[blanks] == ' ') {
        blanks++;
    }
    return blanks == value.len || text_is(value, "0") || text_is(value, "-1");
}

bool sim_is_variable(const char *field) {
    return strcmp(field, "value.value") == 0 || strstr(field, ".variables.") != NULL;
}

/* --- numbers ---------------------------------------------------------------------------------- */

/* A long double holds every integer of 64 bits. */
static bool parse_number(text_view value, long double *ret_number) {
    char digits[NUMBER_BYTES] = "", *end;
    if (value.len == 0 || value.len >= sizeof digits) {
        return false;
    }
    memcpy(digits, value.ptr, value.len);
    if (strspn(digits, "0123456789+-.eE") < value.len) {
        return false;
    }
    *ret_number = strtold(digits, &end);
    return *end == '\0';
}

bool sim_is_number(text_view value) {
    long double unused;
    return parse_number(value, &unused);
}

bool sim_is_integer(text_view value) {
    int64_t unused;
    return !scan_begins(value, '"') && (value.len == 1 || !scan_begins(value, '0')) &&
           scan_int(value, &unused);
}

bool sim_is_same_integer(text_view value, text_view cell) {
    long double number;
    return sim_is_integer(value) && parse_number(cell, &number) &&
           !(number < (long double)scan_int_or(value, 0)) &&
           !(number > (long double)scan_int_or(value, 0));
}

/* --- times ------------------------------------------------------------------------------------ */

bool sim_is_time(text_view value) {
    int64_t ms = sim_is_integer(value) ? scan_int_or(value, 0) : 0;
    return ms >= FIRST_TIME_MS && ms < LAST_TIME_MS;
}

/* From any unit; 0 if it is no time. */
static int64_t milliseconds_of(text_view cell) {
    long double number;
    if (!parse_number(cell, &number) || number < 1e9L || number > 1e19L) {
        return 0;
    }
    number *= number < 1e11L ? 1e3L : number < 1e14L ? 1 : number < 1e17L ? 1e-3L : 1e-6L;
    return (int64_t)(number + 0.5L);
}

/* Whole seconds may be rounded either way. */
static bool is_time_of(int64_t ms, text_view cell) {
    int64_t stored = milliseconds_of(cell), slack = stored % SECOND_MS == 0 ? SECOND_MS - 1 : 0;
    int64_t offset = stored - ms + slack;
    return offset >= WESTMOST_MS && offset <= EASTMOST_MS + 2 * slack &&
           (offset - WESTMOST_MS) % ZONES_APART_MS <= 2 * slack;
}

bool sim_is_date(text_view cell) {
    return cell.len == sizeof "20231114" - 1
               ? scan_int_or(cell, 0) / 1000000 == 20
               : cell.len == sizeof "2023-11-14" - 1 && cell.ptr[4] == '-' && cell.ptr[7] == '-';
}

bool sim_is_date_in_utc(int64_t ms, text_view cell) {
    const char *pattern = cell.len == sizeof "20231114" - 1 ? "yyyyMMdd" : "yyyy-MM-dd";
    struct text date = {0};
    bool is_same =
        sim_is_date(cell) && date_format(&date, pattern, ms) && text_equal(text_all(&date), cell);
    text_free(&date);
    return is_same;
}

static bool is_date_of(int64_t ms, text_view cell) {
    return sim_is_date_in_utc(ms + WESTMOST_MS, cell) || sim_is_date_in_utc(ms, cell) ||
           sim_is_date_in_utc(ms + EASTMOST_MS, cell);
}

bool sim_may_be_time(text_view cell, int64_t near_ms) {
    return sim_is_date(cell) || llabs(milliseconds_of(cell) - near_ms) < HOUR_MS * 24 * 400;
}

/* --- texts ------------------------------------------------------------------------------------ */

static bool has_case(text_view value, text_view cell, int (*convert)(int)) {
    bool is_same = value.len == cell.len;
    for (size_t i = 0; is_same && i < value.len; i++) {
        is_same = convert((unsigned char)value.ptr[i]) == (unsigned char)cell.ptr[i];
    }
    return is_same;
}

/* The cell may have lost only its quotes, and kept the escapes. It may also be a date. */
static bool is_text_of(text_view string, text_view cell) {
    struct text quoted = {0};
    text_add(&quoted, "\"");
    text_put(&quoted, cell);
    text_add(&quoted, "\"");
    json_t *content = sim_normal_value(scan_text(string));
    json_t *requoted = sim_normal_value(text_all(&quoted));
    bool is_same = text_equal(sim_view(content), cell) || text_equal(sim_view(requoted), string);
    json_decref(content);
    json_decref(requoted);
    text_free(&quoted);
    return is_same;
}

static bool is_parsed(text_view value, text_view cell) {
    if (scan_begins(value, '"')) {
        return value.len >= 2 && is_text_of(value, cell);
    }
    if (scan_begins(value, '{') || scan_begins(value, '[')) {
        return sim_value_hash(value) == sim_value_hash(cell);
    }
    return sim_is_same_integer(value, cell);
}

uint32_t sim_functions_between(text_view value, text_view cell) {
    if (value.ptr == NULL || cell.ptr == NULL) {
        return 0;
    }
    bool is_copy = text_equal(value, cell), is_time = sim_is_time(value);
    int64_t ms = is_time ? scan_int_or(value, 0) : 0;
    return (is_copy ? SIM_FUNCTION_COPY : 0u) |
           (has_case(value, cell, tolower) ? SIM_FUNCTION_LOWER_CASE : 0u) |
           (has_case(value, cell, toupper) ? SIM_FUNCTION_UPPER_CASE : 0u) |
           (is_copy || is_parsed(value, cell) ? SIM_FUNCTION_PARSED : 0u) |
           (is_time && (is_copy || is_time_of(ms, cell)) ? SIM_FUNCTION_TIME : 0u) |
           (is_time && is_date_of(ms, cell) ? SIM_FUNCTION_DATE : 0u);
}
