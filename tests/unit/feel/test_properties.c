/* What holds for all numbers, times and amounts of room, tried on seeded ones. */
#include "feel/calendar.h"
#include "waggle/base/hash.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { ROUNDS = 2000 };

static uint64_t draw(void) {
    static uint64_t count;
    count++;
    return wg_hash_bytes(&count, sizeof count, 18);
}

static void decimals_become_the_doubles_that_strtod_makes(void **state) {
    (void)state;
    for (int i = 0; i < ROUNDS; i++) {
        char text[64];
        unsigned long long digits = draw() >> i % 64;
        snprintf(text, sizeof text, "%llue%d", digits,
                 i % 2 == 0 ? i % 7 - 3 : (int)(draw() % 670) - 350);
        double ours, again, theirs = strtod(text, NULL);
        bool finite = wg_decimal_to_double(wg_decimal_parse(wg_bytes_str(text)), &ours);
        assert_int_equal(finite, !__builtin_isinf(theirs));
        if (finite) {
            assert_memory_equal(&ours, &theirs, sizeof ours);
            assert_true(wg_decimal_to_double(wg_decimal_of_double(ours), &again));
            assert_memory_equal(&again, &ours, sizeof ours);
        }
    }
}

static void times_are_read_as_they_were_written(void **state) {
    (void)state;
    static const char *const places[] = {"Z", "-09:30", "+14:00", "Asia/Tokyo"};
    for (int i = 0; i < ROUNDS; i++) {
        uint8_t room[1024];
        struct wg_feel feel;
        wg_feel_open(&feel, NULL, room, sizeof room);
        enum feel_kind kind = (enum feel_kind)(FEEL_DATE + i % 4);
        struct feel_value value =
            feel_temporal(kind, (int64_t)(draw() % (1000000 * FEEL_DAY)) - 500000 * FEEL_DAY);
        if (kind == FEEL_TIME || kind == FEEL_DATE_TIME) {
            value = feel_placed(value, feel_parse_place(&feel, wg_bytes_str(places[draw() % 4])));
        }
        assert_int_equal(value.kind, kind);
        assert_true(
            feel_equal(&feel, value, feel_parse_temporal(&feel, kind, feel_string(&feel, value))));
        assert_true(feel_equal(&feel, value,
                               feel_parse_temporal(&feel, kind, feel_stored_text(&feel, value))));
    }
}

static void lack_of_room_never_gives_a_wrong_result(void **state) {
    (void)state;
    struct wg_bytes text =
        wg_bytes_str("{f: function(a, b) a > b, l: sort(split(\"a,c,b\", \"[,;]\"), f), r: string "
                     "join(l) = \"cba\" and (x = null or x[n in (1..3)][1].k = 2)}.r");
    struct wg_feel_scope scope = {0};
    int solved = 0, refused = 0;
    for (size_t size = 8; size < 40000; size += 40) {
        void *room = malloc(size);
        struct wg_feel feel;
        struct wg_feel_result result;
        wg_feel_open(&feel, NULL, room, size);
        bool done = wg_feel_evaluate(&feel, text, WG_FEEL_BOOLEAN, &scope, &result);
        assert_true(done ? result.truth : strstr(feel.message, "memory") != NULL);
        refused += !done;

        struct wg_feel_goal goal = {text, WG_FEEL_BOOLEAN, false, false};
        struct wg_feel_problem problem = {.goals = &goal, .goal_count = 1};
        wg_feel_open(&feel, NULL, room, size);
        solved += wg_feel_solve(&feel, &problem, &scope, &result.value) && goal.met;
        free(room);
    }
    assert_true(solved > 0 && refused > 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(decimals_become_the_doubles_that_strtod_makes),
        cmocka_unit_test(times_are_read_as_they_were_written),
        cmocka_unit_test(lack_of_room_never_gives_a_wrong_result),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
