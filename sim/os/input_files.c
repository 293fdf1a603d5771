/* A search tree of file identities, kept for the life of the process. */
#include "sim/os/input_files.h"

#include <errno.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/memory.h"

struct input {
    dev_t device;
    ino_t inode;
    char *real_path; /* NULL if only a descriptor was given */
    struct input *next;
};

static void *tree;
static struct input *list;

static int compare_inputs(const void *a, const void *b) {
    const struct input *left = a, *right = b;
    if (left->device != right->device) {
        return left->device < right->device ? -1 : 1;
    }
    return (left->inode > right->inode) - (left->inode < right->inode);
}

static struct input *find(const struct stat *info) {
    struct input key = {.device = info->st_dev, .inode = info->st_ino};
    struct input **node = tfind(&key, &tree, compare_inputs);
    return node == NULL ? NULL : *node;
}

/* The inode of a deleted temporary file is soon given to another one. */
static bool still_exists(const struct input *input) {
    struct stat info;
    return input->real_path == NULL || (stat(input->real_path, &info) == 0 && find(&info) == input);
}

static void add(const struct stat *info, const char *path) {
    struct input *known = find(info);
    if (known != NULL && !still_exists(known)) {
        free(known->real_path);
        known->real_path = path == NULL ? NULL : realpath(path, NULL);
    }
    if (known != NULL || !S_ISREG(info->st_mode)) {
        return;
    }
    struct input *input = sim_must_alloc(sizeof *input);
    *input = (struct input){.device = info->st_dev,
                            .inode = info->st_ino,
                            .real_path = path == NULL ? NULL : realpath(path, NULL),
                            .next = list};
    list = input;
    if (tsearch(input, &tree, compare_inputs) == NULL) {
        sim_out_of_memory();
    }
}

void sim_input_add(const char *path) {
    int error = errno;
    struct stat info;
    if (stat(path, &info) == 0) {
        add(&info, path);
    }
    errno = error;
}

void sim_input_add_descriptor(int descriptor) {
    struct stat info;
    if (fstat(descriptor, &info) == 0) {
        add(&info, NULL);
    }
}

/* Appends one component to an absolute path without links; the root is "". Frees `path`. */
static char *descend(char *path, const char *name) {
    char *joined;
    if (strcmp(name, "..") == 0 && path[0] != '\0') {
        *strrchr(path, '/') = '\0';
    }
    if (strcmp(name, "..") == 0 || strcmp(name, ".") == 0 || name[0] == '\0') {
        return path;
    }
    if (asprintf(&joined, "%s/%s", path, name) < 0) {
        sim_out_of_memory();
    }
    free(path);
    char *real = realpath(joined, NULL);
    if (real == NULL || strcmp(real, "/") == 0) {
        free(real);
        return joined;
    }
    free(joined);
    return real;
}

char *sim_output_path(const char *path) {
    char *resolved = path[0] == '/' ? NULL : realpath(".", NULL), *copy = sim_must_copy(path);
    resolved = resolved != NULL ? resolved : sim_must_copy("");
    if (strcmp(resolved, "/") == 0) {
        resolved[0] = '\0';
    }
    for (char *rest = copy; rest != NULL;) {
        resolved = descend(resolved, strsep(&rest, "/"));
    }
    free(copy);
    return resolved;
}

/* A terminal or a pipe can take several outputs. */
static bool is_same_output(const char *path, const char *other) {
    char *first = sim_output_path(path), *second = sim_output_path(other);
    struct stat a, b;
    bool same = stat(path, &a) == 0 && stat(other, &b) == 0
                    ? S_ISREG(a.st_mode) && a.st_dev == b.st_dev && a.st_ino == b.st_ino
                    : strcmp(first, second) == 0;
    free(first);
    free(second);
    return same;
}

bool sim_outputs_are_distinct(const char *path, const char *other) {
    if (path == NULL || other == NULL || !is_same_output(path, other)) {
        return true;
    }
    fprintf(stderr, "waggle: two reporters would write to %s; give each its own file\n", path);
    return false;
}

bool sim_input_is(const char *path) {
    struct stat info;
    char *resolved = stat(path, &info) == 0 ? NULL : sim_output_path(path);
    const struct input *input = resolved == NULL || stat(resolved, &info) == 0 ? find(&info) : NULL;
    free(resolved);
    return input != NULL && still_exists(input);
}

const char *sim_input_below(const char *folder) {
    char *top = realpath(folder, NULL);
    size_t len = top == NULL ? 0 : strlen(top);
    const struct input *input = top == NULL ? NULL : list;
    while (input != NULL && (input->real_path == NULL || strncmp(input->real_path, top, len) != 0 ||
                             input->real_path[len] != '/')) {
        input = input->next;
    }
    free(top);
    return input == NULL ? NULL : input->real_path;
}

bool sim_input_allows_writing(const char *path) {
    if (!sim_input_is(path)) {
        return true;
    }
    fprintf(stderr,
            "waggle: %s is an input of this command and would be overwritten; choose another "
            "output path\n",
            path);
    return false;
}
