/* See leaks.h. LeakSanitizer takes as long as many lives, so it only confirms a suspicion. */
#include "sim/kit/fuzzer/libfuzzer/leaks.h"

#include "exporters/fuzz-hook/hook.h"
#include "sim/kit/fuzzer/libfuzzer/player.h"
#include "sim/run/sanitizer.h"
#include "sim/sweep/preload.h"

#include <dlfcn.h>
#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#define OF_SANITIZER(name) __asm__(name) __attribute__((weak, visibility("default")))
size_t kit_allocated_bytes(void) OF_SANITIZER("__sanitizer_get_current_allocated_bytes");
void kit_symbolize(const void *address, const char *format, char *out, size_t size)
    OF_SANITIZER("__sanitizer_symbolize_pc");
void kit_ignore_allocations(void) OF_SANITIZER("__lsan_disable");
void kit_watch_allocations(void) OF_SANITIZER("__lsan_enable");

enum { MEMORY_REPEATS = 2, RESOURCE_REPEATS = 24, SETTLE_MS = 2000, SETTLE_STEP_MS = 10 };
enum { WATCHED_DESCRIPTORS = 192, MOST_FALSE_LEADS = 7 };

struct usage {
    size_t bytes;
    uint32_t descriptors, threads;
    int last_descriptor;
};

static struct usage measure(void) {
    struct pollfd all[WATCHED_DESCRIPTORS];
    struct usage usage = {.threads = kit_thread_count()};
    for (int fd = 0; fd < WATCHED_DESCRIPTORS; fd++) {
        all[fd] = (struct pollfd){.fd = fd};
    }
    poll(all, WATCHED_DESCRIPTORS, 0);
    for (int fd = 0; fd < WATCHED_DESCRIPTORS; fd++) {
        usage.descriptors += all[fd].revents != POLLNVAL;
        usage.last_descriptor = all[fd].revents != POLLNVAL ? fd : usage.last_descriptor;
    }
    usage.bytes = kit_allocated_bytes != NULL ? kit_allocated_bytes() : 0;
    return usage;
}

static bool has_more_resources(struct usage after, struct usage before, uint32_t least) {
    return after.descriptors >= before.descriptors + least ||
           after.threads >= before.threads + least;
}

/* Only AddressSanitizer counts the bytes exactly. */
static bool may_have_grown(struct usage after, struct usage before) {
    return after.bytes > before.bytes || sim_address_sanitizer_init == NULL;
}

/* In the form of a sanitizer's report. */
static void print_opening(const struct wg_opening *opening) {
    for (int i = 0; i < opening->frame_count; i++) {
        Dl_info module;
        const char *call = (const char *)opening->frames[i] - 1;
        char frames[2048] = ""; /* one for each inlined function, until an empty one */
        if (kit_symbolize != NULL) {
            kit_symbolize(opening->frames[i], "%p %F %S (%m+%o)", frames, sizeof frames - 2);
            for (const char *frame = frames; *frame != '\0'; frame += strlen(frame) + 1) {
                fprintf(stderr, "    #%d %s\n", i, frame);
            }
        } else if (dladdr(call, &module) != 0) {
            fprintf(stderr, "    #%d %p (%s+0x%tx)\n", i, (const void *)call, module.dli_fname,
                    call - (const char *)module.dli_fbase);
        }
    }
}

static void check_resources(const struct kit_leak_watch *watch, struct usage first) {
    struct usage now = first;
    bool grows = true;
    wg_fuzz_hook()->traces_descriptors = true;
    for (uint32_t i = 1; i <= RESOURCE_REPEATS && grows; i++) {
        watch->play(watch->ctx);
        grows = has_more_resources(now = measure(), first, i);
    }
    wg_fuzz_hook()->traces_descriptors = false;
    /* A detached thread may be about to end. */
    for (int ms = 0; grows && ms < SETTLE_MS && now.threads > first.threads; ms += SETTLE_STEP_MS) {
        poll(NULL, 0, SETTLE_STEP_MS);
        grows = has_more_resources(now = measure(), first, RESOURCE_REPEATS);
    }
    if (grows) {
        bool is_thread = now.threads >= first.threads + RESOURCE_REPEATS;
        const char *what = is_thread ? "a thread is still running after destroy"
                                     : "a file descriptor is still open after destroy";
        fprintf(stderr, "==%d==ERROR: Waggle: %s\n", (int)getpid(), what);
        print_opening(&wg_fuzz_hook()->openings[is_thread ? 0 : now.last_descriptor]);
        kit_worker_end(watch->worker, KIT_ENDED_BY_RESOURCES, what);
    }
}

static void check_memory(struct kit_leak_watch *watch, struct usage before) {
    if (watch->worker->task == KIT_FUZZ && ++watch->skipped < 1u << watch->false_leads) {
        return;
    }
    watch->skipped = 0;
    for (int i = 0; i < MEMORY_REPEATS; i++) {
        watch->play(watch->ctx);
        struct usage after = measure();
        if (!may_have_grown(after, before)) {
            return;
        }
        before = after;
    }
    watch->can_search = watch->can_search || cli_can_find_leaks();
    watch->is_blind = !watch->can_search;
    if (watch->can_search && sim_sanitizer_find_leaks() != 0) {
        kit_worker_end(watch->worker, KIT_ENDED_BY_LEAK, "memory is still allocated after destroy");
    }
    watch->false_leads += watch->false_leads < MOST_FALSE_LEADS;
}

void kit_play_watched(struct kit_leak_watch *watch) {
    bool has_sanitizer = sim_sanitizer_is_loaded();
    struct usage before = measure();
    watch->is_blind |= !has_sanitizer;
    if (has_sanitizer) { /* the first time on a path includes what libraries set up */
        kit_ignore_allocations();
    }
    watch->play(watch->ctx);
    if (has_sanitizer) {
        kit_watch_allocations();
    }
    struct usage after = measure();
    if (has_more_resources(after, before, 1)) {
        check_resources(watch, after);
    }
    if (has_sanitizer && may_have_grown(after, before)) {
        check_memory(watch, measure());
    }
}
