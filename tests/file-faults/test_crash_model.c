/* The crash model on real files, without a traced process. */
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/sinks/file_faults/crash_model.h"
#include "sim/sinks/file_faults/folder_image.h"
#include "sim/sinks/file_faults/tracee.h"
#include "waggle/base/hash.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define SECTOR SIM_SECTOR_BYTES
#define PAGE ((int64_t)SIM_PAGE_BYTES)
#define APPEND (-1)
#define SEEDS 200

static struct sim_crash_model model;
static char *folder;

static int enter(void **state) {
    (void)state;
    model = (struct sim_crash_model){.pending_count = 0};
    folder = cli_scratch_folder();
    return folder == NULL || chdir(folder) != 0;
}

static int leave(void **state) {
    (void)state;
    sim_crash_model_free(&model);
    cli_remove_folder(folder);
    free(folder);
    return 0;
}

static void start_again(void) {
    leave(NULL);
    assert_int_equal(enter(NULL), 0);
}

/* Operations, each with what the tracer tells the model about it. */
static void put_bytes(const char *name, int64_t offset, const void *bytes, size_t len) {
    bool is_new = access(name, F_OK) != 0;
    int fd = open(name, O_WRONLY | O_CREAT | (offset == APPEND ? O_APPEND : 0), 0644);
    if (is_new) {
        sim_crash_model_created(&model, name);
    }
    struct stat inode;
    assert_int_equal(fstat(fd, &inode), 0);
    if (!sim_unsynced_covers(&model.data, &inode, offset)) {
        sim_unsynced_write(&model.data, name, offset, (int64_t)len);
    }
    assert_int_equal(pwrite(fd, bytes, len, offset == APPEND ? 0 : offset), len);
    close(fd);
}

static void put(const char *name, int64_t offset, const char *text) {
    put_bytes(name, offset, text, strlen(text));
}

static void fill(const char *name, int64_t offset, char byte, size_t len) {
    char *bytes = memset(sim_must_alloc(len), byte, len);
    put_bytes(name, offset, bytes, len);
    free(bytes);
}

static void cut(const char *name, int64_t length) {
    sim_unsynced_truncate(&model.data, name, length);
    assert_int_equal(truncate(name, length), 0);
}

static void move(const char *from, const char *to) {
    int replaced = sim_crash_model_keep(to);
    assert_int_equal(rename(from, to), 0);
    sim_crash_model_renamed(&model, from, to, replaced, false);
}

static void drop(void) {
    sim_crash_model_power_loss(&model, folder, (struct sim_crash){.tears = false});
}

static void tear(uint64_t seed) {
    sim_crash_model_power_loss(&model, folder, (struct sim_crash){.tears = true, .seed = seed});
}

static bool holds(const char *name, const char *expected) {
    size_t len;
    char *bytes = cli_file_bytes(name, &len);
    bool is_same = bytes != NULL && len == strlen(expected) && memcmp(bytes, expected, len) == 0;
    free(bytes);
    return is_same;
}

static bool is_missing(const char *name) { return access(name, F_OK) != 0; }

static void unsynced_data_is_dropped(void **state) {
    (void)state;
    put("a", APPEND, "synced");
    sim_crash_model_sync(&model, "a");
    put("a", 0, "SY");
    put("a", APPEND, " and more");
    put("b", APPEND, "never synced");
    drop();
    assert_true(holds("a", "synced"));
    assert_true(is_missing("b"));
}

static void a_sync_commits_all_names_but_only_its_own_data(void **state) {
    (void)state;
    put("a", APPEND, "one");
    put("b", APPEND, "two");
    sim_crash_model_sync(&model, "b");
    drop();
    assert_true(holds("a", "") && holds("b", "two"));
}

static void a_truncation_is_undone(void **state) {
    (void)state;
    put("a", APPEND, "the old text");
    sim_crash_model_sync(&model, "a");
    cut("a", 0);
    put("a", 0, "new");
    drop();
    assert_true(holds("a", "the old text"));
}

static void a_rename_does_not_sync_data(void **state) {
    (void)state;
    put("a", APPEND, "old");
    sim_crash_model_sync(&model, "a");
    put("a.new", APPEND, "new");
    move("a.new", "a");
    sim_crash_model_sync(&model, ".");
    drop();
    assert_true(holds("a", ""));
}

static void an_undone_rename_brings_back_the_synced_part_of_its_victim(void **state) {
    (void)state;
    put("a", APPEND, "old");
    sim_crash_model_sync(&model, "a");
    put("a.new", APPEND, "new");
    sim_crash_model_sync(&model, "a.new");
    put("a", APPEND, " unsynced");
    move("a.new", "a");
    drop();
    assert_true(holds("a", "old") && holds("a.new", "new"));
}

static void remove_name(const char *path) {
    int removed = sim_crash_model_keep(path);
    assert_int_equal(unlink(path), 0);
    sim_crash_model_unlinked(&model, path, removed);
}

static void an_unlink_commits_earlier_names_and_itself_needs_a_sync(void **state) {
    (void)state;
    put("journal", APPEND, "x");
    sim_crash_model_sync(&model, "journal");
    put("journal", APPEND, "not synced");
    put("a", APPEND, "y");
    remove_name("journal");
    drop();
    assert_true(holds("journal", "x") && holds("a", ""));
    remove_name("journal");
    sim_crash_model_sync(&model, ".");
    drop();
    assert_true(is_missing("journal"));
}

static void folders_are_renamed_back_with_their_files(void **state) {
    (void)state;
    assert_int_equal(mkdir("draft", 0755), 0);
    sim_crash_model_created(&model, "draft");
    put("draft/a", APPEND, "one");
    sim_crash_model_sync(&model, "draft/a");
    move("draft", "final");
    put("final/a", APPEND, " two");
    put("final/b", APPEND, "three");
    drop();
    assert_true(holds("draft/a", "one") && is_missing("draft/b") && is_missing("final"));
}

static void old_names_are_committed_when_too_many_are_pending(void **state) {
    (void)state;
    for (int i = 0; i <= SIM_PENDING_NAMES_MAX; i++) {
        char name[16];
        snprintf(name, sizeof name, "%d", i);
        put(name, APPEND, "x");
    }
    drop();
    assert_true(holds("0", "") && is_missing("1"));
}

static void stores_to_a_mapped_file_are_dropped(void **state) {
    (void)state;
    put("a", APPEND, "one");
    sim_unsynced_map(&model.data, "a");
    sim_crash_model_sync(&model, "a");
    int fd = open("a", O_WRONLY);
    assert_int_equal(write(fd, "two", 3), 3); /* unannounced, like a store */
    close(fd);
    drop();
    assert_true(holds("a", "one"));
}

static char byte_at(const char *name, int64_t offset) {
    char byte = '?';
    int fd = open(name, O_RDONLY);
    assert_int_equal(pread(fd, &byte, 1, offset), 1);
    close(fd);
    return byte;
}

static void store(const char *name, int64_t offset, char byte) {
    int fd = open(name, O_WRONLY);
    assert_int_equal(pwrite(fd, &byte, 1, offset), 1);
    close(fd);
}

static void a_sync_of_a_range_covers_its_pages_only(void **state) {
    (void)state;
    fill("a", APPEND, 'o', 2 * PAGE + 100);
    sim_crash_model_sync(&model, "a");
    cut("a", 5 * PAGE);
    sim_unsynced_map(&model.data, "a");
    for (int64_t page = 0; page < 5; page++) {
        store("a", page * PAGE + 200, 'n');
    }
    sim_unsynced_sync(&model.data, "a", PAGE, 1);
    sim_unsynced_sync(&model.data, "a", 3 * PAGE, PAGE);
    store("a", PAGE + 201, 'n');
    drop();
    for (int64_t page = 0; page < 5; page++) {
        assert_int_equal(byte_at("a", page * PAGE + 200), "on\0n\0"[page]);
    }
    assert_true(byte_at("a", PAGE + 201) == 'o' && byte_at("a", 2 * PAGE + 99) == 'o');
}

static void a_failed_sync_drops_the_pages_that_are_not_written_again(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 8; seed++, start_again()) {
        fill("a", APPEND, 'o', 2 * PAGE);
        sim_crash_model_sync(&model, "a");
        fill("a", 0, 'n', 3 * PAGE + 100);
        sim_unsynced_fail_sync(&model.data, "a");
        put("a", PAGE, "x");
        put("a", APPEND, "x");
        sim_crash_model_sync(&model, "a");
        sim_crash_model_sync_all(&model, folder);
        tear(seed);
        for (int64_t page = 0; page < 4; page++) {
            assert_int_equal(byte_at("a", page * PAGE + 50), "on\0n"[page]);
        }
    }
}

static void a_tear_leaves_holes_in_a_new_mapped_file(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 20; seed++, start_again()) {
        size_t len;
        put("a", APPEND, "x");
        sim_crash_model_commit_names(&model);
        cut("a", 1 << 20);
        sim_unsynced_map(&model.data, "a");
        for (int64_t sector = 0; sector < 32; sector++) {
            store("a", sector * SECTOR, 'n');
        }
        tear(seed);
        char *bytes = cli_file_bytes("a", &len);
        size_t kept = 0;
        for (size_t i = 0; i < len; i++) {
            kept += bytes[i] == 'n';
        }
        assert_in_range(kept, 0, 31);
        free(bytes);
    }
}

static void a_linked_file_outside_is_never_changed(void **state) {
    (void)state;
    assert_int_equal(mkdir("inside", 0755), 0);
    assert_int_equal(close(creat("outside", 0644)), 0);
    store("outside", 0, 'x');
    assert_int_equal(link("outside", "inside/a"), 0);
    sim_crash_model_linked(&model, "inside/a", true);
    sim_crash_model_sync(&model, "inside");
    sim_crash_model_power_loss(&model, "inside", (struct sim_crash){.tears = false});
    assert_true(holds("inside/a", "") && holds("outside", "x"));
}

static void a_copy_keeps_holes(void **state) {
    struct stat original, copied;
    (void)state;
    put("a", 0, "x");
    put("a", 20 << 20, "y");
    cut("a", 50 << 20);
    assert_int_equal(stat("a", &original), 0);
    char *copy = sim_image_copy(folder, NULL);
    assert_int_equal(chdir(copy), 0);
    assert_int_equal(stat("a", &copied), 0);
    assert_int_equal(copied.st_size, original.st_size);
    assert_in_range(copied.st_blocks, 0, original.st_blocks + 4096);
    assert_true(byte_at("a", 0) == 'x' && byte_at("a", 20 << 20) == 'y');
    cli_remove_folder(copy);
    free(copy);
}

static void names_persist_in_order(void **state) {
    unsigned seen = 0;
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++, start_again()) {
        put("a", APPEND, "x");
        put("b", APPEND, "x");
        put("c", APPEND, "x");
        tear(seed);
        seen |= 1u << (!is_missing("a") + 2 * !is_missing("b") + 4 * !is_missing("c"));
    }
    assert_int_equal(seen, 1u << 0 | 1u << 1 | 1u << 3 | 1u << 7);
}

static void a_tear_keeps_whole_sectors_and_a_prefix_of_the_append(void **state) {
    unsigned mixtures = 0, lengths = 0;
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++, start_again()) {
        size_t len;
        fill("a", APPEND, 'o', (size_t)2 * SECTOR);
        sim_crash_model_sync(&model, "a");
        fill("a", 0, 'n', (size_t)3 * SECTOR + 10);
        tear(seed);
        char *bytes = cli_file_bytes("a", &len);
        assert_true(len == 2 * SECTOR || len == 3 * SECTOR || len == 3 * SECTOR + 10);
        for (size_t i = 0; i < len; i++) {
            assert_int_equal(bytes[i], i < 2 * SECTOR ? bytes[i - i % SECTOR] : 'n');
        }
        mixtures |= 1u << ((bytes[0] == 'n') + 2 * (bytes[SECTOR] == 'n'));
        lengths |= 1u << (len + SECTOR - 1) / SECTOR;
        free(bytes);
    }
    assert_int_equal(mixtures, 0xf);
    assert_int_equal(lengths, 1u << 2 | 1u << 3 | 1u << 4);
}

static void a_small_overwrite_is_atomic(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++, start_again()) {
        put("a", 0, "999");
        sim_crash_model_sync(&model, "a");
        put("a", 0, "1000");
        tear(seed);
        assert_true(holds("a", "999") || holds("a", "1000"));
    }
}

static void any_changes_are_dropped_back_to_the_last_sync(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++, start_again()) {
        size_t len, synced_len = 0;
        char *synced = NULL;
        uint64_t longest = seed % 2 == 0 ? 1500 : 20000; /* also more than is saved at a time */
        put("a", APPEND, "x");
        for (uint64_t step = 0; step < 20; step++) {
            uint64_t drawn = wg_hash_mix(wg_hash_mix(seed, step), 1);
            int64_t offset = (int64_t)((drawn >> 8) % (2 * longest));
            if (step == 0 || drawn % 8 == 0) {
                sim_crash_model_sync(&model, "a");
                free(synced);
                synced = cli_file_bytes("a", &synced_len);
            } else if (drawn % 8 < 3) {
                cut("a", offset);
            } else {
                fill("a", drawn % 8 == 3 ? APPEND : offset, (char)('a' + step),
                     1 + (drawn >> 32) % longest);
            }
        }
        drop();
        char *bytes = cli_file_bytes("a", &len);
        assert_int_equal(len, synced_len);
        assert_memory_equal(bytes, synced, len);
        free(bytes);
        free(synced);
    }
}

static void a_copy_can_leave_out_unfinished_appends(void **state) {
    (void)state;
    put("document", APPEND, "{}");
    sim_crash_model_sync(&model, "document");
    put("lines", APPEND, "one\ntwo\nthr");
    put("draft", APPEND, "{");
    assert_int_equal(symlink("lines", "link"), 0);
    char *exact = sim_image_copy(folder, NULL), *trimmed = sim_image_copy(folder, &model.data);
    assert_int_equal(chdir(exact), 0);
    assert_true(holds("link", "one\ntwo\nthr") && holds("draft", "{"));
    assert_int_equal(chdir(trimmed), 0);
    assert_true(holds("link", "one\ntwo\n") && is_missing("draft") && holds("document", "{}"));
    cli_remove_folder(exact);
    cli_remove_folder(trimmed);
    free(exact);
    free(trimmed);
}

static void the_position_is_that_of_the_file_that_has_the_number_now(void **state) {
    (void)state;
    struct sim_fdinfo last = {0};
    int64_t position;
    int flags, fd = open("a", O_WRONLY | O_CREAT, 0644);
    int other = open("b", O_WRONLY | O_CREAT | O_APPEND, 0644);
    for (int64_t written = 1; written <= 2; written++) {
        assert_int_equal(write(fd, "x", 1), 1);
        assert_true(sim_tracee_position(&last, getpid(), fd, &position, &flags));
        assert_true(position == written && (flags & O_APPEND) == 0);
    }
    assert_int_equal(dup2(other, fd), fd);
    assert_true(sim_tracee_position(&last, getpid(), fd, &position, &flags));
    assert_true(position == 0 && (flags & O_APPEND) != 0);
    close(fd);
    assert_false(sim_tracee_position(&last, getpid(), fd, &position, &flags));
    assert_true(sim_tracee_position(&last, getpid(), other, &position, &flags));
    sim_fdinfo_close(&last);
    close(other);
}

#define IN_FOLDER(test) cmocka_unit_test_setup_teardown(test, enter, leave)

int main(void) {
    const struct CMUnitTest tests[] = {
        IN_FOLDER(unsynced_data_is_dropped),
        IN_FOLDER(a_sync_commits_all_names_but_only_its_own_data),
        IN_FOLDER(a_truncation_is_undone),
        IN_FOLDER(a_rename_does_not_sync_data),
        IN_FOLDER(an_undone_rename_brings_back_the_synced_part_of_its_victim),
        IN_FOLDER(an_unlink_commits_earlier_names_and_itself_needs_a_sync),
        IN_FOLDER(folders_are_renamed_back_with_their_files),
        IN_FOLDER(old_names_are_committed_when_too_many_are_pending),
        IN_FOLDER(stores_to_a_mapped_file_are_dropped),
        IN_FOLDER(a_sync_of_a_range_covers_its_pages_only),
        IN_FOLDER(a_failed_sync_drops_the_pages_that_are_not_written_again),
        IN_FOLDER(a_tear_leaves_holes_in_a_new_mapped_file),
        IN_FOLDER(a_linked_file_outside_is_never_changed),
        IN_FOLDER(a_copy_keeps_holes),
        IN_FOLDER(names_persist_in_order),
        IN_FOLDER(a_tear_keeps_whole_sectors_and_a_prefix_of_the_append),
        IN_FOLDER(a_small_overwrite_is_atomic),
        IN_FOLDER(any_changes_are_dropped_back_to_the_last_sync),
        IN_FOLDER(a_copy_can_leave_out_unfinished_appends),
        IN_FOLDER(the_position_is_that_of_the_file_that_has_the_number_now),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
