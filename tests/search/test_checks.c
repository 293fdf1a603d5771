/* The search checkers' own JSON reader and calendar, and index patterns, against jansson and the C
 * library. */
#include "exporters/common/dates.h"
#include "sim/sinks/search/engine.h"
#include "sim/sinks/search_checks/calendar.h"
#include "sim/sinks/search_checks/json_walk.h"
#include "sim/sinks/search_checks/record_text.h"
#include "waggle/base/hash.h"

#include <fnmatch.h>
#include <jansson.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

static uint64_t draw(uint64_t bound) {
    static uint64_t drawn;
    return wg_hash_mix(wg_hash_mix(drawn++, 1), 2) % bound;
}

/* Its marks fall on every place of the reader's blocks. */
static json_t *draw_long_string(void) {
    char chars[100];
    size_t len = draw(sizeof chars);
    for (size_t i = 0; i < len; i++) {
        chars[i] = draw(12) > 0 ? 'x' : "\"\\\\{}[]"[draw(7)];
    }
    return json_stringn(chars, len);
}

static json_t *draw_value(uint32_t depth) {
    static const char *const strings[] = {"", "\\", "a\"}],:", "\\\"{[", "\xc5\x81\n"};
    uint64_t kind = draw(depth > 0 ? 6 : 4);
    if (kind < 4 && draw(3) == 0) {
        return draw_long_string();
    }
    if (kind < 4) {
        return kind == 0   ? json_string(strings[draw(5)])
               : kind == 1 ? json_integer((json_int_t)draw(UINT64_MAX))
               : kind == 2 ? json_real(-1.5e30)
                           : json_null();
    }
    json_t *container = kind == 4 ? json_array() : json_object();
    for (char name[] = "a"; name[0] < 'e' && draw(5) > 0; name[0]++) {
        json_t *value = draw_value(depth - 1);
        if (kind == 4) {
            json_array_append_new(container, value);
        } else {
            json_object_set_new(container, name, value);
        }
    }
    return container;
}

static void expect_same(text_view text, json_t *wanted) {
    json_t *found = json_loadb(text.ptr, text.len, JSON_DECODE_ANY, NULL), *member;
    assert_true(json_equal(found, wanted));
    json_decref(found);
    assert_int_equal(walk_int_or(text, 7),
                     json_is_integer(wanted) ? json_integer_value(wanted) : 7);
    const char *name;
    json_object_foreach(wanted, name, member) { expect_same(walk_get(text, name), member); }
    assert_int_equal(walk_get(text, "absent").len, 0);
    size_t count = 0;
    for (struct walk item = walk_items(text); json_is_array(wanted) && walk_next(&item);) {
        expect_same(item.value, json_array_get(wanted, count++));
    }
    assert_int_equal(count, json_array_size(wanted));
}

static void values_are_found_in_any_layout(void **unused) {
    (void)unused;
    for (int i = 0; i < 2000; i++) {
        json_t *value = draw_value(3);
        char *text = json_dumps(value, JSON_ENCODE_ANY | (i % 2 ? JSON_COMPACT : JSON_INDENT(1)));
        expect_same(text_of(text), value);
        text_view cut = {text, draw(strlen(text))};
        for (struct walk member = walk_members(cut); walk_next(&member);) {
            assert_true(member.value.ptr + member.value.len <= cut.ptr + cut.len);
        }
        free(text);
        json_decref(value);
    }
}

static void paths_and_numbers(void **unused) {
    (void)unused;
    text_view json = text_of("{\"a\":{\"x\":1,\"b\":{\"c\":2}},\"a.b\":{\"d\":\"-3\"}}");
    assert_int_equal(walk_int_or(walk_path(json, text_of("a.b.c")), 0), 2);
    assert_int_equal(walk_int_or(walk_path(json, text_of("a.b.d")), 0), -3);
    assert_int_equal(walk_path(json, text_of("a.x.y")).len, 0);
    assert_true(walk_int_or(text_of("-9223372036854775808"), 0) == INT64_MIN);
    assert_int_equal(walk_int_or(text_of("9223372036854775808"), 0), 0);
}

static void times_are_written_and_read(void **unused) {
    (void)unused;
    struct text out = {.ptr = NULL};
    for (int i = 0; i < 5000; i++) {
        time_t seconds = (time_t)draw(UINT64_C(14000000000)); /* beyond the year 2400 */
        int64_t ms = seconds * 1000 + 45, found = 0;
        struct tm parts;
        char wanted[64];
        gmtime_r(&seconds, &parts);
        strftime(wanted, sizeof wanted, "%Y-%m-%dT%H:%M:%S.045 %G w%V", &parts);
        out.len = 0;
        calendar_put(&out, text_of("yyyy-MM-dd'T'HH:mm:ss.SSS YYYY 'w'ww"), ms);
        assert_string_equal(text_terminate(&out), wanted);
        strftime(wanted, sizeof wanted, "%Y-%m-%dT%H:%M:%S.045678-01:30", &parts);
        assert_true(calendar_time(text_of(wanted), &found));
        assert_int_equal(found, ms + INT64_C(90) * 60000);
    }
    text_free(&out);
}

static void other_forms_and_invalid_texts(void **unused) {
    (void)unused;
    int64_t ms = 0;
    assert_true(calendar_time(text_of("1969-12-31"), &ms) && ms == -CALENDAR_DAY_MS);
    assert_true(calendar_time(text_of("1970-01-01T02:00+0200"), &ms) && ms == 0);
    assert_true(calendar_time(text_of("1970-01-01T00:00:01Z"), &ms) && ms == 1000);
    const char *const times[] = {"", "2100-02-29", "2024-13-01", "2024-01-01T24", "2024-01-01Z"};
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        assert_false(calendar_time(text_of(times[i]), &ms));
    }
    assert_true(calendar_age(text_of("30d"), &ms) && ms == 30 * CALENDAR_DAY_MS);
    assert_true(calendar_age(text_of("2h"), &ms) && ms == 7200000);
    assert_true(calendar_age(text_of("5m"), &ms) && ms == 300000);
    assert_true(calendar_age(text_of("5s"), &ms) && ms == 5000);
    assert_true(calendar_age(text_of("5ms"), &ms) && ms == 5);
    const char *const ages[] = {"", "d", "5", "5w", "5days", "12345678901d"};
    for (size_t i = 0; i < sizeof ages / sizeof ages[0]; i++) {
        assert_false(calendar_age(text_of(ages[i]), &ms));
    }
}

static void exporter_and_checker_know_weeks_and_months(void **state) {
    static const char *const rows[][3] = {
        {"1w", "2024-03-03T23:59", "2024-02-26"}, {"1w", "2024-03-04", "2024-03-04"},
        {"2w", "1970-01-25", "1970-01-12"},       {"1M", "2024-02-29T23:59", "2024-02-01"},
        {"1M", "2024-03-01", "2024-03-01"},       {"3M", "2023-12-31", "2023-10-01"},
        {"7d", "2024-03-04", "2024-02-29"}};
    struct date_period period;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct text name = {0};
        int64_t ms = 0, start = 0;
        assert_true(calendar_time(text_of(rows[i][1]), &ms));
        assert_true(calendar_time(text_of(rows[i][2]), &start));
        assert_true(date_parse_period(text_of(rows[i][0]), &period));
        assert_int_equal(date_period_start(period, ms), start);
        calendar_put_period(&name, text_of(rows[i][0]), ms);
        assert_string_equal(text_terminate(&name), rows[i][2]);
        text_free(&name);
    }
    const char *const invalid[] = {"", "w", "12", "1W", "-1M", "1.5w", "1wM", "99999M"};
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++) {
        assert_false(date_parse_period(text_of(invalid[i]), &period));
    }
}

/* Spells `number` with the characters of `alphabet`; each word has one number. */
static text_view word_of(size_t number, const char *alphabet, char *word) {
    size_t len = 0;
    for (; number > 0; number = (number - 1) / strlen(alphabet)) {
        word[len++] = alphabet[(number - 1) % strlen(alphabet)];
    }
    word[len] = '\0';
    return text_of(word);
}

static void patterns_match_as_in_a_shell(void **state) {
    (void)state;
    char pattern[16], name[16];
    for (size_t p = 1; p < 1100; p++) {
        for (size_t n = 0; n < 64; n++) {
            bool fits = search_name_fits(word_of(p, "ab*", pattern), word_of(n, "ab", name));
            assert_int_equal(fits, fnmatch(pattern, name, 0) == 0);
        }
    }
}

static void a_finder_finds_the_first_of_many_members(void **unused) {
    (void)unused;
    struct text object = {};
    struct walk_finder finder;
    text_add(&object, "{");
    for (int i = 0; i < 2 * WALK_REMEMBERED; i++) {
        text_format(&object, "\"n%d\":%d,", (int)draw(60), i);
    }
    text_add(&object, "\"\":0}");
    walk_finder_init(&finder, text_all(&object));
    for (int i = 0; i < 500; i++) {
        char name[16];
        snprintf(name, sizeof name, "n%d", (int)draw(70));
        assert_ptr_equal(walk_finder_get(&finder, name).ptr, walk_get(text_all(&object), name).ptr);
    }
    text_free(&object);
}

static void expect_own_json(const struct wg_record *record, wg_partition_id partition) {
    struct record_text shared, own;
    record_text_init(&shared);
    record_text_init(&own);
    own.json.env = &own.env;
    assert_int_equal(wg_record_json(record, partition, &own.json), WG_OK);
    for (int i = 0; i < 2; i++) {
        assert_true(text_equal(record_text_of(&shared, partition, record),
                               (text_view){own.json.ptr, own.json.len}));
    }
    record_text_done(&shared);
    record_text_done(&own);
}

/* The parts change in place, as those of a reused buffer do. */
static void shared_json_is_never_that_of_another_record(void **unused) {
    (void)unused;
    static uint8_t large[9000] = {0x81, 0xa1, 'a', 0xda, 8994 >> 8, 8994 & 0xff};
    uint8_t parts[4][4];
    struct wg_record record;
    wg_record_init(&record);
    record.position = 1;
    memcpy(record.broker_version, (int32_t[]){8, 10, 0}, sizeof record.broker_version);
    struct wg_bytes *places[] = {&record.value, &record.agent, &record.rejection_reason,
                                 &record.request_tool_name};
    for (size_t i = 0; i < 4; i++) {
        *places[i] = wg_bytes_of(memcpy(parts[i], "\x81\xa1z\x30", 4), 4);
    }
    void *changing[] = {&record.position,       &record.key,         &record.source_position,
                        &record.timestamp_ms,   &record.intent,      &record.record_type,
                        &record.record_version, &record.operation_reference,
                        &record.broker_version[2], &parts[0][3],     &parts[1][3],
                        &parts[2][3],           &parts[3][3]};
    expect_own_json(&record, 1);
    for (size_t i = 0; i < sizeof changing / sizeof changing[0]; i++) {
        ++*(uint8_t *)changing[i];
        expect_own_json(&record, 1);
    }
    for (wg_partition_id partition = 1; partition < 200; partition += 32) {
        expect_own_json(&record, partition);
    }
    record.value = wg_bytes_of(large, sizeof large);
    expect_own_json(&record, 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_are_found_in_any_layout),
        cmocka_unit_test(a_finder_finds_the_first_of_many_members),
        cmocka_unit_test(shared_json_is_never_that_of_another_record),
        cmocka_unit_test(patterns_match_as_in_a_shell),
        cmocka_unit_test(paths_and_numbers),
        cmocka_unit_test(times_are_written_and_read),
        cmocka_unit_test(exporter_and_checker_know_weeks_and_months),
        cmocka_unit_test(other_forms_and_invalid_texts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
