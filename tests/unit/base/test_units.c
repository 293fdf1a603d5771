/* One syntax for durations and sizes, in the parser itself, in flags and in exporter arguments. */
#include "exporters/common/args.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define SECOND INT64_C(1000000000)

enum { ROUNDS = 20000, TEXT_BYTES = 200 };

static uint64_t random_below(uint64_t *seed, uint64_t bound) {
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return (*seed >> 20) % bound;
}

static int64_t as_flag(const char *text) {
    int64_t ns = -1;
    return cli_parse_duration(text, &ns) ? ns : -1;
}

static int64_t as_argument(const struct sim_quantity *kind, const char *text) {
    struct exporter_args args = {.root = json_pack("{ss}", "key", text)};
    int64_t value = -1;
    (kind == &sim_durations ? exporter_args_duration : exporter_args_size)(&args, args.root, "key",
                                                                           "key", &value);
    exporter_args_free(&args);
    return args.failed ? -1 : value;
}

/* Appends a number with a unit, and returns its value, which is computed without the parser. */
static int64_t append_part(uint64_t *seed, const char *unit, uint64_t factor, char *text) {
    uint64_t whole = 1 + random_below(seed, 9999), eighths = random_below(seed, 8);
    size_t used = strlen(text);
    if (factor % 8 != 0 || eighths == 0) {
        int zeros = (int)random_below(seed, 6);
        snprintf(text + used, TEXT_BYTES - used, "%0*" PRIu64 "%s", zeros, whole, unit);
        return (int64_t)(whole * factor);
    }
    snprintf(text + used, TEXT_BYTES - used, "%" PRIu64 ".%03" PRIu64 "%s", whole, eighths * 125,
             unit);
    return (int64_t)(whole * factor + factor / 8 * eighths);
}

static void random_durations_have_one_value_everywhere(void **state) {
    static const char *const units[] = {"ns", "us", "ms", "s", "m", "h", "d"};
    static const uint64_t factors[] = {1,           1000,          1000000,       SECOND,
                                       60 * SECOND, 3600 * SECOND, 86400 * SECOND};
    (void)state;
    for (uint64_t round = 0, seed = 1; round < ROUNDS; round++) {
        char text[TEXT_BYTES] = "";
        int64_t expected = 0;
        for (uint64_t parts = 1 + random_below(&seed, 4); parts > 0; parts--) {
            uint64_t i = random_below(&seed, COUNT(units));
            expected += append_part(&seed, units[i], factors[i], text);
        }
        assert_int_equal(sim_quantity_value(&sim_durations, text), expected);
        assert_int_equal(as_flag(text), expected);
        assert_int_equal(as_argument(&sim_durations, text), expected);
    }
}

static void random_sizes_have_one_value_everywhere(void **state) {
    static const char *const units[] = {"B", "KiB", "MiB", "GiB"};
    (void)state;
    for (uint64_t round = 0, seed = 2; round < ROUNDS; round++) {
        char text[TEXT_BYTES] = "";
        uint64_t i = random_below(&seed, COUNT(units));
        int64_t expected = append_part(&seed, units[i], UINT64_C(1) << (10 * i), text);
        assert_int_equal(sim_quantity_value(&sim_sizes, text), expected);
        assert_int_equal(as_argument(&sim_sizes, text), expected);
    }
}

static void random_text_is_rejected_or_survives_formatting(void **state) {
    static const char *const pieces[] = {"0", "1",   "25", "999999999", ".", "s", "ms", "d",
                                         "B", "GiB", "/m", "%",         "-", " ", "e",
                                         "P", "PT",  "M",  "Gi",        "/d"};
    const struct sim_quantity *kinds[] = {&sim_durations, &sim_sizes, &sim_rates, &sim_percentages};
    uint32_t accepted = 0;
    (void)state;
    for (uint64_t round = 0, seed = 3; round < 20 * ROUNDS; round++) {
        char text[TEXT_BYTES] = "", again[SIM_QUANTITY_BYTES];
        for (uint64_t count = random_below(&seed, 7); count > 0; count--) {
            size_t used = strlen(text);
            snprintf(text + used, sizeof text - used, "%s",
                     pieces[random_below(&seed, COUNT(pieces))]);
        }
        const struct sim_quantity *kind = kinds[round % 4];
        struct sim_parsed_quantity parsed = sim_quantity_parse(kind, text);
        if (parsed.status != SIM_QUANTITY_OK) {
            assert_in_range(parsed.error_at - text, 0, strlen(text));
            continue;
        }
        accepted++;
        sim_quantity_format(kind, parsed.value, again);
        assert_int_equal(sim_quantity_value(kind, again), parsed.value);
    }
    assert_true(accepted > 1000);
}

static void spellings_of_earlier_releases_are_accepted(void **state) {
    (void)state;
    assert_int_equal(as_flag("999999h"), 999999 * (3600 * SECOND));
    assert_int_equal(as_flag("0s30s1m0ms"), 90 * SECOND);
    assert_int_equal(as_argument(&sim_durations, "1000000000s"), SECOND * SECOND);
    assert_int_equal(as_argument(&sim_durations, "0000000000000000000000007ns"), 7);
    assert_int_equal(as_argument(&sim_durations, "0s"), 0);
    assert_int_equal(as_argument(&sim_sizes, "4096"), 4096);
    assert_int_equal(as_argument(&sim_sizes, "2147483647GiB"), (int64_t)INT32_MAX << 30);
    assert_int_equal(sim_quantity_value(&sim_durations, "30.123456789s"), 30123456789);
}

static void units_of_kubernetes_and_spring_are_accepted(void **state) {
    (void)state;
    assert_int_equal(sim_quantity_value(&sim_sizes, "32Gi"), INT64_C(32) << 30);
    assert_int_equal(sim_quantity_value(&sim_sizes, "0.5Ti"), INT64_C(512) << 30);
    assert_int_equal(sim_quantity_value(&sim_sizes, "32G"), INT64_C(32000000000));
    assert_int_equal(as_argument(&sim_sizes, "128MB"), 128 << 20);
    assert_int_equal(as_argument(&sim_durations, "PT0.5S"), SECOND / 2);
    assert_int_equal(as_argument(&sim_durations, "5"), 5 * SECOND);
    assert_int_equal(as_flag("pt5m"), 300 * SECOND);
    assert_int_equal(as_flag("P2D"), SECOND * 2 * 86400);
    assert_int_equal(sim_quantity_value(&sim_rates, "24000/d"), 1000);
    assert_int_equal(sim_quantity_value(&sim_rates, "100000/d"), 4167);
}

static void random_iso_durations_equal_the_short_form(void **state) {
    (void)state;
    for (uint64_t round = 0, seed = 4; round < ROUNDS; round++) {
        char iso[TEXT_BYTES], plain[TEXT_BYTES];
        unsigned n[5];
        for (size_t i = 0; i < COUNT(n); i++) {
            n[i] = (unsigned)random_below(&seed, 1000);
        }
        snprintf(iso, sizeof iso, "P%uDT%uH%uM%u.%03uS", n[0], n[1], n[2], n[3], n[4]);
        snprintf(plain, sizeof plain, "%ud%uh%um%us%ums", n[0], n[1], n[2], n[3], n[4]);
        assert_true(sim_quantity_value(&sim_durations, iso) >= 0);
        assert_int_equal(sim_quantity_value(&sim_durations, iso),
                         sim_quantity_value(&sim_durations, plain));
    }
}

static void invalid_text_is_rejected_everywhere(void **state) {
    static const char *const durations[] = {"",
                                            "P",
                                            "PT",
                                            "P1DT",
                                            "PT5",
                                            "P1M",
                                            "PT1D",
                                            "PT1S1M",
                                            "PT1HT1M",
                                            "P106752D",
                                            "s",
                                            "1m30",
                                            "1  s",
                                            "-1s",
                                            "+1s",
                                            ".5s",
                                            "1.s",
                                            "1S",
                                            "1.5ns",
                                            "1e3s",
                                            "106752d",
                                            "100000d100000d",
                                            "1s ",
                                            "1s.5s",
                                            "18446744073709551617ns"};
    static const char *const sizes[] = {"", "1KiB1B", "1kb", "0.5B", "1.5", "8589934592GiB"};
    (void)state;
    for (size_t i = 0; i < COUNT(durations); i++) {
        assert_int_equal(sim_quantity_value(&sim_durations, durations[i]), -1);
        assert_int_equal(as_flag(durations[i]), -1);
        assert_int_equal(as_argument(&sim_durations, durations[i]), -1);
    }
    for (size_t i = 0; i < COUNT(sizes); i++) {
        assert_int_equal(sim_quantity_value(&sim_sizes, sizes[i]), -1);
        assert_int_equal(as_argument(&sim_sizes, sizes[i]), -1);
    }
    assert_int_equal(as_flag("0s"), -1);
    assert_int_equal(sim_quantity_value(&sim_durations, "5"), -1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_durations_have_one_value_everywhere),
        cmocka_unit_test(random_sizes_have_one_value_everywhere),
        cmocka_unit_test(random_text_is_rejected_or_survives_formatting),
        cmocka_unit_test(spellings_of_earlier_releases_are_accepted),
        cmocka_unit_test(units_of_kubernetes_and_spring_are_accepted),
        cmocka_unit_test(random_iso_durations_equal_the_short_form),
        cmocka_unit_test(invalid_text_is_rejected_everywhere),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
