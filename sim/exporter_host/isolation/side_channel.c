/* Creates the file of a side channel, and reads and writes its words (side_channel.h). */
#include "sim/exporter_host/isolation/side_channel.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/files.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#define FILE_NAME "waggle-side-channel"
#define MAPS_MAX (4u << 20)

constexpr wg_time USUAL_LAG = 1500 * WG_MS; /* a clock that follows catches up once a second */

/* waggle_hook.py has the same numbers. */
constexpr int HEAP_SIGNAL = SIGURG;
enum word {
    MONOTONIC_AHEAD, /* nanoseconds that the runtime adds to its real clocks */
    WALL_AHEAD,
    HAS_CLOCK,     /* set by the runtime: it adds them */
    FIRST_PROCESS, /* likewise: the IDs of the first and the last process that ran the hook */
    LAST_PROCESS,
    MEASURES, /* the heap will be asked for */
    ASKED,    /* the process that must set HEAP; it writes -1 when it begins, and then 0 */
    HEAP,
    TRACES,
    NOTES, /* how many the runtime has written to the ring that follows the words */
    WORDS
};
enum { NOTE_SLOTS = 8, SHARED_BYTES = WORDS * 8 + NOTE_SLOTS * SIM_SIDE_NOTE_BYTES };

struct sim_side_channel {
    int fd;
    int64_t *words;
    uint64_t notes_taken;
    bool has_time;
    wg_time now, behind, shortfall; /* of sim_side_channel_add_shortfall */
    int64_t reading;
};

static bool traces_exceptions;

void sim_side_channel_trace_exceptions(void) { traces_exceptions = true; }

bool sim_side_channel_traces_exceptions(void) { return traces_exceptions; }

static int64_t get(const struct sim_side_channel *channel, enum word word) {
    return __atomic_load_n(&channel->words[word], __ATOMIC_ACQUIRE);
}

static void set(struct sim_side_channel *channel, enum word word, int64_t value) {
    __atomic_store_n(&channel->words[word], value, __ATOMIC_RELEASE);
}

/* --- the archive ------------------------------------------------------------------------------ */

static void put_number(struct text *out, uint64_t value, size_t bytes) {
    for (size_t i = 0; i < bytes; i++, value >>= 8) {
        text_put(out, (text_view){&(char){(char)(value & 0xff)}, 1});
    }
}

/* What both headers of an entry have in common. Python's importer checks no checksum. */
static void put_entry_fields(struct text *out, const struct sim_hook_file *file) {
    put_number(out, 10, 2); /* the version of the format */
    put_number(out, 0, 12); /* no flags, compression, time or checksum */
    put_number(out, strlen(file->text), 4);
    put_number(out, strlen(file->text), 4);
    put_number(out, strlen(file->name), 2);
    put_number(out, 0, 2); /* no extra field */
}

static void put_archive(struct text *out, const struct sim_hook_file *file) {
    size_t entry_at = out->len;
    text_add(out, "PK\3\4");
    put_entry_fields(out, file);
    text_add(out, file->name);
    text_add(out, file->text);

    size_t directory_at = out->len;
    text_add(out, "PK\1\2");
    put_number(out, 10, 2);
    put_entry_fields(out, file);
    put_number(out, 0, 10); /* no comment or attributes */
    put_number(out, entry_at, 4);
    text_add(out, file->name);

    size_t directory_len = out->len - directory_at;
    text_add(out, "PK\5\6");
    put_number(out, 0, 4); /* one volume */
    put_number(out, 1, 2); /* with one entry */
    put_number(out, 1, 2);
    put_number(out, directory_len, 4);
    put_number(out, directory_at, 4);
    put_number(out, 0, 2); /* no comment */
}

/* --- the file --------------------------------------------------------------------------------- */

static void *fill_and_map(int fd) {
    struct text contents = {0};
    put_number(&contents, 0, SHARED_BYTES);
    put_archive(&contents, &sim_hook_files[0]);
    bool is_written = write(fd, contents.ptr, contents.len) == (ssize_t)contents.len;
    text_free(&contents);
    if (!is_written) {
        return MAP_FAILED;
    }
    return mmap(NULL, SHARED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
}

struct sim_side_channel *sim_side_channel_new(struct wg_launch *launch, bool measures_heap) {
    char path[64];
    int fd = memfd_create(FILE_NAME, MFD_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    void *words = fill_and_map(fd);
    if (words == MAP_FAILED) {
        close(fd);
        return NULL;
    }
    struct sim_side_channel *channel = sim_must_alloc(sizeof *channel);
    *channel = (struct sim_side_channel){.fd = fd, .words = words};
    set(channel, MEASURES, measures_heap);
    set(channel, TRACES, traces_exceptions && !measures_heap);
    snprintf(path, sizeof path, "/proc/%ld/fd/%d", (long)getpid(), fd);
    wg_launch_prepend(launch, "PYTHONPATH", path);
    return channel;
}

void sim_side_channel_free(struct sim_side_channel *channel) {
    if (channel != NULL) {
        munmap(channel->words, SHARED_BYTES);
        close(channel->fd);
        free(channel);
    }
}

/* --- its words -------------------------------------------------------------------------------- */

/* A Python helper of a start script has ended by now, and a launcher may have replaced itself. */
static bool is_attached(const struct sim_side_channel *channel, enum word process) {
    char path[64];
    size_t len;
    snprintf(path, sizeof path, "/proc/%ld/maps", (long)get(channel, process));
    char *maps = sim_read_file(path, MAPS_MAX, &len);
    bool has_channel = maps != NULL && strstr(maps, FILE_NAME) != NULL;
    free(maps);
    return has_channel;
}

bool sim_side_channel_has_clock(const struct sim_side_channel *channel) {
    return channel != NULL && get(channel, HAS_CLOCK) != 0 &&
           (is_attached(channel, LAST_PROCESS) || is_attached(channel, FIRST_PROCESS));
}

/* All processes of a run agree on the wall clock. The monotonic one never goes back. */
void sim_side_channel_set_time(struct sim_side_channel *channel, wg_time now) {
    if (channel == NULL) {
        return;
    }
    wg_time passed = now - get(channel, WALL_AHEAD);
    if (channel->has_time && passed > 0) {
        set(channel, MONOTONIC_AHEAD, get(channel, MONOTONIC_AHEAD) + passed);
    }
    set(channel, WALL_AHEAD, now);
    channel->has_time = true;
}

void sim_side_channel_add_shortfall(struct sim_side_channel *channel, wg_time now, int64_t reading,
                                    wg_time *of_run) {
    if (!channel->has_time || now < channel->now || channel->shortfall > *of_run) { /* a new run */
        channel->shortfall = *of_run;
        channel->behind = 0;
    } else {
        wg_time missed = (now - channel->now) - (reading - channel->reading);
        channel->behind = MAX(channel->behind + missed, 0);
    }
    if (channel->behind > USUAL_LAG) {
        set(channel, MONOTONIC_AHEAD, get(channel, MONOTONIC_AHEAD) + channel->behind);
        channel->shortfall += channel->behind;
        channel->behind = 0;
    }
    *of_run = MAX(*of_run, channel->shortfall);
    set(channel, WALL_AHEAD, *of_run);
    channel->now = now;
    channel->reading = reading;
    channel->has_time = true;
}

bool sim_side_channel_ask_for_heap(struct sim_side_channel *channel) {
    if (channel == NULL) {
        return false;
    }
    bool has_first = is_attached(channel, FIRST_PROCESS);
    bool has_other = get(channel, LAST_PROCESS) != get(channel, FIRST_PROCESS) &&
                     is_attached(channel, LAST_PROCESS);
    if (has_first == has_other) {
        return false;
    }
    set(channel, ASKED, get(channel, has_first ? FIRST_PROCESS : LAST_PROCESS));
    return true;
}

bool sim_side_channel_take_heap(const struct sim_side_channel *channel, int64_t *ret_bytes) {
    pid_t asked = (pid_t)get(channel, ASKED);
    bool has_responded = asked == 0;
    if (asked > 0) { /* each time, because Python misses a signal that comes just before a wait */
        tgkill(asked, asked, HEAP_SIGNAL);
    }
    *ret_bytes = has_responded ? get(channel, HEAP) : -1;
    return has_responded;
}

bool sim_side_channel_take_note(struct sim_side_channel *channel,
                                char note[static SIM_SIDE_NOTE_BYTES]) {
    uint64_t written = channel != NULL ? (uint64_t)get(channel, NOTES) : 0;
    if (channel == NULL || written <= channel->notes_taken) {
        return false;
    }
    if (written - channel->notes_taken > NOTE_SLOTS) {
        channel->notes_taken = written - NOTE_SLOTS;
    }
    const char *ring = (const char *)(channel->words + WORDS);
    memcpy(note, ring + channel->notes_taken++ % NOTE_SLOTS * SIM_SIDE_NOTE_BYTES,
           SIM_SIDE_NOTE_BYTES);
    note[SIM_SIDE_NOTE_BYTES - 1] = '\0';
    return true;
}
