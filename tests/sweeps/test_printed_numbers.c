/* Whatever a formatter prints, the parser reads back as the same value within its rounding. */
#include "reports/figures/figure_table.h"
#include "reports/overview/overview_parts.h"
#include "reports/text.h"
#include "sim/base/units.h"
#include "sim/sweep/capacity/answer.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

enum { ROUNDS = 20000 };

static uint64_t next_random(uint64_t *seed) {
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return *seed >> 32;
}

/* Each order of magnitude is equally likely. */
static uint64_t random_value(uint64_t *seed, unsigned bits) {
    uint64_t high = next_random(seed), all = high << 32 | next_random(seed);
    return all >> (63 - next_random(seed) % bits);
}

static struct wg_phrase span(uint64_t ns) { return wg_span((int64_t)ns); }

static struct wg_phrase clock_ms(uint64_t ns) { return wg_clock_ms((int64_t)ns); }

static struct wg_phrase clock_seconds(uint64_t ns) { return wg_clock((int64_t)ns); }

static struct wg_phrase time_of_run(uint64_t ns) {
    struct wg_phrase phrase;
    wg_format_time((int64_t)ns, phrase.text, sizeof phrase.text);
    return phrase;
}

static struct wg_phrase estimated_time(uint64_t ns) { return capacity_time((double)ns / 1e9); }

static struct wg_phrase estimated_rate(uint64_t per_hour) {
    return wg_phrase("%s records/s", capacity_count((double)per_hour / 3600).text);
}

static struct wg_phrase ratio(uint64_t per_million) {
    struct wg_phrase phrase;
    wg_format_ratio(per_million, phrase.text, sizeof phrase.text);
    return phrase;
}

static struct wg_phrase share(uint64_t per_million) {
    return wg_amount_phrase(WG_UNIT_PER_MILLION, (struct wg_figure){per_million, true});
}

static struct wg_phrase short_size(uint64_t bytes) {
    return wg_short_amount(WG_UNIT_BYTES, (struct wg_figure){bytes, true});
}

static void printed_quantities_are_read_back(void **state) {
    /* A result may differ by `absolute`, or by the share `relative` of the value. */
    static const struct {
        struct wg_phrase (*print)(uint64_t value);
        const struct sim_quantity *kind;
        unsigned bits;
        double absolute, relative;
    } formatters[] = {
        {span, &sim_durations, 58, 50, 0.05},
        {clock_ms, &sim_durations, 56, 1e6, 0},
        {clock_seconds, &sim_durations, 56, 1e9, 0},
        {time_of_run, &sim_durations, 58, 1e6, 1.0 / 60},
        {estimated_time, &sim_durations, 60, 0.5e9, 0.055},
        {wg_size, &sim_sizes, 56, 0, 0.1},
        {short_size, &sim_sizes, 56, 0, 0.1},
        {estimated_rate, &sim_record_rates, 36, 1, 0.06},
        {ratio, &sim_percentages, 24, 0, 0},
        {share, &sim_percentages, 20, 0, 0.005},
    };
    (void)state;
    for (uint64_t round = 0, seed = 1; round < ROUNDS * COUNT(formatters); round++) {
        size_t i = round % COUNT(formatters);
        uint64_t value = random_value(&seed, formatters[i].bits);
        struct wg_phrase printed = formatters[i].print(value);
        int64_t read = sim_quantity_value(formatters[i].kind, printed.text);
        double error = (double)llabs(read - (int64_t)value);
        if (read < 0 ||
            (error > formatters[i].absolute && error > formatters[i].relative * (double)value)) {
            fail_msg("%llu was printed as %s, and read as %lld", (unsigned long long)value,
                     printed.text, (long long)read);
        }
    }
}

static void printed_counts_are_read_back_exactly(void **state) {
    (void)state;
    for (uint64_t round = 0, seed = 2; round < ROUNDS; round++) {
        uint64_t value = random_value(&seed, 64), read = 0;
        assert_true(cli_parse_count(wg_count(value).text, value, &read));
        assert_int_equal(read, value);
        assert_true(value == 0 || !cli_parse_count(wg_count(value).text, value - 1, &read));
    }
}

static void ambiguous_numbers_are_rejected_with_a_hint(void **state) {
    static const char *const numbers[] = {"1,5",      "1,50",    "0,500",   "1,0000",
                                          "1000,000", "1.000,5", "1,000,00"};
    uint64_t count;
    (void)state;
    for (size_t i = 0; i < COUNT(numbers); i++) {
        struct wg_phrase duration = wg_phrase("%s s", numbers[i]);
        assert_false(cli_parse_count(numbers[i], UINT64_MAX, &count));
        assert_int_equal(sim_quantity_value(&sim_durations, duration.text), -1);
        assert_int_equal(sim_quantity_value(&sim_sizes, wg_phrase("%sKiB", numbers[i]).text), -1);
        assert_non_null(strstr(sim_number_hint(duration.text), "thousands"));
    }
    assert_int_equal(sim_quantity_value(&sim_durations, "1:5"), -1);
    assert_null(sim_number_hint("1,500"));
}

static void settings_of_real_brokers_stay_strict(void **state) {
    static const char *const durations[] = {"10 s", "5min", "1,000ms", "1:00:00", "2days"};
    (void)state;
    for (size_t i = 0; i < COUNT(durations); i++) {
        assert_true(sim_quantity_value(&sim_durations, durations[i]) > 0);
        assert_int_equal(sim_compact_quantity_value(&sim_durations, durations[i]), -1);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(printed_quantities_are_read_back),
        cmocka_unit_test(printed_counts_are_read_back_exactly),
        cmocka_unit_test(ambiguous_numbers_are_rejected_with_a_hint),
        cmocka_unit_test(settings_of_real_brokers_stay_strict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
