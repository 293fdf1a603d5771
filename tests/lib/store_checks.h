/* What any store of sim/zeebe/store has to do, whoever serves it: for unit tests of a folder, and
 * for tests with real servers. Each check aborts with a line that says what was wrong. */
#ifndef TESTS_LIB_STORE_CHECKS_H
#define TESTS_LIB_STORE_CHECKS_H

#include "sim/zeebe/store/store.h"
#include "waggle/codec/backup_manifest.h"

enum store_checks {
    STORE_KEEPS_CONDITIONS = 1u << 0, /* if_absent and if_version */
    /* Reads nothing behind the end of an object; lists & and ' as such, and all names in byte
     * order; forgets uploads. Simple servers fail in each. */
    STORE_IS_EXACT = 1u << 1,
    STORE_MATCHES_MISSING = 1u << 2 /* if_version holds for a missing object, as in MinIO */
};

/* Leaves the store as empty as it was. `most` names are listed in pages. */
void check_store(struct store *store, uint32_t flags, uint32_t most);
/* A backup of three files, one of them in parts, saved, found, fetched and deleted by the tasks. */
void check_backup(struct store *store, enum wg_manifest_dialect dialect, const char *base);

#endif
