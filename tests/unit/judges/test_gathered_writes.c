/* Judges who are told writes in rows against judges who read each one, on drawn histories in which
 * some disks store other entries, or leave one out. */
#include "judge_world.h"

#include "sim/judges/models/models.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

#define ENTRIES 40U
#define SEGMENT_FILE 10U

struct history {
    struct world *w;
    bool gathered;
    uint64_t random, seen;
    struct wg_buf *frames[ENTRIES][2]; /* the entry, and another of its index and term */
    uint32_t stored[WORLD_BROKERS];
};

static uint32_t below(struct history *h, uint32_t bound) {
    return (uint32_t)(wg_hash_mix(h->random++, 7) % bound);
}

static void make_frames(struct history *h) {
    for (uint32_t i = 0; i < 2 * ENTRIES; i++) {
        struct world_record record = {.record_type = WG_COMMAND, .key = i};
        h->w->next_position = (wg_position)(h->w->next_index = i / 2 + 1);
        struct world_frame frame = world_frame(h->w, 1, &record, 1);
        struct wg_buf *buf = malloc(sizeof *buf + frame.len);
        *buf = (struct wg_buf){.len = frame.len, .identity = h->gathered ? i + 1 : 0};
        memcpy(buf->bytes, frame.bytes, frame.len);
        h->frames[i / 2][i % 2] = buf;
    }
}

static void write_row(struct history *h, wg_node_id node) {
    struct world_segment *segment = &h->w->segments[node][0];
    struct wg_buf *row[8];
    struct sim_writes writes = {node, ++h->w->now, SEGMENT_FILE, segment->used, segment->change + 1,
                                row,  row};
    for (uint32_t i = 0, count = 1 + below(h, 8); i < count && h->stored[node] < ENTRIES; i++) {
        row[i] = h->frames[h->stored[node]][below(h, 100) == 0];
        h->stored[node] += below(h, 300) == 0 ? 2 : 1;
        segment->used += row[i]->len;
        segment->change++;
        writes.end++;
    }
    if (h->gathered) {
        sim_judges_writes(h->w->judges, &writes);
    }
    while (!h->gathered && writes.next < writes.end) {
        struct sim_fact fact = sim_writes_take(&writes);
        sim_judges_fact(h->w->judges, &fact);
    }
    world_fact(h->w, SIM_FACT_DISK_SYNCED, node, SEGMENT_FILE, segment->change - below(h, 3), 0, 0);
}

static void look_at_mirror(struct history *h, wg_node_id node) {
    const struct judge_mirror *mirror = judge_mirror(h->w->judges, node, 1);
    for (uint32_t i = 0; i < mirror->frames.count; i++) {
        h->seen = wg_hash_bytes(sim_paged_at(&mirror->frames, i), mirror->frames.elem, h->seen);
    }
    h->seen = wg_hash_mix(wg_hash_mix(h->seen, mirror->first), mirror->durable);
}

static uint64_t all_that_is_seen(uint64_t seed, bool gathered, uint32_t *alarms) {
    struct history h = {.w = world_new(), .gathered = gathered, .random = seed << 32};
    make_frames(&h);
    for (uint32_t i = 0; i < 25; i++) {
        wg_node_id node = below(&h, WORLD_BROKERS);
        write_row(&h, node);
        look_at_mirror(&h, node);
    }
    uint32_t count = sim_judges_violation_count(h.w->judges);
    for (uint32_t i = 0; i < count; i++) {
        const char *message = sim_judges_violation(h.w->judges, i)->message;
        h.seen = wg_hash_bytes(message, strlen(message), h.seen);
    }
    *alarms += count > 0;
    for (uint32_t i = 0; i < 2 * ENTRIES; i++) {
        free(h.frames[i / 2][i % 2]);
    }
    world_free(h.w);
    return h.seen;
}

static void rows_give_the_same_mirrors_and_verdicts(void **state) {
    (void)state;
    uint32_t alarms = 0;
    for (uint64_t seed = 1; seed <= 200; seed++) {
        if (all_that_is_seen(seed, true, &alarms) != all_that_is_seen(seed, false, &alarms)) {
            fail_msg("seed %llu", (unsigned long long)seed);
        }
    }
    assert_in_range(alarms, 50, 350); /* of 400: both kinds of histories are among them */
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(rows_give_the_same_mirrors_and_verdicts)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
