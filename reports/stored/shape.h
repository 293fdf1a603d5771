/* The shape of a structure is the list of its members. That one list serves to write the structure
 * as JSON, to read it again, and to free or move what it owns (result_parts.c). members.h has the
 * notation for such lists. */
#ifndef WG_REPORTS_SHAPE_H
#define WG_REPORTS_SHAPE_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

enum wg_member_type : uint8_t {
    WG_MEMBER_END,
    WG_MEMBER_CUSTOM, /* only its functions handle it */
    WG_MEMBER_FLAG,
    WG_MEMBER_SIGNED,
    WG_MEMBER_UNSIGNED,
    WG_MEMBER_HASH,
    WG_MEMBER_TEXT,
    WG_MEMBER_CHOICE,
    WG_MEMBER_LINE,
    WG_MEMBER_TALLY,
    WG_MEMBER_STRUCT,
    WG_MEMBER_POINTER,
    WG_MEMBER_LIST,
    WG_MEMBER_COUNTERS
};

/* Where the blocks of a run's member are kept during a sweep. */
enum wg_member_home : uint8_t { WG_HOME_FILE, WG_HOME_RARELY_READ, WG_HOME_HEAP };

struct wg_member {
    const char *key; /* NULL = it is owned, but not stored */
    enum wg_member_type type;
    enum wg_member_home home;
    size_t offset, size;
    const struct wg_shape *shape; /* of a structure, or of the items of a list */
    size_t count_offset;          /* of a list's uint32_t count */
    const char *const *names;     /* of a choice or tally, unless it has `name_of` */
    const char *(*name_of)(uint32_t index);
    uint32_t name_count;

    /* Writing. It is set if `when` says so, or else if its guard is not zero, or else if its value
     * is not `none`. */
    bool (*when)(const void *owner);
    size_t guard_offset, guard_size;
    int64_t none; /* a missing number also reads as this; -1 stands for any negative number */
    bool is_optional, is_nullable;

    /* Reading. Numbers are limited as in fields.h, unless they are exact. */
    bool is_exact, is_natural;
    bool is_required;   /* without this text or choice, its structure is invalid */
    bool is_never_null; /* a missing text or list is an empty one */
    bool skips_invalid; /* items of a list, whose first member is the required one */
    bool sets_guard;
    uint32_t fallback; /* for an unknown name */

    /* These replace the usual conversion. `value` returns a new reference. */
    json_t *(*value)(const void *owner);
    void (*write)(const void *owner, json_t *object);
    void (*read)(const json_t *object, void *owner);
};

struct wg_shape {
    size_t size;
    const struct wg_member *members; /* the last is WG_MEMBER_END */
    bool is_scalar;                  /* its JSON is the value of its only member */
};

#define WG_FOR_MEMBERS(each, shape)                                                                \
    for (const struct wg_member *each = (shape)->members; each->type != WG_MEMBER_END; each++)

/* Both return a new reference. */
json_t *wg_shape_write(const struct wg_shape *shape, const void *owner);
json_t *wg_shape_write_all(const struct wg_shape *shape, const void *items, uint32_t count);
/* Adds the members to an existing object. */
void wg_shape_add(const struct wg_shape *shape, const void *owner, json_t *object);
/* Fills a zeroed structure from any JSON value, or from NULL. Returns false if a required member is
 * missing; the structure may then be partly filled, and must still be freed. */
bool wg_shape_read(const struct wg_shape *shape, const json_t *json, void *owner);

/* The items of plain lists: char *, uint64_t and int64_t. */
extern const struct wg_shape wg_text_shape, wg_count_shape, wg_time_shape;

/* A run and its parts. Each is defined beside the other functions of its structure. */
extern const struct wg_shape wg_run_shape, wg_accounting_shape, wg_action_shape,
    wg_availability_shape, wg_change_cost_shape, wg_evidence_shape, wg_expiry_shape,
    wg_growth_shape, wg_limit_shape, wg_moment_shape, wg_service_levels_shape, wg_step_issue_shape,
    wg_step_time_shape, wg_untested_shape, wg_usage_shape, wg_warning_shape;

#endif
