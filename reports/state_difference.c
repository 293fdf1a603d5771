/* Finds the missing or extra rows in a message such as "...: 5 row(s) missing: `jobs: key=1`". */
#include "reports/state_difference.h"

#include <ctype.h>
#include <stdlib.h>

#define MISSING " row(s) missing: `"
#define EXTRA " row(s) extra: `"
#define NEXT_ROW ", `"

/* The rows of a database begin with "table: ". */
static text_view table_of(const char *row) {
    size_t len = strcspn(row, " \"`");
    bool has_table = len > 1 && row[len - 1] == ':' && strncmp(row, "...", 3) != 0;
    return has_table ? (text_view){row, len - 1} : TEXT_NONE;
}

/* The message quotes a row of each table that differs. */
static text_view common_table(const char *first) {
    text_view table = table_of(first);
    for (const char *at = strstr(first, NEXT_ROW); at != NULL; at = strstr(at + 1, NEXT_ROW)) {
        if (!text_equal(table, table_of(at + strlen(NEXT_ROW)))) {
            return TEXT_NONE;
        }
    }
    return table;
}

bool wg_state_difference_of(const struct wg_result_violation *violation,
                            struct wg_state_difference *ret) {
    if (strcmp(violation->invariant, "sink-state") != 0 || violation->message == NULL ||
        violation->reason == NULL || strncmp(violation->reason, "lines-", strlen("lines-")) != 0) {
        return false;
    }
    const char *missing = strstr(violation->message, MISSING);
    const char *extra = strstr(violation->message, EXTRA);
    bool is_missing = strcmp(violation->reason, "lines-missing") == 0;
    if ((is_missing ? missing == NULL || extra != NULL : extra == NULL) ||
        strstr(violation->message, " without faults") != NULL) { /* a changed row */
        return false;
    }
    const char *number = is_missing ? missing : extra;
    const char *row = number + strlen(is_missing ? MISSING : EXTRA);
    while (number > violation->message && isdigit((unsigned char)number[-1])) {
        number--;
    }
    *ret = (struct wg_state_difference){.count = strtoull(number, NULL, 10),
                                        .is_missing = is_missing,
                                        .table = common_table(row),
                                        .example = {row, strcspn(row, "`")}};
    return ret->count > 0;
}

struct wg_phrase wg_state_difference_rows(const struct wg_state_difference *difference) {
    struct wg_phrase rows = wg_counted(difference->count, "row");
    if (difference->table.len > 0) {
        wg_phrase_add(&rows, " of %.*s", TEXT_ARG(difference->table));
    }
    return rows;
}
