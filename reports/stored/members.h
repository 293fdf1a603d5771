/* The notation for a list of members (shape.h). OWNER must name the structure. A row has a kind of
 * member and then any options, and the rows are in the order of the keys in JSON:
 *
 *     #define OWNER struct wg_restart
 *     static const struct wg_shape restart_shape = SHAPE(
 *         {FIELD(broker)},
 *         {FIELD(catch_up_ns), NULL_IF_NEGATIVE});
 *     #undef OWNER
 */
#ifndef WG_REPORTS_MEMBERS_H
#define WG_REPORTS_MEMBERS_H

#include "reports/stored/shape.h"

#define SHAPE(...) {.size = sizeof(OWNER), .members = (const struct wg_member[]){__VA_ARGS__, {}}}

#define MEMBER_OF(member) (((OWNER *)nullptr)->member)
#define MEMBER_TYPE(value)                                                                         \
    _Generic((value), bool: WG_MEMBER_FLAG, int32_t: WG_MEMBER_SIGNED, int64_t: WG_MEMBER_SIGNED,  \
             uint32_t: WG_MEMBER_UNSIGNED, uint64_t: WG_MEMBER_UNSIGNED, char *: WG_MEMBER_TEXT,   \
             const char *: WG_MEMBER_TEXT)
#define MEMBER_AT(name, member, kind)                                                              \
    .key = (name), .type = (kind), .offset = offsetof(OWNER, member),                              \
    .size = sizeof(typeof(MEMBER_OF(member)))
#define MEMBER_COUNT(count)                                                                        \
    .count_offset = _Generic(MEMBER_OF(count), uint32_t: offsetof(OWNER, count))

/* --- kinds of members ------------------------------------------------------------------------- */

/* A flag, number or string, under another name or its own. */
#define NAMED(name, member) MEMBER_AT(name, member, MEMBER_TYPE(MEMBER_OF(member)))
#define FIELD(member) NAMED(#member, member)
/* A uint64_t as 16 hexadecimal digits. */
#define HASH(member) MEMBER_AT(#member, member, WG_MEMBER_HASH)
/* An enum as its name, and an array of uint64_t as an object. Both need NAMES or NAMES_BY. */
#define CHOICE(name, member) MEMBER_AT(name, member, WG_MEMBER_CHOICE)
#define TALLY(name, member) MEMBER_AT(name, member, WG_MEMBER_TALLY)
/* The keys `line` and `base_file` (scenario_line.h). */
#define SCENARIO_LINE(member) MEMBER_AT("line", member, WG_MEMBER_LINE)
#define STRUCT(name, member, of) MEMBER_AT(name, member, WG_MEMBER_STRUCT), .shape = &(of)
/* Omitted if it is NULL. */
#define POINTER(member, of) MEMBER_AT(#member, member, WG_MEMBER_POINTER), .shape = &(of), OPTIONAL
#define LIST(name, member, count, of)                                                              \
    MEMBER_AT(name, member, WG_MEMBER_LIST), MEMBER_COUNT(count), .shape = &(of)
/* A list of struct wg_result_counter as an object. */
#define COUNTERS(member, count, of)                                                                \
    MEMBER_AT(#member, member, WG_MEMBER_COUNTERS), MEMBER_COUNT(count), .shape = &(of)
/* A nested object whose ROWS are further members of the same structure. */
#define GROUP(name) .key = (name), .type = WG_MEMBER_STRUCT
#define ROWS(...) .shape = &(const struct wg_shape)SHAPE(__VA_ARGS__)
/* A value that a function computes. It is not read, unless the row also has `.read`. */
#define DERIVED(name, function) .key = (name), .type = WG_MEMBER_CUSTOM, .value = (function)
/* A row with only `.write`, `.read` or both. */
#define CUSTOM .type = WG_MEMBER_CUSTOM

/* --- options ---------------------------------------------------------------------------------- */

#define NAMES(array) .names = (array), .name_count = sizeof(array) / sizeof *(array)
#define NAMES_BY(function, count) .name_of = (function), .name_count = (count)

/* Omitted if it is zero, false, NULL or an empty list. */
#define OPTIONAL .is_optional = true
/* Omitted if another member is zero, or if a function of the structure returns false. */
#define WITH(member)                                                                               \
    .guard_offset = offsetof(OWNER, member), .guard_size = sizeof(typeof(MEMBER_OF(member))),      \
    OPTIONAL
#define WHEN(function) .when = (function), OPTIONAL
/* Like WITH, and reading sets that flag if the value is present. */
#define KNOWN_BY(flag) WITH(flag), .sets_guard = true
/* Written as null where it would be omitted; by itself, if it is zero. */
#define OR_NULL .is_nullable = true
#define NULL_IF_NEGATIVE .none = -1, OR_NULL

#define REQUIRED .is_required = true
#define OR_EMPTY .is_never_null = true
/* A number that may have any value, such as a position that an exporter made up. */
#define EXACT .is_exact = true
/* A signed number whose negative values count as zero. */
#define NATURAL .is_natural = true

#endif
