/* Finds and removes the temporary folders of processes that have ended (scratch_orphans.h). */
#include "sim/os/scratch_orphans.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/scratch.h"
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
#define RANDOM_LETTERS 6 /* from mkdtemp */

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

/* 0 unless the whole name has Waggle's form: a user's copy of a folder may contain its name. */
static pid_t creator_of(const char *name, const char *mark) {
    if (strncmp(name, SIM_SCRATCH_PREFIX, strlen(SIM_SCRATCH_PREFIX)) != 0) {
        return 0;
    }
    const char *tag = name + strlen(SIM_SCRATCH_PREFIX);
    size_t tag_len = strspn(tag, "0123456789abcdef");
    if ((tag_len != 0 && tag_len != SIM_SCRATCH_TAG_BYTES - 1) ||
        strncmp(tag + tag_len, mark, strlen(mark)) != 0) {
        return 0;
    }
    char *end;
    long pid = strtol(tag + tag_len + strlen(mark), &end, 10);
    bool has_usual_end = *end == '-' && strlen(end + 1) == RANDOM_LETTERS;
    return has_usual_end && pid > 0 && pid <= INT32_MAX ? (pid_t)pid : 0;
}

bool sim_is_in_scratch_folder(const char *path) {
    char *mark = cli_text(CREATOR_MARK, pid_space()), *copy = sim_must_copy(path);
    bool is_inside = false;
    for (char *rest = copy, *name; !is_inside && (name = strsep(&rest, "/")) != NULL;) {
        is_inside = creator_of(name, mark) != 0;
    }
    free(copy);
    free(mark);
    return is_inside;
}

static bool has_lost_creator(const char *name, const char *mark) {
    pid_t creator = creator_of(name, mark);
    return creator != 0 && kill(creator, 0) != 0 && errno == ESRCH;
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
