/* Memory and files decompress alike: joined members, truncated data and the limit. */
#include "sim/os/inflate.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { GZIP_HEADER = 10, GZIP_TRAILER = 8, MEMBERS = 1 << 15 };

/* "hi", from `printf hi | gzip -n`. */
static const char member[] = "\x1f\x8b\x08\0\0\0\0\0\0\x03\xcb\xc8\x04\0\xac\x2a\x93\xd8\x02\0\0\0";

static void expect_both(struct text *packed, size_t expected_len, bool is_whole) {
    struct text out = {};
    assert_int_equal(sim_inflate(text_all(packed), true, UINT64_MAX, &out), is_whole);
    assert_int_equal(out.len, expected_len);
    bool damaged;
    FILE *in = cli_gunzip(fmemopen(packed->ptr, packed->len, "r"), &damaged);
    for (size_t i = 0; i < out.len; i++) {
        assert_int_equal(out.ptr[i], "hi"[i % 2]);
        assert_int_equal(getc(in), out.ptr[i]);
    }
    assert_int_equal(getc(in), EOF);
    assert_int_equal(damaged, !is_whole);
    fclose(in);
    text_free(&out);
}

/* The contents end exactly where the output buffer does. */
static void members_are_joined(void **) {
    struct text packed = {}, out = {};
    for (int i = 0; i < MEMBERS; i++) {
        text_put(&packed, (text_view){member, sizeof member - 1});
    }
    expect_both(&packed, 2 * MEMBERS, true);
    packed.len--;
    expect_both(&packed, 2 * MEMBERS, false);
    assert_true(sim_inflate(text_all(&packed), true, 100, &out));
    assert_true(out.len > 100);
    text_free(&packed);
    text_free(&out);
}

static void data_may_have_no_header(void **) {
    text_view raw = {member + GZIP_HEADER, sizeof member - 1 - GZIP_HEADER - GZIP_TRAILER};
    struct text out = {};
    assert_false(sim_inflate(raw, true, 100, &out));
    assert_true(sim_inflate(raw, false, 100, &out));
    assert_string_equal(text_terminate(&out), "hi");
    text_free(&out);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(members_are_joined),
                                       cmocka_unit_test(data_may_have_no_header)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
