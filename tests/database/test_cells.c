/* Values in binary cells are found again, whatever wraps them. */
#include "sim/sinks/model/decode.h"
#include "sim/sinks/model/values.h"
#include "waggle/base/hash.h"
#include "waggle/codec/msgpack.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <zlib.h>

#include <cmocka.h>

enum { DRAWS = 2000, ROOM = 256 };

static void expect(text_view cell, const char *column, const char *expected) {
    struct text buffer = {0};
    json_t *values = json_object();
    sim_leaves_visit("cell", sim_decode(cell, &buffer), sim_values_add, values);
    const json_t *found = json_object_get(values, column);
    assert_int_equal(json_array_size(found), 1);
    assert_string_equal(json_string_value(json_array_get(found, 0)), expected);
    json_decref(values);
    text_free(&buffer);
}

static void expect_number(text_view cell, const char *column, int64_t number) {
    char packed[ROOM], expected[ROOM];
    uLongf len = sizeof packed;
    snprintf(expected, sizeof expected, "%lld", (long long)number);
    expect(cell, column, expected);
    assert_int_equal(compress((Bytef *)packed, &len, (const Bytef *)cell.ptr, cell.len), Z_OK);
    expect((text_view){packed, len}, column, expected);
}

static int64_t draw(uint64_t seed) {
    return (int64_t)(wg_hash_bytes(&seed, sizeof seed, 1) >> seed % 64);
}

static void put_varint(struct text *out, uint64_t number) {
    do {
        char byte = (char)((number & 0x7f) | (number > 0x7f ? 0x80 : 0));
        text_put(out, (text_view){&byte, 1});
    } while ((number >>= 7) > 0);
}

static void numbers_survive_nested_protobuf(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < DRAWS; seed++) {
        struct text inner = {0}, outer = {0};
        put_varint(&inner, 2 << 3);
        put_varint(&inner, (uint64_t)draw(seed));
        put_varint(&outer, 1 << 3 | 2);
        put_varint(&outer, inner.len);
        text_put(&outer, text_all(&inner));
        expect_number(text_all(&outer), "cell.#1.#2", draw(seed));
        text_free(&inner);
        text_free(&outer);
    }
}

static void numbers_survive_msgpack(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < DRAWS; seed++) {
        uint8_t bytes[ROOM];
        struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
        wg_mp_write_map(&out, 1);
        wg_mp_write_str(&out, wg_bytes_str("keys"));
        wg_mp_write_array(&out, 1);
        wg_mp_write_int(&out, draw(seed));
        expect_number((text_view){(char *)bytes, wg_writer_bytes(&out).len}, "cell.keys",
                      draw(seed));
    }
}

static void dates_become_milliseconds(void **state) {
    (void)state;
    expect(text_of("2023-11-14 22:13:20.5+00"), "cell", "1700000000500");
    expect(text_of("{\"at\":\"2023-11-14T23:13:20.123456+01:00\"}"), "cell.at", "1700000000123");
}

static void broken_cells_stay_as_they_are(void **state) {
    (void)state;
    static const char *const cells[] = {"{\"a\":", "\x1f\x8b\x08", "\x0a\x7f\x01", "\x81\xa1"};
    for (size_t i = 0; i < sizeof cells / sizeof cells[0]; i++) {
        expect(text_of(cells[i]), "cell", cells[i]);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(numbers_survive_nested_protobuf),
                                       cmocka_unit_test(numbers_survive_msgpack),
                                       cmocka_unit_test(dates_become_milliseconds),
                                       cmocka_unit_test(broken_cells_stay_as_they_are)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
