/* Creates and removes temporary folders. */
#include "sim/os/scratch.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>

#define OPEN_FOLDERS 16

const char *sim_scratch_root(void) {
    const char *root = getenv("TMPDIR");
    return root == NULL || root[0] == '\0' ? P_tmpdir : root;
}

char *cli_scratch_folder(void) {
    char *root = realpath(sim_scratch_root(), NULL), *path = NULL;
    if (root != NULL && asprintf(&path, "%s/waggle-XXXXXX", root) < 0) {
        abort();
    }
    free(root);
    if (path != NULL && mkdtemp(path) == NULL) {
        free(path);
        return NULL;
    }
    return path;
}

static int remove_one(const char *path, const struct stat *info, int kind, struct FTW *place) {
    (void)info, (void)kind, (void)place;
    remove(path);
    return 0;
}

void cli_remove_folder(const char *path) {
    nftw(path, remove_one, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
}
