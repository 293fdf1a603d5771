/* Properties of approved states, stored histories and known failures. */
#define _GNU_SOURCE /* memmem */
#include "sim/storage_checks/approved_file.h"
#include "sim/storage_checks/difference.h"
#include "sim/storage_checks/history_file.h"
#include "sim/storage_checks/mask.h"
#include "sim/kit/target/known_failures.h"
#include "sim/kit/cases/accept_known.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SEEDS = 300, ROWS = 12 };

static uint32_t draw(uint32_t *random, uint32_t count) {
    *random = *random * 1664525 + 1013904223;
    return (*random >> 8) % count;
}

static struct sim_rowset drawn_state(uint32_t *random) {
    static const char *const parts[] = {"a", ": ", " | ",  "=",      "\t",   "{\"k\":",    "}", "7",
                                        " ", "\r", "\xff", "job-17", "null", "<generated>"};
    struct sim_rowset state = {0};
    struct text line = {0};
    for (int i = 0; i < ROWS; i++, line.len = 0) {
        text_add(&line, "t");
        for (uint32_t k = draw(random, 12); k > 0; k--) {
            text_add(&line, parts[draw(random, sizeof parts / sizeof *parts)]);
        }
        sim_approved_add(&state, text_all(&line), NULL);
    }
    text_free(&line);
    sim_rows_sort(&state);
    return state;
}

static void any_state_survives_its_file(void **unused) {
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed;
        struct sim_approved read, written = {.records = seed, .rows = drawn_state(&random)};
        struct text file = {0};
        size_t line;
        sim_approved_write(&written, &file);
        assert_null(memchr(file.ptr, 0xff, file.len));
        assert_null(sim_approved_parse(text_all(&file), &read, &line));
        assert_true(sim_rows_equal(&read.rows, &written.rows));
        assert_int_equal(read.records, seed);
        sim_approved_done(&read);
        sim_approved_done(&written);
        text_free(&file);
    }
}

static void a_changed_cell_is_named_beside_a_missing_row(void **unused) {
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed, changed = draw(&random, ROWS);
        uint32_t removed = (changed + 1 + draw(&random, ROWS - 1)) % ROWS;
        struct sim_rowset before = {0}, now = {0};
        struct text text = {0};
        char line[200];
        for (uint32_t i = 0; i < ROWS; i++) {
            snprintf(line, sizeof line, "t: id=%u | a=x | doc={\"m\":%u,\"n\":2}", i, i % 2);
            sim_rows_parse(&before, line, NULL);
            snprintf(line, sizeof line, "t: id=%u | doc={\"n\": 2, \"m\": %u} | a=%c", i, i % 2,
                     i == changed ? 'y' : 'x');
            if (i != removed) {
                sim_rows_parse(&now, line, NULL);
            }
        }
        sim_rows_sort(&before);
        sim_rows_sort(&now);
        struct sim_difference found = sim_rows_compare(&before, &now, SIM_MATCH_EQUAL);
        sim_difference_describe(&found, (struct sim_wording){"before", NULL}, &text);
        snprintf(line, sizeof line, "t, id=%u: a is y, but x before; 1 row(s) missing: `t: id=%u |",
                 changed, removed);
        bool is_ambiguous = changed % 2 == removed % 2; /* either row may have lost its `a` or ID */
        assert_true(is_ambiguous || strncmp(text_terminate(&text), line, strlen(line)) == 0);
        assert_int_equal(sim_difference_count(&found), 2);
        sim_difference_done(&found);
        sim_rows_free(&before);
        sim_rows_free(&now);
        text_free(&text);
    }
}

/* IDs are dealt out in another order, and one state may differ too. */
static void only_what_varies_is_left_out(void **unused) {
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed, shift = 1 + draw(&random, ROWS - 1), odd = draw(&random, 2 * ROWS);
        struct sim_rowset runs[2] = {{0}};
        for (uint32_t i = 0; i < 2 * ROWS; i++) {
            char line[100];
            snprintf(line, sizeof line, "t: id=%u | key=22517998136853%02u | state=%s",
                     (i + i / ROWS * shift) % ROWS, i % ROWS, i == odd / 2 && odd % 2 ? "a" : "b");
            sim_rows_parse(&runs[i / ROWS], line, NULL);
        }
        sim_rows_sort(&runs[0]);
        sim_rows_sort(&runs[1]);
        struct sim_mask mask = sim_mask_new(NULL);
        struct sim_difference rest = sim_mask_learn(&mask, &runs[0], &runs[1], SIM_VARY_PAUSES);
        json_t *names = sim_mask_names(&mask);
        assert_true(json_object_size(names) == 1 && sim_set_has(names, "t.id"));
        assert_int_equal(sim_difference_count(&rest), odd % 2);
        json_decref(names);
        sim_difference_done(&rest);
        sim_mask_done(&mask);
        sim_rows_free(&runs[0]);
        sim_rows_free(&runs[1]);
    }
}

static bool is_chance_harmless(const char *one, const char *other) {
    struct sim_rowset runs[2] = {{0}};
    sim_rows_parse(&runs[0], one, NULL);
    sim_rows_parse(&runs[1], other, NULL);
    struct sim_mask mask = sim_mask_new(NULL);
    bool agree = sim_difference_discard(sim_mask_learn(&mask, &runs[0], &runs[1], SIM_VARY_CLOCK));
    sim_mask_done(&mask);
    sim_rows_free(&runs[0]);
    sim_rows_free(&runs[1]);
    return agree;
}

static void a_random_number_may_look_like_a_key(void **unused) {
    (void)unused;
    assert_true(is_chance_harmless("t: n=1035839015371343186", "t: n=-2597274139903462355"));
    assert_false(is_chance_harmless("t: n=2251799813685301", "t: n=2251799813685302"));
    assert_false(is_chance_harmless("t: n=2251799813685301", "t: n=-1"));
}

static void random_bytes_are_left_out_even_if_they_decode_once(void **unused) {
    (void)unused;
    const char *const ids[] = {"t: k=a | id=\xff\xfe", "t: k=a | id={\"#14\":5}"};
    struct sim_rowset runs[2] = {{0}};
    for (size_t i = 0; i < 2; i++) {
        sim_rows_parse(&runs[i], ids[i], NULL);
        sim_rows_parse(&runs[i], "t: k=b | count=3", NULL);
        sim_rows_sort(&runs[i]);
    }
    struct sim_mask mask = sim_mask_new(NULL);
    struct sim_difference rest = sim_mask_learn(&mask, &runs[0], &runs[1], SIM_VARY_CLOCK);
    json_t *names = sim_mask_names(&mask);
    assert_true(json_object_size(names) == 1 && sim_set_has(names, "t.id"));
    assert_int_equal(sim_difference_count(&rest), 0);
    json_decref(names);
    sim_difference_done(&rest);
    sim_mask_done(&mask);
    sim_rows_free(&runs[0]);
    sim_rows_free(&runs[1]);
}

/* Its worker's name has any bytes, and its intent may be unknown. */
static void any_record_survives_its_line(void **unused) {
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed;
        uint8_t value[] = "\x81\xa6worker\xa3...";
        struct wg_record record;
        struct text line = {0};
        for (size_t i = sizeof value - 4; i < sizeof value - 1; i++) {
            value[i] = (uint8_t)draw(&random, 256);
        }
        wg_record_init(&record);
        record.position = INT64_MAX - seed;
        record.record_type = WG_EVENT;
        record.value_type = WG_VT_JOB;
        record.intent = (uint8_t)draw(&random, 40);
        record.value = (struct wg_bytes){value, sizeof value - 1};
        assert_null(sim_history_put(&record, (wg_partition_id)seed, &line));
        struct sim_history_file file = {.in = fmemopen(line.ptr, line.len, "r")};
        assert_true(sim_history_next_line(&file) && sim_history_parse_line(&file));
        assert_int_equal(file.current.partition, seed);
        assert_int_equal(file.current.record.position, record.position);
        assert_int_equal(file.current.record.intent, record.intent);
        struct wg_bytes read = file.current.record.value; /* it may have gained defaults */
        assert_non_null(memmem(read.ptr, read.len, value + 1, sizeof value - 2));
        sim_history_close(&file);
        text_free(&line);
    }
}

static void a_printed_entry_accepts_only_its_case_and_failure(void **unused) {
    static char runs[][2][32] = {{"kill", "kill-shrunk"},  {"chaos", "chaos-12-shrunk"},
                                 {"steady", "steady"},     {"short-logs", "log-burst-2"},
                                 {"scenario-a-1", "scenario-a-1-3"}};
    static char words[][12] = {"lost", "lost-again", "stuck"};
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed, named = draw(&random, 5), ran = draw(&random, 5);
        struct wg_result_violation violation = {
            .invariant = words[2], .reason = words[draw(&random, 3)], .message = words[0],
            .blame = words[0]};
        struct wg_run_result run = {.scenario = runs[ran][1], .verdict = WG_FAILED,
                                    .violations = &violation, .violation_count = 1};
        struct kit_known_failures known = {0};
        char given[100], *entry = kit_known_entry_for(runs[named][0], &run);
        const char *accepted = violation.reason;
        snprintf(given, sizeof given, "%*s because it is", (int)draw(&random, 40), entry);
        assert_true(kit_known_add(&known, given));
        violation.reason = words[draw(&random, 3)];
        kit_known_accept(&known, &run);
        assert_int_equal(run.verdict == WG_PASSED, named == ran && violation.reason == accepted);
        kit_known_done(&known);
        free(violation.tolerated);
        free(entry);
    }
}

static void an_entry_for_an_assertion_accepts_it_with_other_numbers_only(void **unused) {
    static const char *const ends[] = {"is stored twice", "was lost because of 'x'",
                                       "differs (Test.java:17)", "differs (Test.java:171)"};
    static char invariant[] = "sink-state", reason[] = "assertion", name[] = "kill";
    (void)unused;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        uint32_t random = seed, named = draw(&random, 4), failed = draw(&random, 4);
        char message[100], given[200];
        struct wg_result_violation violation = {
            .invariant = invariant, .reason = reason, .message = message, .blame = name};
        struct wg_run_result run = {
            .scenario = name, .verdict = WG_FAILED, .violations = &violation, .violation_count = 1};
        struct kit_known_failures known = {0};
        snprintf(message, sizeof message, "it fails: job %u %s", seed, ends[named]);
        char *entry = kit_known_entry_for(name, &run);
        snprintf(given, sizeof given, "%s because it is", entry);
        assert_true(kit_known_add(&known, given));
        assert_string_equal(known.items->reason, "it is");
        snprintf(message, sizeof message, "it fails: job %u %s", draw(&random, 999), ends[failed]);
        kit_known_accept(&known, &run);
        assert_int_equal(run.verdict == WG_PASSED, named == failed);
        kit_known_done(&known);
        free(violation.tolerated);
        free(entry);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_state_survives_its_file),
        cmocka_unit_test(a_changed_cell_is_named_beside_a_missing_row),
        cmocka_unit_test(only_what_varies_is_left_out),
        cmocka_unit_test(a_random_number_may_look_like_a_key),
        cmocka_unit_test(random_bytes_are_left_out_even_if_they_decode_once),
        cmocka_unit_test(any_record_survives_its_line),
        cmocka_unit_test(an_entry_for_an_assertion_accepts_it_with_other_numbers_only),
        cmocka_unit_test(a_printed_entry_accepts_only_its_case_and_failure)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
