/* See bypass.h. Sockets are found in /proc by their inodes. What cannot be read there is missed. */
#include "sim/sinks/tcp_proxy/bypass.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

enum { SOCKETS_MAX = 1024, REMOTE_COLUMN = 2, INODE_COLUMN = 9 };

struct sockets {
    ino_t inodes[SOCKETS_MAX];
    uint32_t count;
};

static glob_t paths_of(long pid, const char *pattern) {
    char path[64];
    glob_t found = {0};
    snprintf(path, sizeof path, "/proc/%ld/%s", pid, pattern);
    glob(path, GLOB_NOSORT, NULL, &found);
    return found;
}

static void add_sockets(struct sockets *sockets, long pid) {
    glob_t descriptors = paths_of(pid, "fd/*");
    for (size_t i = 0; i < descriptors.gl_pathc && sockets->count < SOCKETS_MAX; i++) {
        const char *path = descriptors.gl_pathv[i];
        char protocol[32];
        struct stat status;
        if (getxattr(path, "system.sockprotoname", protocol, sizeof protocol) >= 3 &&
            memcmp(protocol, "TCP", 3) == 0 && stat(path, &status) == 0) {
            sockets->inodes[sockets->count++] = status.st_ino;
        }
    }
    globfree(&descriptors);
}

static void add_descendants(struct sockets *sockets, long pid) {
    glob_t lists = paths_of(pid, "task/*/children");
    for (size_t i = 0; i < lists.gl_pathc; i++) {
        FILE *list = fopen(lists.gl_pathv[i], "re");
        char child[16];
        while (list != NULL && fscanf(list, "%15s", child) == 1) {
            add_sockets(sockets, strtol(child, NULL, 10));
            add_descendants(sockets, strtol(child, NULL, 10));
        }
        if (list != NULL) {
            fclose(list);
        }
    }
    globfree(&lists);
}

static const char *column(const char *line, int number) {
    line += strspn(line, " ");
    for (; number > 0; number--) {
        line += strcspn(line, " ");
        line += strspn(line, " ");
    }
    return line;
}

static uint32_t count_in(const char *path, const struct sockets *sockets, uint16_t remote_port) {
    FILE *table = fopen(path, "re");
    char line[256];
    uint32_t count = 0;
    if (table == NULL) {
        return 0;
    }
    while (fgets(line, sizeof line, table) != NULL) {
        const char *port = strchr(column(line, REMOTE_COLUMN), ':');
        if (port != NULL && strtoul(port + 1, NULL, 16) == remote_port) {
            ino_t inode = strtoull(column(line, INODE_COLUMN), NULL, 10);
            for (uint32_t i = 0; i < sockets->count; i++) {
                count += sockets->inodes[i] == inode;
            }
        }
    }
    fclose(table);
    return count;
}

uint32_t sim_tcp_connections_of_children(uint16_t remote_port, uint32_t known) {
    struct sockets sockets = {.count = 0};
    add_descendants(&sockets, getpid());
    if (sockets.count <= known) {
        return 0;
    }
    return count_in("/proc/net/tcp", &sockets, remote_port) +
           count_in("/proc/net/tcp6", &sockets, remote_port);
}
