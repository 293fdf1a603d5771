/* What correct exporters do to values that their sink cannot or should not hold (functions.h). */
#include "sim/sinks/model/functions.h"

#include "exporters/common/json_scan.h"
#include "reports/text.h"

#include <ctype.h>

#define REPLACEMENT_CHARACTER "\xEF\xBF\xBD"
#define TWO_DAYS_MS INT64_C(172800000)
enum { LONGEST_KEPT = 24, LONGEST_MARKER = 128, SECOND_MS = 1000, MINUTE_MS = 60000 };

static bool contains(text_view text, const char *part) {
    return text.len > 0 && memmem(text.ptr, text.len, part, strlen(part)) != NULL;
}

/* --- numbers ---------------------------------------------------------------------------------- */

/* Such as 32767, but not the -1 or the 0 of an overflow. */
static bool is_clamped(int64_t number, int64_t stored) {
    return stored >= INT8_MAX && stored < number && (stored & (stored + 1)) == 0;
}

/* A time in whole seconds may be that of a neighbouring event, or the start of an hour or a day. */
static bool is_rounded_time(int64_t ms, int64_t stored) {
    stored *= stored > 0 && stored < ms / 100 ? SECOND_MS : 1;
    int64_t slack = stored % MINUTE_MS == 0 ? TWO_DAYS_MS : stored % SECOND_MS == 0 ? MINUTE_MS : 0;
    return stored > ms - slack && stored < ms + slack;
}

/* A limit in the far future may become the last date that the sink knows. */
static bool may_alter_integer(const char *field, text_view value, text_view cell) {
    int64_t number = scan_int_or(value, 0), stored = scan_int_or(cell, 0);
    bool is_deadline = strstr(field, "imestamp") != NULL || strstr(field, "eadline") != NULL ||
                       strstr(field, "Date") != NULL;
    if (sim_is_variable(field)) {
        return !sim_is_number(cell) || sim_is_unset(cell);
    }
    if (sim_is_time(value)) {
        return is_rounded_time(number, stored);
    }
    return number < 0 || is_deadline || is_clamped(number, stored);
}

/* --- texts ------------------------------------------------------------------------------------ */

/* An escape is left only if it stands for NUL or for half a character. */
static bool is_unprintable(text_view text) {
    bool has_control = contains(text, "\\u");
    for (size_t i = 0; i < text.len; i++) {
        has_control |= (unsigned char)text.ptr[i] < ' ' || text.ptr[i] == '\x7f';
    }
    return has_control;
}

/* How many bytes at the front are equal, apart from the case of any letter. */
static size_t common_length(text_view one, text_view other) {
    size_t at = 0;
    while (at < one.len && at < other.len) {
        size_t len = wg_utf8_length(one.ptr + at, one.len - at);
        bool is_letter = len == 2 && wg_utf8_length(other.ptr + at, other.len - at) == 2;
        if (!is_letter &&
            tolower((unsigned char)one.ptr[at]) != tolower((unsigned char)other.ptr[at])) {
            break;
        }
        at += is_letter ? 2 : 1;
    }
    return at;
}

static bool is_part(text_view text, text_view part) {
    bool is_found = false;
    for (size_t from = 0; !is_found && from + part.len <= text.len; from++) {
        is_found = common_length(part, (text_view){text.ptr + from, part.len}) == part.len;
    }
    return is_found;
}

/* Without the dots that mark a cut. */
static text_view unmarked(text_view cell) {
    const size_t len = sizeof "..." - 1; /* also that of the single character */
    text_view end = cell.len > len ? (text_view){cell.ptr + cell.len - len, len} : TEXT_NONE;
    cell.len -= text_is(end, "...") || text_is(end, "\xE2\x80\xA6") ? len : 0;
    return cell;
}

/* A long text may be cut, with a marker, or replaced by a hash or a reference. */
static bool may_alter_text(text_view text, text_view cell, bool is_short) {
    size_t common = common_length(text, cell);
    if (is_unprintable(text) || sim_is_unset(text) || (common == text.len && common == cell.len)) {
        return true;
    }
    if (text.len > LONGEST_KEPT && !is_short) {
        return cell.len < text.len || cell.len - common <= LONGEST_MARKER;
    }
    return !is_short && cell.len > 0 && !sim_is_number(text) &&
           !contains(cell, REPLACEMENT_CHARACTER) && is_part(text, unmarked(cell));
}

/* A variable may go to a column of its own type, and other JSON has many notations. */
static bool may_alter_variable(const char *field, text_view value, text_view cell, bool is_short) {
    bool is_json = strcmp(field, "value.value") == 0;
    bool is_string =
        is_json ? scan_begins(value, '"')
                : !sim_is_number(value) && !text_is(value, "true") && !text_is(value, "false");
    if (!is_string || sim_is_unset(cell)) {
        return true;
    }
    return may_alter_text(value, cell, is_short) ||
           (is_json && may_alter_text(scan_text(value), cell, is_short));
}

bool sim_may_alter(const char *field, text_view value, text_view cell, bool is_short) {
    if (contains(cell, SIM_GENERATED) || contains(cell, SIM_IGNORED) || contains(cell, "${run.")) {
        return true;
    }
    if (sim_is_integer(value)) {
        return may_alter_integer(field, value, cell);
    }
    return sim_is_variable(field) ? may_alter_variable(field, value, cell, is_short)
                                  : may_alter_text(value, cell, is_short);
}
