/* Values in their usual form are read and written as the general way does it. A map whose head is
 * wider than need be is read that way, and a value that just fits its room is written so. */
#include "unit/world/world_env.h"

#include "waggle/codec/msgpack.h"
#include "waggle/codec/value_tables.h"
#include "waggle/codec/values.h"

enum { ROOM = 1 << 16, WIDE_HEAD = 5 };

static void draw_map(struct wg_writer *out, const struct wg_schema *schema, uint64_t *random);

/* Empty, flat, or about as deep as is allowed. */
static void draw_nest(struct wg_writer *out, uint64_t *random) {
    uint32_t depth = test_below(random, 4) == 0 ? WG_MP_MAX_DEPTH - test_below(random, 6)
                                                : test_below(random, 2);
    for (uint32_t i = 0; i < depth; i++) {
        wg_mp_write_array(out, 1);
    }
    wg_mp_write_map(out, 0);
}

static void draw_one(struct wg_writer *out, uint8_t kind, uint64_t *random) {
    static const char text[] = "\x80 and then as many letters as two forms of a text need";
    struct wg_bytes bytes = wg_bytes_of(text, test_below(random, 40));
    int64_t edge = INT64_C(1) << test_below(random, kind == WG_P_INT32 ? 31 : 63);
    if (kind <= WG_P_INT32) {
        int64_t sign = test_below(random, 3) == 0 ? -1 : 1;
        wg_mp_write_int(out, sign * edge - test_below(random, 2));
    } else if (kind == WG_P_BOOL) {
        wg_mp_write_bool(out, bytes.len % 2 == 0);
    } else if (kind <= WG_P_ENUM) {
        wg_mp_write_str(out, bytes);
    } else if (kind <= WG_P_DOC) {
        wg_mp_write_bin(out, bytes);
    } else {
        draw_nest(out, random);
    }
}

static void draw_array(struct wg_writer *out, const struct wg_property *p, uint64_t *random) {
    uint32_t count = test_below(random, 3);
    wg_mp_write_array(out, count);
    for (uint32_t i = 0; i < count; i++) {
        if (p->element != NULL) {
            draw_map(out, p->element, random);
        } else {
            draw_one(out, p->element_kind, random);
        }
    }
}

static void draw_properties(struct wg_writer *out, const struct wg_schema *schema,
                            uint64_t *random) {
    for (uint32_t i = 0; i < schema->count; i++) {
        const struct wg_property *p = &schema->properties[i];
        wg_mp_write_str(out, wg_bytes_of(p->name, p->name_len));
        if (p->kind == WG_P_ARRAY) {
            draw_array(out, p, random);
        } else {
            draw_one(out, p->kind, random);
        }
    }
}

static void draw_map(struct wg_writer *out, const struct wg_schema *schema, uint64_t *random) {
    wg_mp_write_map(out, schema->count);
    draw_properties(out, schema, random);
}

static void assert_written_alike(uint8_t type, const void *usual, const void *general) {
    static uint8_t first[ROOM];
    static uint8_t second[ROOM];
    struct wg_writer roomy = wg_writer_on(first, ROOM);
    assert_int_equal(wg_value_encode(type, usual, &roomy), WG_OK);
    struct wg_writer tight = wg_writer_on(second, wg_writer_bytes(&roomy).len);
    assert_int_equal(wg_value_encode(type, general, &tight), WG_OK);
    assert_true(wg_bytes_equal(wg_writer_bytes(&roomy), wg_writer_bytes(&tight)));
}

/* Whether the short way took it. The copies end with the value, for the sanitizer. */
static bool compare(uint8_t type, struct wg_bytes map, uint32_t head) {
    const struct wg_schema *schema = &wg_value_schemas[type];
    uint32_t wide_len = map.len - head + WIDE_HEAD;
    uint8_t *narrow = malloc(map.len);
    uint8_t *wide = malloc(wide_len);
    memcpy(narrow, map.ptr, map.len);
    memcpy(wide, (uint8_t[]){0xdf, 0, 0, 0, (uint8_t)schema->count}, WIDE_HEAD);
    memcpy(wide + WIDE_HEAD, map.ptr + head, map.len - head);
    union wg_any_typed_value usual;
    union wg_any_typed_value general;
    wg_status status = wg_value_decode(type, wg_bytes_of(narrow, map.len), &usual);
    assert_int_equal(wg_value_decode(type, wg_bytes_of(wide, wide_len), &general), status);
    if (status == WG_OK) {
        assert_written_alike(type, &usual, &general);
    }
    bool taken = schema->read_usual(narrow + head, narrow + map.len, &usual, false) != NULL;
    free(narrow);
    free(wide);
    return taken;
}

static bool compare_drawn(uint8_t type, uint64_t random) {
    static uint8_t bytes[ROOM];
    const struct wg_schema *schema = &wg_value_schemas[type];
    struct wg_writer out = wg_writer_on(bytes, ROOM);
    draw_map(&out, schema, &random);
    struct wg_bytes map = wg_writer_bytes(&out);
    uint32_t head = schema->count < 16 ? 1 : 3;
    uint32_t somewhere = head + test_below(&random, map.len - head);
    bool taken = compare(type, map, head);
    assert_false(compare(type, wg_bytes_of(bytes, somewhere), head));
    bytes[somewhere] ^= (uint8_t)(1U << test_below(&random, 8));
    compare(type, map, head);
    return taken;
}

static void test_whole_cut_and_harmed_values(void **state) {
    (void)state;
    assert_non_null(wg_value_schemas[WG_VT_JOB_BATCH].read_usual);
    for (uint32_t type = 0; type <= UINT8_MAX; type++) {
        if (wg_value_schemas[type].read_usual == NULL) {
            continue;
        }
        uint32_t taken = 0;
        for (uint64_t seed = 1; seed <= 4000; seed++) {
            taken += compare_drawn((uint8_t)type, seed);
        }
        assert_in_range(taken, 3000, 4000);
    }
}

/* An unknown property after the last one makes the reader and the writer take the general way. */
static void compare_later(uint8_t type, uint64_t random) {
    static uint8_t bytes[ROOM], written[ROOM];
    const struct wg_schema *schema = &wg_value_schemas[type], *later = &wg_later_schemas[type];
    uint32_t more = 1 + test_below(&random, later->count);
    struct wg_writer out = wg_writer_on(bytes, ROOM);
    wg_write_bytes(&out, (uint8_t[]){0xde, 0, (uint8_t)(schema->count + more)}, 3);
    draw_properties(&out, schema, &random);
    for (const struct wg_property *p = later->properties; p < later->properties + more; p++) {
        assert_int_equal(wg_schema_find(schema, wg_bytes_str(p->name)), schema->count);
        wg_mp_write_str(&out, wg_bytes_str(p->name));
        draw_one(&out, p->kind, &random);
    }
    union wg_any_typed_value usual, general;
    struct wg_bytes map = wg_writer_bytes(&out);
    assert_int_not_equal(wg_value_decode(type, wg_bytes_of(bytes, map.len - 1), &usual), WG_OK);
    wg_status status = wg_value_decode(type, map, &usual);
    bytes[2]++;
    wg_write_bytes(&out, "\xa1?\x01", 3);
    assert_int_equal(wg_value_decode(type, wg_writer_bytes(&out), &general), status);
    if (status != WG_OK) {
        return;
    }
    struct wg_writer first = wg_writer_on(written, ROOM / 2);
    struct wg_writer second = wg_writer_on(written + ROOM / 2, ROOM / 2);
    assert_int_equal(wg_value_encode(type, &usual, &first), WG_OK);
    assert_int_equal(wg_value_encode(type, &general, &second), WG_OK);
    size_t len = wg_writer_bytes(&first).len - (schema->count + more < 16 ? 1 : 3);
    assert_memory_equal(first.at - len, second.at - 3 - len, len);
}

static void test_values_of_later_versions(void **state) {
    (void)state;
    for (uint32_t type = 0; type <= UINT8_MAX; type++) {
        bool has_both = wg_value_schemas[type].read_usual != NULL && wg_later_schemas[type].count;
        for (uint64_t seed = 1; has_both && seed <= 500; seed++) {
            compare_later((uint8_t)type, seed);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_whole_cut_and_harmed_values),
                                       cmocka_unit_test(test_values_of_later_versions)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
