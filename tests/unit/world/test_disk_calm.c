/* A disk that takes its shortcuts against one that does not, through the same drawn history. */
#include "disk_fixture.h"

#include "sim/base/scratch.h"
#include "sim/world/cold_store.h"
#include "sim/world/disk_excerpt.h"
#include "sim/world/fact_hash.h"
#include "sim/world/shortcuts.h"

#define PATH "partitions/1/raft-1.log"
#define FILE_BYTES 4000U

struct history {
    struct disk_fixture f;
    uint64_t random, end, job;
    wg_file file;
    struct sim_run_hash seen;
};

static uint32_t gathered; /* calls of write_all that succeeded */

static void start(struct history *h) {
    sim_disk_attach(h->f.disk, &h->f.env);
    h->file = open_file(&h->f, PATH);
    (void)h->f.ops->resize(h->f.disk, h->file, FILE_BYTES);
    sync_now(&h->f, h->file);
    sync_dir_now(&h->f, "partitions/1");
    h->job = sim_disk_job_begin(h->f.disk);
}

static void look_at_bytes(struct history *h) {
    char bytes[FILE_BYTES + 1];
    uint64_t words[SIM_RUN_HASH_WORDS] = {(uint64_t)h->f.env.cost};
    words[1] = wg_hash_bytes(bytes, durable_text(&h->f, PATH, bytes), 0);
    words[2] = wg_hash_bytes(bytes, cached_text(&h->f, PATH, bytes), 0);
    sim_run_hash_words(&h->seen, words);
}

static void disturb(struct history *h) {
    struct wg_disk *disk = h->f.disk;
    uint64_t somewhere = test_random(&h->random) % (h->end + 1);
    switch (test_below(&h->random, 9)) {
    case 0:
        sim_disk_power_loss(disk, 0);
        start(h);
        break;
    case 1:
        sim_disk_process_ended(disk);
        start(h);
        break;
    case 2:
        sim_disk_fail_next(disk, SIM_DISK_SYNC, 1);
        assert_int_equal(h->f.ops->sync(disk, h->file), WG_IO);
        break;
    case 3:
        (void)sim_disk_rot(disk, SIM_FILES_ANY, somewhere % 2 == 0, 1, 0);
        break;
    case 4:
        (void)sim_disk_misdirect(disk, SIM_FILES_ANY, 1, 0);
        break;
    case 5:
        (void)sim_disk_corrupt(disk, PATH, somewhere, 1, 0);
        break;
    case 6:
        assert_int_equal(h->f.ops->resize(disk, h->file, somewhere), WG_OK);
        assert_int_equal(h->f.ops->resize(disk, h->file, FILE_BYTES), WG_OK);
        h->end = somewhere;
        break;
    case 7:
        write_fill(&h->f, h->file, somewhere, 30, 0xee);
        break;
    default:
        look_at_bytes(h);
        break;
    }
}

static void hear_writes(void *ctx, const struct sim_writes *writes) {
    struct sim_run_hash at_once = {1}, one_by_one = {1};
    sim_run_hash_writes(&at_once, *writes);
    for (struct sim_writes rest = *writes; rest.next < rest.end;) {
        struct sim_fact fact = sim_writes_take(&rest);
        assert_int_equal(fact.digest, sim_fact_digest(fact.ptr, fact.len));
        sim_run_hash_fact(&one_by_one, &fact);
        disk_fixture_fact(ctx, &fact);
    }
    assert_int_equal(at_once.value, one_by_one.value);
}

static void write_three(struct history *h) {
    struct wg_buf *bufs[] = {wg_buf_copy(&h->f.env, "one", 3),
                             wg_buf_copy(&h->f.env, &h->random, 8),
                             wg_buf_copy(&h->f.env, "three", 5)};
    bool done = sim_disk_write_all(h->f.disk, h->file, h->end, bufs, 3, 16);
    gathered += done;
    for (uint32_t i = 0; i < 3; i++) {
        if (!done) {
            assert_int_equal(h->f.ops->write(h->f.disk, h->file, h->end, bufs[i], 0, bufs[i]->len),
                             WG_OK);
        }
        h->end += bufs[i]->len;
        wg_buf_unref(bufs[i]);
    }
}

static void step(struct history *h) {
    uint32_t what = test_below(&h->random, 12);
    if (what < 2) {
        write_three(h);
    } else if (what < 5) {
        write_fill(&h->f, h->file, h->end, 40, (uint8_t)test_random(&h->random));
        h->end += 40;
    } else if (what < 7) {
        assert_int_equal(h->f.ops->sync(h->f.disk, h->file), WG_OK);
    } else if (what < 8) {
        (void)sim_disk_job_begin(h->f.disk); /* another one writes while that sync is under way */
    } else if (what < 11) {
        sim_disk_job_end(h->f.disk, h->job, 0);
        h->job = sim_disk_job_begin(h->f.disk);
    } else {
        disturb(h);
    }
    for (uint32_t kind = SIM_FACT_DISK_OPEN; kind <= SIM_FACT_DISK_DAMAGED; kind++) {
        const struct sim_fact *last = &h->f.last[kind];
        uint64_t words[SIM_RUN_HASH_WORDS] = {h->f.facts[kind], last->b, last->c, last->len};
        sim_run_hash_words(&h->seen, words);
    }
}

static uint64_t all_that_is_seen(uint64_t seed, uint32_t flags) {
    struct history h = {.random = seed};
    disk_fixture_open(&h.f, seed, 1U << 20);
    h.f.env.flags = flags;
    sim_disk_gather_writes(h.f.disk, hear_writes);
    struct wg_cold *cold = NULL;
    struct sim_pool *cold_pool = sim_pool_new();
    if ((flags & SIM_ALWAYS_SPILL) != 0) {
        cold = sim_cold_new(cold_pool, 1, flags);
        cold->period = 1 + seed % 150;
        sim_disk_use_cold(h.f.disk, cold, 1);
    }
    start(&h);
    for (uint32_t i = 0; i < 100; i++) {
        step(&h);
    }
    look_at_bytes(&h);
    disk_fixture_close(&h.f);
    sim_cold_free(cold);
    assert_int_equal(sim_pool_stats(cold_pool).live_bytes, 0);
    sim_pool_free(cold_pool);
    return h.seen.value;
}

static void test_shortcuts_change_neither_bytes_nor_facts_nor_costs(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 500; seed++) {
        uint64_t wanted = all_that_is_seen(seed, WG_ENV_NO_MARKS);
        if (all_that_is_seen(seed, 0) != wanted ||
            all_that_is_seen(seed, SIM_NO_LAZY_APPENDS) != wanted ||
            all_that_is_seen(seed, SIM_ALWAYS_SPILL) != wanted ||
            all_that_is_seen(seed, SIM_ALWAYS_SPILL | SIM_NO_LAZY_APPENDS) != wanted) {
            fail_msg("seed %llu", (unsigned long long)seed);
        }
    }
    assert_true(gathered > 500);
    assert_true(sim_scratch_usage().gets > 5000);
    assert_int_equal(sim_scratch_usage().bytes, 0);
    sim_scratch_reset(SIM_SPILL_AUTO);
}

static void expect_same_bytes(struct wg_buf *excerpt, const uint8_t *wanted, uint32_t len) {
    uint8_t bytes[FILE_BYTES];
    assert_int_equal(excerpt->len, len);
    sim_excerpt_read(excerpt, 0, bytes, len);
    assert_memory_equal(bytes, wanted, len);
    sim_excerpt_read(excerpt, len / 3, bytes, len / 2);
    assert_memory_equal(bytes, wanted + len / 3, len / 2);
}

static void test_an_excerpt_keeps_the_bytes_that_its_range_had(void **state) {
    (void)state;
    uint32_t resident = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct history h = {.random = seed};
        disk_fixture_open(&h.f, seed, 1U << 20);
        struct sim_pool *cold_pool = sim_pool_new();
        struct wg_cold *cold = sim_cold_new(cold_pool, 1, 0);
        cold->period = 1 + seed * 3;
        sim_disk_use_cold(h.f.disk, cold, 1);
        start(&h);
        for (uint32_t i = 0; i < 60; i++) {
            step(&h);
        }
        uint32_t offset = test_below(&h.random, (uint32_t)h.end + 50);
        uint32_t len = test_below(&h.random, seed % 2 == 0 ? 100 : FILE_BYTES);
        uint8_t wanted[FILE_BYTES];
        uint64_t there = sim_disk_cached_read(h.f.disk, PATH, offset, wanted, len);
        struct wg_disk_view view;
        assert_int_equal(h.f.ops->excerpt(h.f.disk, h.file, offset, len, &view), WG_OK);
        assert_int_equal(view.len, there);
        for (uint32_t i = 0; i < 60; i++) {
            step(&h);
        }
        expect_same_bytes(view.buf, wanted, view.len);
        resident += sim_excerpt_resident_bytes(view.buf) > 0;
        sim_excerpt_seal(view.buf);
        expect_same_bytes(view.buf, wanted, view.len);
        wg_buf_unref(view.buf);
        disk_fixture_close(&h.f);
        sim_cold_free(cold);
        assert_int_equal(sim_pool_stats(cold_pool).live_bytes, 0);
        sim_pool_free(cold_pool);
    }
    assert_true(resident > 50);
    sim_scratch_reset(SIM_SPILL_AUTO);
}

static void test_a_removed_file_leaves_memory_before_its_directory_is_synced(void **state) {
    (void)state;
    struct history h = {.random = 1};
    disk_fixture_open(&h.f, 1, 1U << 20);
    struct sim_pool *cold_pool = sim_pool_new();
    struct wg_cold *cold = sim_cold_new(cold_pool, 1, 0);
    cold->period = 100;
    sim_disk_use_cold(h.f.disk, cold, 1);
    start(&h);
    struct wg_buf *buf = wg_buf_copy(&h.f.env, "frame", 5);
    assert_int_equal(h.f.ops->write(h.f.disk, h.file, 0, buf, 0, 5), WG_OK);
    sync_now(&h.f, h.file);
    h.f.ops->close(h.f.disk, h.file);
    assert_int_equal(h.f.ops->remove(h.f.disk, PATH), WG_OK);
    assert_true(buf->refs > 1);
    wg_file other = open_file(&h.f, "other");
    for (uint64_t at = 0; at < 400; at += 40) {
        write_fill(&h.f, other, at, 40, 1);
        sync_now(&h.f, other);
    }
    assert_int_equal(buf->refs, 1);
    char bytes[FILE_BYTES + 1];
    durable_text(&h.f, PATH, bytes);
    assert_memory_equal(bytes, "frame", 5);
    wg_buf_unref(buf);
    disk_fixture_close(&h.f);
    sim_cold_free(cold);
    sim_pool_free(cold_pool);
}

static void test_an_identity_belongs_to_one_buffer(void **state) {
    (void)state;
    struct history h = {.random = 1};
    disk_fixture_open(&h.f, 1, 1U << 20);
    start(&h);
    const struct sim_fact *written = &h.f.last[SIM_FACT_DISK_WRITE];
    struct wg_buf *buf = wg_buf_copy(&h.f.env, "frame", 5);
    assert_int_equal(h.f.ops->write(h.f.disk, h.file, 0, buf, 0, 5), WG_OK);
    uint64_t identity = written->more;
    assert_int_not_equal(identity, 0);
    assert_int_equal(h.f.ops->write(h.f.disk, h.file, 5, buf, 0, 5), WG_OK);
    assert_int_equal(written->more, identity);
    assert_int_equal(h.f.ops->write(h.f.disk, h.file, 10, buf, 0, 4), WG_OK);
    assert_int_equal(written->more, 0);
    wg_buf_unref(buf);

    struct wg_disk_view rotten;
    assert_true(sim_disk_corrupt(h.f.disk, PATH, 2, 1, 0));
    assert_int_equal(h.f.ops->view(h.f.disk, h.file, 0, 5, &rotten), WG_OK);
    assert_int_equal(h.f.ops->write(h.f.disk, h.file, 20, rotten.buf, 0, 5), WG_OK);
    assert_int_not_equal(written->more, identity);
    wg_buf_unref(rotten.buf);
    disk_fixture_close(&h.f);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_shortcuts_change_neither_bytes_nor_facts_nor_costs),
        cmocka_unit_test(test_an_excerpt_keeps_the_bytes_that_its_range_had),
        cmocka_unit_test(test_a_removed_file_leaves_memory_before_its_directory_is_synced),
        cmocka_unit_test(test_an_identity_belongs_to_one_buffer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
