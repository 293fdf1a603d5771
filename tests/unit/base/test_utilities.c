/* The shared helpers for encodings, references, files and programs. */
#include "sim/base/references.h"
#include "sim/base/text.h"
#include "sim/base/utf16.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"

#include <errno.h>
#include <setjmp.h>
#include <stdlib.h>

#include <cmocka.h>

static uint32_t random_below(uint64_t *seed, uint32_t bound) {
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(*seed >> 33) % bound;
}

static void put_unit(struct text *text, uint32_t unit, bool is_big_endian) {
    uint8_t bytes[2];
    bytes[is_big_endian] = (uint8_t)unit;
    bytes[!is_big_endian] = (uint8_t)(unit >> 8);
    text_put(text, (text_view){(const char *)bytes, 2});
}

/* Reads `input`, whose first `head` bytes count as already read. Returns whether it is damaged. */
static bool expect_utf8(const struct text *input, size_t head, const struct text *expected) {
    bool damaged = false;
    size_t len;
    FILE *bytes = fmemopen(input->ptr + head, input->len - head, "r");
    FILE *in = sim_utf8_stream(bytes, input->ptr, head, &damaged);
    char *text = sim_read_stream(in, 1 << 20, &len);
    assert_int_equal(len, expected->len);
    assert_memory_equal(text, expected->ptr, len);
    free(text);
    fclose(in);
    fclose(bytes);
    return damaged;
}

/* The texts span several buffers, so that surrogate pairs are split at their ends. */
static void random_utf16_reads_as_utf8(void **state) {
    static const struct {
        const char *utf8;
        uint16_t units[2];
    } pieces[] = {{"a", {'a'}},
                  {"\u00fc", {0xFC}},
                  {"\u20ac", {0x20AC}},
                  {"\U0001F41D", {0xD83D, 0xDC1D}},
                  {"\uFFFDx", {0xD83D, 'x'}},
                  {"\uFFFD", {0xDC1D}}};
    (void)state;
    for (uint64_t round = 0, seed = 1; round < 64; round++) {
        bool is_big_endian = round & 1, has_errors = round & 2;
        struct text utf16 = {0}, utf8 = {0};
        put_unit(&utf16, 0xFEFF, is_big_endian);
        for (uint32_t i = 0, count = 100 + random_below(&seed, 30000); i < count; i++) {
            uint32_t piece = i == 0 ? 0 : random_below(&seed, has_errors ? 6 : 4);
            text_add(&utf8, pieces[piece].utf8);
            for (size_t k = 0; k < 2 && pieces[piece].units[k] != 0; k++) {
                put_unit(&utf16, pieces[piece].units[k], is_big_endian);
            }
        }
        assert_int_equal(expect_utf8(&utf16, random_below(&seed, 9), &utf8), has_errors);
        assert_false(expect_utf8(&utf8, random_below(&seed, 9), &utf8));
        size_t len = 0;
        char *copy = sim_utf8_copy(text_all(&utf16), &len);
        assert_int_equal(copy == NULL, has_errors);
        assert_true(has_errors || text_equal((text_view){copy, len}, text_all(&utf8)));
        free(copy);
        text_add(&utf16, "\n");
        assert_true(expect_utf8(&utf16, 0, &utf8));
        text_free(&utf16);
        text_free(&utf8);
    }
}

static void only_the_whole_reference_is_replaced(void **state) {
    (void)state;
    char *text = wg_references_replace("${a.b}${a.bc}${a.}${x:${a.b}} $a.b ${a.b", "${a.b}",
                                       "<${a.b}>");
    assert_string_equal(text, "<${a.b}>${a.bc}${a.}${x:<${a.b}>} $a.b ${a.b");
    free(text);
}

static void expect_names(const char *folder, enum sim_name_order order, const char *expected) {
    struct sim_listing listing = sim_list_folder(folder, order);
    struct text all = {0};
    assert_non_null(listing.names);
    for (size_t i = 0; i < listing.count; i++) {
        text_format(&all, "%s ", listing.names[i]);
    }
    assert_string_equal(text_terminate(&all), expected);
    text_free(&all);
    free(listing.names);
}

static void folders_are_listed_in_order(void **state) {
    static const char *const names[] = {"log-9", ".hidden", "log-10", "Z"};
    char *folder = cli_scratch_folder();
    (void)state;
    expect_names(folder, SIM_BY_BYTES, "");
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        char *path = cli_text("%s/%s", folder, names[i]);
        assert_true(cli_replace_file(path, "", 0));
        free(path);
    }
    expect_names(folder, SIM_BY_BYTES, ".hidden Z log-10 log-9 ");
    expect_names(folder, SIM_BY_VERSION, ".hidden Z log-9 log-10 ");
    size_t len;
    assert_null(sim_read_file(folder, 10, &len));
    assert_int_equal(errno, EISDIR);
    cli_remove_folder(folder);
    assert_null(sim_list_folder(folder, SIM_BY_BYTES).names);
    assert_int_equal(errno, ENOENT);
    free(folder);
}

static void reading_stops_at_the_limit(void **state) {
    static const size_t limits[] = {0, 1, 65535, 65536, 65537, 1000000};
    (void)state;
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++) {
        size_t len;
        char *bytes = sim_read_file("/dev/zero", limits[i], &len);
        assert_non_null(bytes);
        assert_int_equal(len, limits[i]);
        free(bytes);
    }
}

static void output_is_returned_only_after_success(void **state) {
    (void)state;
    char *output = sim_child_output("sh", (const char *[]){"sh", "-c", "echo a; echo b >&2", NULL});
    assert_string_equal(output, "a\n");
    free(output);
    assert_null(sim_child_output("sh", (const char *[]){"sh", "-c", "echo a; exit 1", NULL}));
    assert_null(sim_child_output("/no/such/program", (const char *[]){"program", NULL}));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_utf16_reads_as_utf8),
        cmocka_unit_test(only_the_whole_reference_is_replaced),
        cmocka_unit_test(folders_are_listed_in_order),
        cmocka_unit_test(reading_stops_at_the_limit),
        cmocka_unit_test(output_is_returned_only_after_success),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
