/* What Waggle 0.1.0 stored still opens: a journal of five segments with its raft.meta, made by that
 * version's `journal import` from records of a run (stored-0.1.0). Its meta file has no version in
 * front, and its values lack properties that are written today. */
#include "tests/unit/journal/harness.h"

#include "waggle/codec/batch.h"
#include "waggle/codec/values.h"

#include <setjmp.h>
#include <stdarg.h>
#include <cmocka.h>
#include <stdio.h>
#include <string.h>

enum { ENTRIES = 17, RECORDS = 48, MOST_BYTES = 16384 };

static void copy_file(struct bench *b, const char *name) {
    char path[512];
    snprintf(path, sizeof path, "%s/%s", STORED_DIR, name);
    FILE *in = fopen(path, "rb");
    assert_non_null(in);
    struct wg_buf *buf = wg_buf_new(b->env, MOST_BYTES);
    uint32_t len = (uint32_t)fread(buf->bytes, 1, MOST_BYTES, in);
    fclose(in);
    assert_true(len > 0);
    wg_file file;
    snprintf(path, sizeof path, "%s/%s", BENCH_DIR, name);
    assert_int_equal(b->env->disk_ops->open(b->disk, path, true, &file), WG_OK);
    assert_int_equal(b->env->disk_ops->write(b->disk, file, 0, buf, 0, len), WG_OK);
    assert_int_equal(b->env->disk_ops->sync(b->disk, file), WG_OK);
    b->env->disk_ops->close(b->disk, file);
    wg_buf_unref(buf);
}

static uint8_t first_byte_of_meta(struct bench *b) {
    wg_file file;
    struct wg_disk_view view;
    assert_int_equal(b->env->disk_ops->open(b->disk, BENCH_DIR "/raft.meta", false, &file), WG_OK);
    assert_int_equal(b->env->disk_ops->view(b->disk, file, 0, 256, &view), WG_OK);
    uint8_t first = view.ptr[0];
    wg_buf_unref(view.buf);
    b->env->disk_ops->close(b->disk, file);
    return first;
}

/* Reads each value as the engine does; the number of records. */
static uint32_t read_values(struct bench *b, wg_index index) {
    struct wg_record *records;
    uint32_t count;
    bool owned;
    struct wg_buf *frame = wg_log_entry(b->log, index)->frame;
    assert_int_equal(wg_batch_records(b->env, frame, &records, &count, &owned), WG_OK);
    for (uint32_t i = 0; i < count; i++) {
        union wg_any_typed_value value;
        assert_int_equal(wg_value_decode(records[i].value_type, records[i].value, &value), WG_OK);
        if (records[i].value_type == WG_VT_USER_TASK) {
            assert_int_equal(value.user_task.priority, 50);
        }
    }
    return count;
}

static void journal_of_0_1_0_opens(void **state) {
    (void)state;
    static const char *const files[] = {"raft.meta",  "raft-1.log", "raft-2.log",
                                        "raft-3.log", "raft-4.log", "raft-5.log"};
    struct bench b;
    bench_new(&b);
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        copy_file(&b, files[i]);
    }
    assert_int_equal(b.env->disk_ops->sync_dir(b.disk, BENCH_DIR), WG_OK);
    assert_int_equal(first_byte_of_meta(&b), 16);
    for (int opening = 0; opening < 2; opening++) {
        uint32_t records = 0;
        assert_int_equal(bench_open(&b), WG_OK);
        assert_int_equal(b.meta.term, 1);
        assert_int_equal(b.meta.voted_for, WG_NODE_NONE);
        assert_int_equal(b.meta.last_flushed, ENTRIES);
        assert_int_equal(wg_log_last_index(b.log), ENTRIES);
        for (wg_index index = 1; index <= ENTRIES; index++) {
            records += read_values(&b, index);
        }
        assert_int_equal(records, RECORDS);
        bench_close(&b);
        assert_int_equal(first_byte_of_meta(&b), 1);
    }
    bench_free(&b);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(journal_of_0_1_0_opens)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
