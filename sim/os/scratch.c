/* Creates and removes temporary folders. */
#include "sim/os/scratch.h"

#include "sim/os/files.h"
#include "sim/os/scratch_orphans.h"

#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define OPEN_FOLDERS 16

static const char *own_tag = "";

const char *sim_scratch_root(void) {
    const char *root = getenv("TMPDIR");
    return root == NULL || root[0] == '\0' ? P_tmpdir : root;
}

char *cli_scratch_folder(void) {
    char *root = realpath(sim_scratch_root(), NULL), *path = NULL;
    if (root != NULL) {
        char *creator = sim_scratch_creator();
        path = cli_text("%s/" SIM_SCRATCH_PREFIX "%s%sXXXXXX", root, own_tag, creator);
        free(creator);
    }
    free(root);
    if (path != NULL && mkdtemp(path) == NULL) {
        free(path);
        return NULL;
    }
    return path;
}

void sim_scratch_make_tag(char tag[static SIM_SCRATCH_TAG_BYTES]) {
    uint64_t number;
    tag[0] = '\0';
    if (getrandom(&number, sizeof number, 0) == sizeof number) {
        snprintf(tag, SIM_SCRATCH_TAG_BYTES, "%012" PRIx64, number >> 16);
    }
}

void sim_scratch_use_tag(const char *tag) { own_tag = tag; }

void sim_scratch_remove_tagged(const char *tag) {
    if (tag[0] == '\0') {
        return;
    }
    struct sim_listing listing = sim_list_folder(sim_scratch_root(), SIM_BY_BYTES);
    char *start = cli_text(SIM_SCRATCH_PREFIX "%s", tag);
    for (size_t i = 0; i < listing.count; i++) {
        if (strncmp(listing.names[i], start, strlen(start)) == 0) {
            char *path = cli_text("%s/%s", sim_scratch_root(), listing.names[i]);
            cli_remove_folder(path);
            free(path);
        }
    }
    free(start);
    free(listing.names);
}

static int remove_one(const char *path, const struct stat *info, int kind, struct FTW *place) {
    (void)info, (void)kind, (void)place;
    remove(path);
    return 0;
}

void cli_remove_folder(const char *path) {
    nftw(path, remove_one, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
}
