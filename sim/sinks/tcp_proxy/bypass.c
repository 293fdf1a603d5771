/* See bypass.h. Sockets are found in /proc by their inodes. What cannot be read there is missed. */
#include "sim/sinks/tcp_proxy/bypass.h"

#include "sim/sinks/tcp_proxy/destination.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

enum { SOCKETS_MAX = 1024 };
enum { LOCAL_COLUMN = 1, REMOTE_COLUMN = 2, STATE_COLUMN = 3, INODE_COLUMN = 9 };
enum { UNIX_INODE_COLUMN = 6, UNIX_PATH_COLUMN = 7 };
enum { LISTENS = 0x0a };

struct sockets {
    const char *protocol; /* the start of its name */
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
            memcmp(protocol, sockets->protocol, 3) == 0 && stat(path, &status) == 0) {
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

static bool has_socket(const struct sockets *sockets, const char *inode) {
    ino_t number = strtoull(inode, NULL, 10);
    bool is_found = false;
    for (uint32_t i = 0; i < sockets->count; i++) {
        is_found |= sockets->inodes[i] == number;
    }
    return is_found;
}

static bool has_port(const char *address, uint16_t number) {
    const char *port = strchr(address, ':');
    return port != NULL && strtoul(port + 1, NULL, 16) == number;
}

static uint32_t count_in(const char *path, const struct sockets *sockets, uint16_t remote_port) {
    FILE *table = fopen(path, "re");
    char line[256];
    uint32_t count = 0;
    if (table == NULL) {
        return 0;
    }
    while (fgets(line, sizeof line, table) != NULL) {
        count += has_port(column(line, REMOTE_COLUMN), remote_port) &&
                 has_socket(sockets, column(line, INODE_COLUMN));
    }
    fclose(table);
    return count;
}

uint32_t sim_tcp_connections_of_children(uint16_t remote_port, uint32_t known) {
    struct sockets sockets = {.protocol = "TCP"};
    add_descendants(&sockets, getpid());
    if (sockets.count <= known) {
        return 0;
    }
    return count_in("/proc/net/tcp", &sockets, remote_port) +
           count_in("/proc/net/tcp6", &sockets, remote_port);
}

/* --- listeners -------------------------------------------------------------------------------- */

static bool is_own_socket(const char *protocol, const char *inode) {
    struct sockets sockets = {.protocol = protocol};
    add_sockets(&sockets, getpid());
    add_descendants(&sockets, getpid());
    return has_socket(&sockets, inode);
}

/* The table begins with a heading and the listeners. */
static enum sim_listener tcp_listener_in(const char *path, uint16_t port) {
    FILE *table = fopen(path, "re");
    char line[256];
    enum sim_listener found = SIM_LISTENER_NONE;
    if (table == NULL) {
        return found;
    }
    for (bool is_heading = true; fgets(line, sizeof line, table) != NULL; is_heading = false) {
        if (!is_heading && strtoul(column(line, STATE_COLUMN), NULL, 16) != LISTENS) {
            break;
        }
        if (found != SIM_LISTENER_OTHER && has_port(column(line, LOCAL_COLUMN), port)) {
            found = is_own_socket("TCP", column(line, INODE_COLUMN)) ? SIM_LISTENER_OWN
                                                                     : SIM_LISTENER_OTHER;
        }
    }
    fclose(table);
    return found;
}

static const char *last_part(const char *path) {
    return strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

/* The table has a path as its server wrote it, and lacks the servers of other containers. */
static enum sim_listener unix_listener_at(const char *name, pid_t tid) {
    char line[SIM_DESTINATION_BYTES + 128];
    snprintf(line, sizeof line, "/proc/%d/%s/%s", (int)tid, name[0] == '/' ? "root" : "cwd", name);
    enum sim_listener found =
        name[0] != '@' && access(line, F_OK) == 0 ? SIM_LISTENER_OTHER : SIM_LISTENER_NONE;
    bool may_listen = name[0] == '@' || found != SIM_LISTENER_NONE;
    FILE *table = may_listen ? fopen("/proc/net/unix", "re") : NULL;
    while (table != NULL && found != SIM_LISTENER_OWN && fgets(line, sizeof line, table) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        if (strcmp(last_part(column(line, UNIX_PATH_COLUMN)), last_part(name)) == 0) {
            found = is_own_socket("UNIX", column(line, UNIX_INODE_COLUMN)) ? SIM_LISTENER_OWN
                                                                           : SIM_LISTENER_OTHER;
        }
    }
    if (table != NULL) {
        fclose(table);
    }
    return found;
}

enum sim_listener sim_find_listener(const struct sockaddr_storage *address, pid_t tid) {
    if (address->ss_family == AF_UNIX) {
        char name[SIM_DESTINATION_BYTES];
        sim_destination_write(address, name);
        return unix_listener_at(name, tid);
    }
    if (!sim_destination_is_loopback(address) && !sim_tcp_is_local(*address)) {
        return SIM_LISTENER_OTHER;
    }
    enum sim_listener v4 = tcp_listener_in("/proc/net/tcp", sim_destination_port(address));
    enum sim_listener v6 = tcp_listener_in("/proc/net/tcp6", sim_destination_port(address));
    return v4 > v6 ? v4 : v6;
}
