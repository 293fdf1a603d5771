/* The lists of members that write, read, move and free a result, and the upgrade of old results. */
#include "reports/fields.h"
#include "reports/phrase.h"
#include "reports/result_json.h"
#include "reports/result_parts.h"
#include "reports/stored/members.h"
#include "reports/stored/upgrade.h"
#include "reports/verdict/limits.h"
#include "sim/base/memory.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define SEEDS 300u

/* Single quotes stand for double ones. */
static json_t *parse(const char *text) {
    char *copy = sim_must_copy(text);
    for (char *at = copy; (at = strchr(at, '\'')) != nullptr;) {
        *at = '"';
    }
    json_t *json = json_loads(copy, 0, nullptr);
    assert_non_null(json);
    free(copy);
    return json;
}

/* Also compares the order of the keys, and releases `actual`. */
static void assert_json(json_t *actual, const char *expected) {
    json_t *wanted = parse(expected);
    char *one = json_dumps(actual, JSON_COMPACT), *other = json_dumps(wanted, JSON_COMPACT);
    assert_string_equal(one, other);
    free(one);
    free(other);
    json_decref(wanted);
    json_decref(actual);
}

/* --- options ---------------------------------------------------------------------------------- */

struct sample {
    uint32_t count, kind;
    int32_t broker;
    int64_t position, time_ns;
    uint64_t bytes;
    bool is_known;
};

static const char *const kinds[] = {"first", "second"};

#define OWNER struct sample
static const struct wg_shape sample_shape = SHAPE(
    {CHOICE("kind", kind), NAMES(kinds), .fallback = 1},
    {FIELD(count), OPTIONAL},
    {FIELD(broker), NULL_IF_NEGATIVE},
    {FIELD(position), EXACT},
    {GROUP("times"), WITH(count), ROWS({NAMED("ns", time_ns), NATURAL})},
    {FIELD(bytes), KNOWN_BY(is_known), OR_NULL});
#undef OWNER

static void assert_rewritten(const char *stored, const char *expected) {
    struct sample sample = {};
    json_t *json = parse(stored);
    assert_true(wg_shape_read(&sample_shape, json, &sample));
    assert_json(wg_shape_write(&sample_shape, &sample), expected);
    json_decref(json);
}

static void options_decide_what_is_written(void **) {
    const char *full = "{'kind':'first','count':2,'broker':0,'position':9223372036854775807,"
                       "'times':{'ns':5},'bytes':0}";
    assert_rewritten(full, full);
    assert_rewritten("{}", "{'kind':'second','broker':null,'position':0,'bytes':null}");
}

static void numbers_are_limited(void **) {
    assert_rewritten("{'count':1,'times':{'ns':-5},'position':-7,'bytes':9223372036854775807}",
                     "{'kind':'second','count':1,'broker':null,'position':-7,'times':{'ns':0},"
                     "'bytes':1152921504606846975}");
}

static void unknown_actions_and_gaps_are_left_out(void **) {
    struct wg_run_result run;
    json_t *json = parse("{'seed':1,'verdict':'passed','untested':[{'name':'new','reason':'a'}],"
                         "'actions':[{'kind':'new','name':'a'},{'kind':'step'},7]}");
    assert_true(wg_run_result_from_json(json, &run));
    assert_int_equal(run.untested_count, 0);
    assert_int_equal(run.action_count, 1);
    wg_run_result_done(&run);
    json_decref(json);
}

/* --- random runs ------------------------------------------------------------------------------ */

static uint32_t below(uint64_t *state, uint32_t bound) {
    *state = *state * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(*state >> 33) % bound;
}

static json_t *draw_object(const struct wg_shape *shape, uint64_t *state);

static json_t *draw_value(const struct wg_member *member, uint64_t *state) {
    static const char *const texts[] = {"a", "b", "0123456789abcdef", "\"\xc3\xa4\n"};
    uint32_t index = member->name_count > 0 ? below(state, member->name_count) : 0;
    json_t *json;
    switch (member->type) {
    case WG_MEMBER_FLAG:
        return json_boolean(below(state, 2));
    case WG_MEMBER_HASH:
    case WG_MEMBER_TEXT:
        return json_string(texts[below(state, 4)]);
    case WG_MEMBER_CHOICE:
        return json_string(member->names ? member->names[index] : member->name_of(index));
    case WG_MEMBER_TALLY:
        return json_pack("{s:i}", member->names ? member->names[index] : member->name_of(index), 3);
    case WG_MEMBER_COUNTERS:
        return json_pack("{s:i, s:i}", "one", below(state, 9), "fault.idle.other", 1);
    case WG_MEMBER_STRUCT:
    case WG_MEMBER_POINTER:
        return draw_object(member->shape, state);
    case WG_MEMBER_LIST:
        json = json_array();
        for (uint32_t count = below(state, 3); count > 0; count--) {
            json_array_append_new(json, draw_object(member->shape, state));
        }
        return json;
    default:
        return json_integer(below(state, 4) * below(state, 100));
    }
}

/* A member that is not required is sometimes missing, and sometimes has the wrong type. */
static json_t *draw_object(const struct wg_shape *shape, uint64_t *state) {
    if (shape->is_scalar) {
        return draw_value(shape->members, state);
    }
    json_t *object = json_object();
    WG_FOR_MEMBERS(each, shape) {
        uint32_t choice = each->is_required ? 2 : below(state, 12);
        if (each->key != nullptr && choice > 0) {
            json_object_set_new(object, each->key,
                                choice == 1 ? json_array() : draw_value(each, state));
        }
    }
    return object;
}

/* Frees the line. */
static char *rewritten(char *line) {
    struct wg_run_result run;
    assert_true(wg_run_result_from_line(line, strlen(line), &run));
    char *again = wg_run_result_to_line(&run);
    wg_run_result_done(&run);
    free(line);
    return again;
}

static void random_runs_survive_reading_and_moving(void **) {
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        uint64_t state = seed;
        struct wg_run_result run;
        json_t *json = draw_object(&wg_run_shape, &state);
        json_object_set_new(json, "seed", json_integer((json_int_t)seed));
        assert_true(wg_run_result_from_json(json, &run));
        json_decref(json);
        char *line = wg_run_result_to_line(&run);
        for (uint32_t move = 0; move < 2; move++) {
            wg_run_offload(&run);
            char *moved = wg_run_result_to_line(&run);
            assert_string_equal(moved, line);
            free(moved);
        }
        wg_run_result_done(&run);
        /* Drawn members contradict each other, and two passes drop those that do not apply. */
        char *settled = rewritten(rewritten(line)), *again = rewritten(sim_must_copy(settled));
        assert_string_equal(again, settled);
        free(settled);
        free(again);
    }
}

/* Reports compare a limit's name with its copy in a phrase. */
static void the_texts_of_a_limit_fit_into_a_phrase(void **) {
    char name[2 * sizeof(struct wg_phrase)] = {};
    memset(name, 'x', sizeof name - 1);
    json_t *list = json_pack("[{s:s}]", "name", name);
    struct wg_run_result run = {};
    wg_limits_from_json(list, &run);
    assert_string_equal(run.limits[0].name, wg_phrase("%s", name).text);
    wg_run_result_done(&run);
    json_decref(list);
}

/* --- upgrades --------------------------------------------------------------------------------- */

static void assert_upgrade(const char *stored, const char *key, const char *expected) {
    json_t *run = parse(stored);
    wg_result_upgrade(run);
    wg_result_upgrade(run); /* which changes nothing more */
    assert_json(json_incref(json_object_get(run, key)), expected);
    json_decref(run);
}

static void old_runs_get_what_can_be_derived(void **) {
    assert_upgrade("{'violations':[{'message':'record 7 is lost'}]}", "violations",
                   "[{'message':'record 7 is lost','reason':'unknown','position':7,'index':0}]");
    assert_upgrade("{'violations':[{'reason':'a','subject':'lost','value':3,'limit':1,'line':9}]}",
                   "limits", "[{'name':'lost','line':9,'value':3,'max':1}]");
    assert_upgrade("{'not_checked':[{'check':'plugin-memory'}]}", "not_checked",
                   "[{'check':'plugin-memory','code':'unchecked-leaks'}]");
    assert_upgrade("{'counters':{'fault.idle.a':1,'fault.effect.b':2,'fault.effect.c':0}}",
                   "actions",
                   "[{'kind':'fault','name':'a','acted':false},"
                   "{'kind':'fault','name':'b','acted':true}]");
    assert_upgrade("{'availability':{'recoveries':[{'for_ns':4,'processing_ns':9}]}}",
                   "availability",
                   "{'recoveries':[{'for_ns':4,'processing_ns':9,'processing_after_end_ns':5}]}");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(options_decide_what_is_written),
        cmocka_unit_test(numbers_are_limited),
        cmocka_unit_test(unknown_actions_and_gaps_are_left_out),
        cmocka_unit_test(random_runs_survive_reading_and_moving),
        cmocka_unit_test(the_texts_of_a_limit_fit_into_a_phrase),
        cmocka_unit_test(old_runs_get_what_can_be_derived),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
