/* Finds and removes the temporary folders of processes that have ended (scratch_orphans.h). */
#include "sim/os/scratch_orphans.h"

#include "sim/os/files.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CREATOR_MARK "_%08" PRIx32 "_" /* with pid_space(); the ID of the process follows */
#define BOOT_ID_BYTES 36

/* Identifies this boot and namespace, because containers and machines may share the folder, and
 * cannot see each other's processes. 0 = unknown. */
static uint32_t pid_space(void) {
    struct stat space;
    size_t len;
    char *boot = sim_read_file("/proc/sys/kernel/random/boot_id", BOOT_ID_BYTES, &len);
    bool is_known = len > 0 && stat("/proc/self/ns/pid", &space) == 0;
    uint32_t hash = is_known ? (uint32_t)wg_hash_bytes(boot, len, space.st_ino) : 0;
    free(boot);
    return hash;
}

char *sim_scratch_creator(void) {
    return cli_text(CREATOR_MARK "%ld-", pid_space(), (long)getpid());
}

static bool has_lost_creator(const char *name, const char *mark) {
    const char *found = strstr(name, mark);
    if (found == NULL || strncmp(name, SIM_SCRATCH_PREFIX, strlen(SIM_SCRATCH_PREFIX)) != 0) {
        return false;
    }
    char *end;
    long pid = strtol(found + strlen(mark), &end, 10);
    return pid > 0 && pid <= INT32_MAX && *end == '-' && kill((pid_t)pid, 0) != 0 && errno == ESRCH;
}

static void remove_if_own(const char *name) {
    char *path = cli_text("%s/%s", sim_scratch_root(), name);
    struct stat info;
    if (lstat(path, &info) == 0 && S_ISDIR(info.st_mode) && info.st_uid == geteuid()) {
        cli_remove_folder(path);
    }
    free(path);
}

void sim_scratch_remove_orphans(void) {
    uint32_t space = pid_space();
    char *mark = cli_text(CREATOR_MARK, space);
    struct sim_listing listing = sim_list_folder(sim_scratch_root(), SIM_BY_BYTES);
    for (size_t i = 0; space != 0 && i < listing.count; i++) {
        if (has_lost_creator(listing.names[i], mark)) {
            remove_if_own(listing.names[i]);
        }
    }
    free(listing.names);
    free(mark);
}
