/* Restoring the replicas of a broker: what is in place afterwards, and what is left when it fails
 * or the power goes at any operation of the disk. */
#include "tests/unit/backup/harness.h"

#include "waggle/backup/restore.h"
#include "waggle/base/crc32c.h"
#include "waggle/codec/frame.h"
#include "waggle/seams/restore_marker.h"

#include <stdio.h>

#define LOG "partitions/1/raft-1.log"
#define LOG2 "partitions/1/raft-2.log"
#define LOG3 "partitions/1/raft-3.log"
#define STATE "partitions/1/snapshots/2-1-2-2/state.bin"
#define SUMS "partitions/1/snapshots/2-1-2-2.checksum"
#define SEGMENT_BYTES 4096u
#define CHECKPOINT 5
#define LATER_BACKUP 7 /* is restored as a range that starts with backup 3 */
#define LATER_CHECKPOINT 15

static void put(struct world *w, const char *path, const void *bytes, uint32_t len, uint32_t at) {
    wg_file file;
    const struct wg_disk_ops *ops = w->env->disk_ops;
    struct wg_buf *buf = wg_buf_copy(w->env, bytes, len);
    assert_int_equal(ops->open(w->disk, path, true, &file), WG_OK);
    assert_int_equal(ops->write(w->disk, file, at, buf, 0, len), WG_OK);
    ops->close(w->disk, file);
    wg_buf_unref(buf);
}

/* A segment with entries `first` to `last`, each with one record at its index. */
static void make_segment(struct world *w, const char *path, wg_index first, wg_index last) {
    static const uint8_t zeros[SEGMENT_BYTES];
    struct wg_segment_descriptor descriptor = {.id = strcmp(path, LOG) == 0 ? 1 : 2,
                                               .index = first,
                                               .max_bytes = SEGMENT_BYTES,
                                               .last_index = last};
    uint8_t head[WG_SEGMENT_DESCRIPTOR_BYTES];
    uint32_t at = sizeof head;
    put(w, path, zeros, sizeof zeros, 0);
    if (last == 0) {
        return; /* only prepared */
    }
    wg_segment_descriptor_encode(&descriptor, head);
    put(w, path, head, sizeof head, 0);
    for (wg_index i = first; i <= last; i++) {
        struct wg_buf *frame =
            wg_frame_encode(w->env, i, 1, 0, (wg_position)i, (wg_position)i, wg_bytes_str("batch"));
        put(w, path, frame->bytes, frame->len, at);
        at += frame->len;
        wg_buf_unref(frame);
    }
}

static void make_snapshot(struct world *w, uint32_t crc_is_off_by) {
    char text[128];
    uint32_t crc = wg_crc32c(0, "rows", 4) + crc_is_off_by;
    put(w, STATE, "rows", 4, 0);
    int len = snprintf(text, sizeof text, "; sums\nstate.bin   %x\n", crc);
    put(w, SUMS, text, (uint32_t)len, 0);
}

/* Backup 3 of partition 1 is in the store, and the disk is a new one. */
static void back_up_at(struct world *w, wg_index log_begins, uint32_t crc_is_off_by,
                       wg_position checkpoint) {
    static const struct wg_backup_source snapshot[] = {{STATE, "state.bin"},
                                                       {SUMS, "2-1-2-2.checksum"}};
    static const struct wg_backup_source segments[] = {
        {LOG, "raft-1.log"}, {LOG2, "raft-2.log"}, {LOG3, "raft-3.log"}};
    struct wg_backup_manifest manifest = manifest_of(0, 1, 3);
    manifest.snapshot_id = wg_bytes_str("2-1-2-2");
    manifest.checkpoint_position = checkpoint;
    make_segment(w, LOG, log_begins, 3 + log_begins);
    make_segment(w, LOG2, 4 + log_begins, 8 + log_begins);
    make_segment(w, LOG3, 0, 0);
    make_snapshot(w, crc_is_off_by);
    assert_int_equal(
        run(w, wg_backup_save(w->env, &w->layout, &manifest, snapshot, 2, segments, 3)), WG_OK);
    mem_disk_free(w->disk);
    w->disk = mem_disk_new(w->env, (uint64_t)1 << 30);
}

static void back_up(struct world *w, wg_index log_begins, uint32_t crc_is_off_by) {
    back_up_at(w, log_begins, crc_is_off_by, CHECKPOINT);
}

static uint64_t next_backup(void *ctx, wg_partition_id partition, uint64_t after) {
    (void)ctx, (void)partition;
    return after == 0 ? 3 : LATER_BACKUP;
}

static wg_status restore(struct world *w, uint64_t checkpoint, uint32_t partitions) {
    static const wg_partition_id own[] = {1};
    struct wg_restore_options options = {.layout = w->layout,
                                         .checkpoint = checkpoint,
                                         .partitions = own,
                                         .partition_count = 1,
                                         .cluster_partitions = partitions,
                                         .root = "partitions"};
    options.next_backup = checkpoint == LATER_BACKUP ? next_backup : NULL;
    struct wg_restore *r = wg_restore_new(w->env, &options);
    struct wg_store_call call;
    wg_time wake;
    enum wg_backup_step step;
    while ((step = wg_restore_next(r, w->now, &call, &wake)) != WG_BACKUP_DONE) {
        if (step == WG_BACKUP_WAIT) {
            w->now = wake;
            continue;
        }
        struct wg_store_answer answer;
        mem_store_call(w->store, &call, &answer);
        wg_restore_answer(r, w->now, &answer);
    }
    const char *reason;
    wg_status status = wg_restore_status(r, &reason);
    snprintf(w->reason, sizeof w->reason, "%s", reason);
    wg_restore_free(r);
    return status;
}

static void count(void *ctx, const char *path) {
    (void)path;
    ++*(uint32_t *)ctx;
}

static uint32_t files_on(struct world *w) {
    uint32_t files = 0;
    w->env->disk_ops->list(w->disk, "", count, &files);
    return files;
}

/* Whether all is in place, and the log ends with the checkpoint. */
static bool is_restored_to(struct world *w, wg_index checkpoint) {
    struct wg_disk_view view;
    wg_file file;
    wg_index last = 0;
    if (wg_restore_is_unfinished(w->env) || !mem_disk_exists(w->disk, STATE) ||
        !mem_disk_exists(w->disk, SUMS) || files_on(w) != 4 ||
        w->env->disk_ops->open(w->disk, LOG2, false, &file) != WG_OK) {
        return false;
    }
    assert_int_equal(w->env->disk_ops->view(w->disk, file, 0, SEGMENT_BYTES, &view), WG_OK);
    w->env->disk_ops->close(w->disk, file);
    struct wg_frame frame;
    for (uint32_t at = WG_SEGMENT_DESCRIPTOR_BYTES;
         wg_frame_decode(wg_bytes_of(view.ptr + at, view.len - at), true, &frame) == WG_OK;
         at += frame.total) {
        assert_true(last == 0 || frame.index == last + 1);
        last = frame.index;
    }
    bool whole = view.len == SEGMENT_BYTES;
    wg_buf_unref(view.buf);
    return whole && last == checkpoint;
}

static bool is_restored(struct world *w) { return is_restored_to(w, CHECKPOINT); }

static void puts_all_in_place(struct world *w) {
    back_up(w, 1, 0);
    assert_int_equal(restore(w, 3, 3), WG_OK);
    assert_true(is_restored(w));
    assert_int_equal(restore(w, 3, 3), WG_EXISTS); /* and touches nothing */
    assert_true(is_restored(w));
}

static void says_what_is_wrong(struct world *w) {
    back_up(w, 1, 0);
    assert_int_equal(restore(w, 4, 3), WG_NOT_FOUND);
    assert_string_equal(w->reason, "there is no backup 4 of partition 1");
    assert_int_equal(restore(w, 3, 2), WG_INVALID);
    assert_string_equal(w->reason, "the backup has 3 partitions, the configuration 2");
    assert_int_equal(mark(w, 0, 1, 3, "no longer"), WG_OK);
    assert_int_equal(restore(w, 3, 3), WG_NOT_FOUND);
    assert_string_equal(w->reason, "there is no completed backup 3 of partition 1");
    assert_int_equal(files_on(w), 0);
}

static void refuses_a_damaged_snapshot(struct world *w) {
    back_up(w, 1, 1);
    assert_int_equal(restore(w, 3, 3), WG_CORRUPT);
    assert_non_null(strstr(w->reason, "checksums"));
    assert_int_equal(files_on(w), 0);
}

static void refuses_a_log_behind_the_snapshot(struct world *w) {
    back_up(w, 4, 0);
    assert_int_equal(restore(w, 3, 3), WG_GAP);
    assert_int_equal(files_on(w), 0);
}

static void refuses_a_log_without_the_checkpoint(struct world *w) {
    back_up(w, 6, 0);
    assert_int_equal(restore(w, 3, 3), WG_INVALID);
    assert_non_null(strstr(w->reason, "the log does not contain the checkpoint"));
    assert_int_equal(files_on(w), 0);
    assert_int_equal(delete_backup(w, (struct wg_backup_key){0, 1, 3}), WG_OK);
    back_up_at(w, 1, 0, 20);
    assert_int_equal(restore(w, 3, 3), WG_NOT_FOUND);
    assert_non_null(strstr(w->reason, "the log does not contain the checkpoint"));
    assert_int_equal(files_on(w), 0);
}

/* Nothing of it comes back when the power goes afterwards. */
static void leaves_nothing_behind_after_a_failure(struct world *w) {
    back_up(w, 1, 1);
    for (uint64_t seed = 0; seed < 50; seed++) {
        assert_int_equal(restore(w, 3, 3), WG_CORRUPT);
        mem_disk_power_loss(w->disk, MEM_DISK_TEAR, seed);
        assert_int_equal(files_on(w), 0);
    }
}

/* Whenever the power goes, either the restore had ended, or nobody starts from what is there, and
 * the next one succeeds. */
static void survives_a_power_loss_anywhere(struct world *w) {
    back_up(w, 1, 0);
    mem_disk_arm(w->disk, MEM_DISK_ALL, UINT32_MAX, 0);
    assert_int_equal(restore(w, 3, 3), WG_OK);
    uint32_t operations = mem_disk_ops_done(w->disk);
    assert_true(operations > 20);
    for (uint32_t nth = 0; nth < operations; nth++) {
        for (uint32_t survival = 0; survival < MEM_DISK_SURVIVALS; survival++) {
            mem_disk_free(w->disk);
            w->disk = mem_disk_new(w->env, (uint64_t)1 << 30);
            mem_disk_arm(w->disk, MEM_DISK_ALL, nth, UINT32_MAX);
            assert_int_not_equal(restore(w, 3, 3), WG_OK);
            mem_disk_power_loss(w->disk, survival, nth);
            assert_true(files_on(w) == 0 || wg_restore_is_unfinished(w->env) || is_restored(w));
            if (!is_restored(w)) {
                assert_int_equal(restore(w, 3, 3), WG_OK);
                assert_true(is_restored(w));
            }
        }
    }
}

static void back_up_later(struct world *w, wg_node_id node, wg_index first, wg_index last) {
    static const struct wg_backup_source segments[] = {{LOG, "raft-1.log"}};
    struct wg_backup_manifest manifest = manifest_of(node, 1, LATER_BACKUP);
    manifest.checkpoint_position = LATER_CHECKPOINT;
    make_segment(w, LOG, first, last);
    assert_int_equal(run(w, wg_backup_save(w->env, &w->layout, &manifest, NULL, 0, segments, 1)),
                     WG_OK);
    mem_disk_free(w->disk);
    w->disk = mem_disk_new(w->env, (uint64_t)1 << 30);
}

/* The first copy begins too late, the second is cut short, and the third completes the log. */
static void appends_a_later_backup(struct world *w) {
    back_up(w, 1, 0);
    back_up_later(w, 0, CHECKPOINT + 2, 20);
    assert_int_equal(restore(w, LATER_BACKUP, 3), WG_GAP);
    assert_int_equal(files_on(w), 0);
    back_up_later(w, 1, CHECKPOINT + 1, 10);
    assert_int_equal(restore(w, LATER_BACKUP, 3), WG_NOT_FOUND);
    back_up_later(w, 2, 3, 20);
    assert_int_equal(restore(w, LATER_BACKUP, 3), WG_OK);
    mem_disk_power_loss(w->disk, MEM_DISK_TEAR, 1);
    assert_true(is_restored_to(w, LATER_CHECKPOINT));
}

#define EACH(name)                                                                                 \
    static void test_##name(void **state) {                                                        \
        (void)state;                                                                               \
        for_each_layout(name);                                                                     \
    }
EACH(puts_all_in_place)
EACH(says_what_is_wrong)
EACH(refuses_a_damaged_snapshot)
EACH(refuses_a_log_behind_the_snapshot)
EACH(refuses_a_log_without_the_checkpoint)
EACH(leaves_nothing_behind_after_a_failure)
EACH(appends_a_later_backup)
EACH(survives_a_power_loss_anywhere)

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_puts_all_in_place),
        cmocka_unit_test(test_says_what_is_wrong),
        cmocka_unit_test(test_refuses_a_damaged_snapshot),
        cmocka_unit_test(test_refuses_a_log_behind_the_snapshot),
        cmocka_unit_test(test_refuses_a_log_without_the_checkpoint),
        cmocka_unit_test(test_leaves_nothing_behind_after_a_failure),
        cmocka_unit_test(test_appends_a_later_backup),
        cmocka_unit_test(test_survives_a_power_loss_anywhere),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
