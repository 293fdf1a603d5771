/* Looks up the rows of the table of doubts (doubts.h). */
#include "reports/verdict/doubts.h"

#include <string.h>

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverride-init" /* a SKIPPED row may state another kind */
static const struct wg_doubt_row rows[DOUBTS] = {
    [DOUBT_NONE] = {.name = "", .kind = WG_NOTICE_NOT_RUN},
#define DOUBT(constant, own_name, own_kind, ...) \
    [DOUBT_##constant] = {.name = (own_name), .kind = WG_NOTICE_##own_kind, __VA_ARGS__},
#define SKIPPED(code, own_name, check, ...) DOUBT(code, own_name, SKIPPED_CHECK, __VA_ARGS__)
#include "sim/base/doubt_table.h"
#undef SKIPPED
#undef DOUBT
};
#pragma GCC diagnostic pop

const struct wg_doubt_row *wg_doubt_row(enum wg_doubt doubt) { return &rows[doubt]; }

bool wg_doubt_is_finding(enum wg_doubt doubt) {
    return rows[doubt].kind == WG_NOTICE_ERROR || rows[doubt].kind == WG_NOTICE_VIOLATION;
}

bool wg_doubt_is_gap(enum wg_doubt doubt) {
    return !wg_doubt_is_finding(doubt) && rows[doubt].harmless == nullptr;
}

enum wg_doubt wg_doubt_named(const char *name) {
    for (enum wg_doubt doubt = 1; name != nullptr && doubt < DOUBTS; doubt++) {
        if (strcmp(rows[doubt].name, name) == 0) {
            return doubt;
        }
    }
    return DOUBT_NONE;
}

/* The switch has no default, so the compiler rejects a code without a row. */
enum wg_doubt wg_doubt_of_code(enum sim_unchecked code) {
    switch (code) {
#define DOUBT(...)
#define SKIPPED(constant, ...)     \
    case SIM_UNCHECKED_##constant: \
        return DOUBT_##constant;
#include "sim/base/doubt_table.h"
    case SIM_UNCHECKED_OTHER:
    case SIM_UNCHECKED_COUNT:
        break;
    }
    return DOUBT_OTHER_CHECK;
}
