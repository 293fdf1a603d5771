/* The cold part of the index: entries from log->first up to log->hot, sealed in the host's cold
 * storage (waggle/cold.h). They are decoded again, a run at a time, when somebody reads them. Like
 * the ring, they stand for the page cache: damage to the disk does not reach them. */
#include "journal/journal_internal.h"

#define THAWED_RUNS 4u /* see wg_log_entry */

struct log_run {
    wg_index first;
    struct wg_cold_run frames;
    /* Bounds of `lowest`, if the run begins with an application entry; else the widest ones. */
    wg_position least, greatest;
};

struct thawed_run {
    struct wg_log_entry *entries;
    uint32_t count; /* 0 = unused */
};

struct log_cold {
    struct log_run *runs; /* in order, without holes */
    uint32_t count, capacity;
    struct thawed_run thawed[THAWED_RUNS]; /* the most recently used one first */
};

static wg_index run_end(const struct log_run *run) { return run->first + run->frames.count; }

static const struct log_run *run_of(const struct log_cold *cold, wg_index index) {
    uint32_t below = 0, above = cold->count;
    while (above - below > 1) {
        uint32_t middle = below + (above - below) / 2;
        if (cold->runs[middle].first <= index) {
            below = middle;
        } else {
            above = middle;
        }
    }
    return &cold->runs[below];
}

/* --- sealing ---------------------------------------------------------------------------------- */

static struct log_run *add_run(struct wg_log *log) {
    if (log->cold == NULL) {
        log->cold = wg_alloc(log->env, sizeof *log->cold);
        *log->cold = (struct log_cold){0};
    }
    struct log_cold *cold = log->cold;
    if (cold->count == cold->capacity) {
        uint32_t capacity = cold->capacity + cold->capacity / 2 + 16;
        struct log_run *runs = wg_alloc(log->env, capacity * sizeof *runs);
        if (cold->count > 0) {
            memcpy(runs, cold->runs, cold->count * sizeof *runs);
        }
        wg_free(log->env, cold->runs, cold->capacity * sizeof *runs);
        cold->runs = runs;
        cold->capacity = capacity;
    }
    return &cold->runs[cold->count++];
}

static void forget_bounds(struct log_run *run) {
    run->least = INT64_MIN;
    run->greatest = INT64_MAX;
}

/* Seals the first entries of the ring, of which `count` are due. */
static void seal_run(struct wg_log *log, uint64_t count) {
    struct wg_buf *frames[WG_COLD_RUN_MAX];
    count = count < WG_COLD_RUN_MAX ? count : WG_COLD_RUN_MAX;
    for (uint32_t i = 0; i < count; i++) {
        frames[i] = log_slot(log, log->hot + i)->frame;
    }
    struct wg_cold *host = log->env->cold;
    struct log_run *run = add_run(log);
    *run = (struct log_run){log->hot, host->seal(host, frames, (uint32_t)count), INT64_MAX,
                            INT64_MIN};
    if (log_slot(log, log->hot)->kind != WG_ENTRY_APPLICATION) {
        forget_bounds(run);
    }
    for (; log->hot < run_end(run); log->hot++) {
        const struct wg_log_entry *entry = log_slot(log, log->hot);
        if (entry->kind == WG_ENTRY_APPLICATION) {
            run->least = entry->lowest < run->least ? entry->lowest : run->least;
            run->greatest = entry->lowest > run->greatest ? entry->lowest : run->greatest;
        }
        wg_buf_unref(entry->frame);
    }
}

void log_seal(struct wg_log *log) {
    wg_index end = log->seal_below < log->last ? log->seal_below : log->last;
    while (log->hot < end) {
        seal_run(log, end - log->hot);
    }
    log->seal_below = log->last;
}

/* --- reading ---------------------------------------------------------------------------------- */

static void drop_thawed(struct wg_env *env, struct thawed_run *thawed) {
    for (uint32_t i = 0; i < thawed->count; i++) {
        wg_buf_unref(thawed->entries[i].frame);
    }
    wg_free(env, thawed->entries, thawed->count * sizeof *thawed->entries);
    *thawed = (struct thawed_run){0};
}

static struct thawed_run thaw(struct wg_env *env, const struct log_run *run) {
    struct wg_buf *const *frames = env->cold->load(env->cold, run->frames.block);
    struct thawed_run thawed = {wg_alloc(env, run->frames.count * sizeof *thawed.entries),
                                run->frames.count};
    for (uint32_t i = 0; i < thawed.count; i++) {
        struct wg_buf *frame = wg_buf_ref(frames[run->frames.first + i]);
        wg_status status = wg_log_entry_decode(frame, &thawed.entries[i]);
        WG_ASSERT(env, status == WG_OK && thawed.entries[i].index == run->first + i);
    }
    return thawed;
}

static bool holds(const struct thawed_run *thawed, wg_index index) {
    return thawed->count > 0 && index - thawed->entries[0].index < thawed->count;
}

struct wg_log_span log_cold_span(const struct wg_log *log, wg_index first, uint64_t count) {
    struct thawed_run *all = log->cold->thawed;
    uint32_t at = 0;
    while (at + 1 < THAWED_RUNS && !holds(&all[at], first)) {
        at++;
    }
    if (!holds(&all[at], first)) {
        drop_thawed(log->env, &all[at]);
        all[at] = thaw(log->env, run_of(log->cold, first));
    }
    struct thawed_run found = all[at];
    for (; at > 0; at--) {
        all[at] = all[at - 1];
    }
    all[0] = found;
    uint64_t skipped = first - found.entries[0].index;
    uint64_t end = count < found.count - skipped ? skipped + count : found.count;
    return (struct wg_log_span){found.entries + skipped, found.entries + end};
}

bool log_cold_begins_above(const struct wg_log *log, wg_index index, wg_position position,
                           bool *ret_above) {
    const struct log_run *run = run_of(log->cold, index);
    *ret_above = run->least > position;
    return *ret_above || run->greatest <= position;
}

/* --- dropping --------------------------------------------------------------------------------- */

static void drop_all_thawed(struct wg_log *log) {
    for (uint32_t i = 0; i < THAWED_RUNS; i++) {
        drop_thawed(log->env, &log->cold->thawed[i]);
    }
}

void log_cold_drop_after(struct wg_log *log, wg_index index) {
    struct log_cold *cold = log->cold;
    drop_all_thawed(log);
    while (cold->count > 0 && cold->runs[cold->count - 1].first > index) {
        wg_buf_unref(cold->runs[--cold->count].frames.block);
    }
    if (cold->count > 0) {
        struct log_run *run = &cold->runs[cold->count - 1];
        run->frames.count = (uint16_t)(index + 1 - run->first);
    }
    log->last = index;
    log->hot = index + 1;
}

void log_cold_drop_below(struct wg_log *log, wg_index index) {
    struct log_cold *cold = log->cold;
    uint32_t gone = 0;
    drop_all_thawed(log);
    while (gone < cold->count && run_end(&cold->runs[gone]) <= index) {
        wg_buf_unref(cold->runs[gone++].frames.block);
    }
    cold->count -= gone;
    memmove(cold->runs, cold->runs + gone, cold->count * sizeof *cold->runs);
    struct log_run *run = &cold->runs[0];
    if (cold->count > 0 && run->first < index) {
        run->frames.first = (uint16_t)(run->frames.first + (index - run->first));
        run->frames.count = (uint16_t)(run_end(run) - index);
        run->first = index;
        forget_bounds(run);
    }
    log->first = index < log->hot ? index : log->hot;
}

void log_cold_free(struct wg_log *log) {
    if (log->cold != NULL) {
        wg_free(log->env, log->cold->runs, log->cold->capacity * sizeof *log->cold->runs);
        wg_free(log->env, log->cold, sizeof *log->cold);
    }
}
