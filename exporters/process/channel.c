/* Turns over a futex: whoever waits looks for a moment, because the other side is often done within
 * microseconds, and then sleeps. On a busy machine the other side has no processor to be quick on;
 * then looking only takes time from it, so it is left out while it does not help. */
#define _GNU_SOURCE /* memfd_create */
#include "exporters/process/channel.h"

#include <linux/futex.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Some 150 us. Less than a sleeper needs to wake up would not do: each side would then always be
 * late for the other one. */
#define LOOKS 5000u
#define LOOK_AGAIN 64u       /* waits, after looking was in vain */
#define ASK_EVERY_NS 5000000 /* whether the other side is still there */
#define IDLE_NS 50000000     /* the same for exporters, which mostly wait on followers */
#define IN_POLL 2u           /* value of `asleep`; 1 = in the futex */

struct wg_channel *wg_channel_map(int fd) {
    struct stat stat;
    if (fstat(fd, &stat) != 0 || stat.st_size != (off_t)sizeof(struct wg_channel)) {
        return NULL;
    }
    void *memory = mmap(NULL, sizeof(struct wg_channel), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    return memory == MAP_FAILED ? NULL : memory;
}

struct wg_channel *wg_channel_new(int *ret_fd) {
    struct wg_channel *channel = NULL;
    *ret_fd = memfd_create("waggle-exporters", MFD_CLOEXEC);
    if (*ret_fd >= 0 && ftruncate(*ret_fd, (off_t)sizeof *channel) == 0) {
        channel = wg_channel_map(*ret_fd);
    }
    if (channel == NULL && *ret_fd >= 0) {
        close(*ret_fd);
    }
    return channel;
}

void wg_channel_unmap(struct wg_channel *channel) {
    if (channel != NULL) {
        munmap(channel, sizeof *channel);
    }
}

void wg_channel_give(struct wg_channel *channel, enum wg_channel_turn to, int doorbell) {
    __atomic_store_n(&channel->turn, to, __ATOMIC_SEQ_CST);
    /* Who sleeps takes the mark away itself: we may come to look long after he had his turn. */
    uint32_t asleep = __atomic_load_n(&channel->asleep[to], __ATOMIC_SEQ_CST);
    if (asleep == IN_POLL) {
        send(doorbell, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
    } else if (asleep != 0) {
        syscall(SYS_futex, &channel->turn, FUTEX_WAKE, 1, NULL, NULL, 0);
    }
}

static bool is_mine(const struct wg_channel *channel, enum wg_channel_turn mine) {
    return __atomic_load_n(&channel->turn, __ATOMIC_ACQUIRE) == mine;
}

static bool look(const struct wg_channel *channel, enum wg_channel_turn mine) {
    static uint32_t blind; /* waits to go without it */
    if (blind > 0) {
        blind--;
        return is_mine(channel, mine);
    }
    for (uint32_t i = 0; i < LOOKS; i++) {
        if (is_mine(channel, mine)) {
            return true;
        }
#if defined(__x86_64__) || defined(__i386__)
        __builtin_ia32_pause();
#endif
    }
    blind = LOOK_AGAIN;
    return false;
}

bool wg_channel_wait(struct wg_channel *channel, enum wg_channel_turn mine, bool (*gone)(void *),
                     void *ctx) {
    if (look(channel, mine)) {
        return true;
    }
    __atomic_store_n(&channel->asleep[mine], 1, __ATOMIC_SEQ_CST);
    while (!is_mine(channel, mine)) {
        struct timespec limit = {0, mine == WG_TURN_HOST ? ASK_EVERY_NS : IDLE_NS};
        syscall(SYS_futex, &channel->turn, FUTEX_WAIT, 1u - mine, &limit, NULL, 0);
        if (!is_mine(channel, mine) && gone(ctx)) {
            return is_mine(channel, mine); /* its last word may have come meanwhile */
        }
    }
    __atomic_store_n(&channel->asleep[mine], 0, __ATOMIC_SEQ_CST);
    return true;
}

bool wg_channel_poll(struct wg_channel *channel, bool (*gone)(void *), void *ctx) {
    __atomic_store_n(&channel->asleep[WG_TURN_HOST], IN_POLL, __ATOMIC_SEQ_CST);
    while (__atomic_load_n(&channel->turn, __ATOMIC_SEQ_CST) != WG_TURN_HOST && !gone(ctx)) {
    }
    __atomic_store_n(&channel->asleep[WG_TURN_HOST], 0, __ATOMIC_SEQ_CST);
    return is_mine(channel, WG_TURN_HOST);
}
