/* FEEL through its interface: refusals, incidents, timers, mappings, bounds and the solver. The
 * language itself is in cases.txt. */
#include "lib/test_env.h"
#include "waggle/codec/json.h"
#include "waggle/feel/feel.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define EACH(i, rows) for (size_t i = 0; i < sizeof(rows) / sizeof((rows)[0]); i++)
#define NOW INT64_C(1706695200000) /* Wednesday, 2024-01-31T10:00Z */
#define HOUR INT64_C(3600000)
#define DAY (24 * HOUR)

static struct wg_feel feel;
static struct wg_feel_scope scope;
static struct wg_feel_result result;

static int set_up(void **state) {
    *state = test_env_new();
    wg_feel_open(&feel, *state, NULL, 0);
    scope = (struct wg_feel_scope){.now_ms = NOW};
    return 0;
}

static int tear_down(void **state) {
    wg_feel_close(&feel);
    test_env_free(*state);
    return 0;
}

static const char *json(struct wg_bytes msgpack) {
    static char chars[4096];
    struct wg_text text = {.ptr = chars, .capacity = sizeof chars};
    struct wg_reader r = wg_reader_on(msgpack);
    assert_true(wg_json_any(&text, &r, 0));
    chars[text.len] = '\0';
    return chars;
}

static bool attribute(const char *text, enum wg_feel_want want) {
    return wg_feel_attribute(&feel, wg_bytes_str(text), want, &scope, &result);
}

static void given(const char *context) {
    assert_true(attribute(context, WG_FEEL_ANY));
    scope.document = result.value;
}

static void assert_told(const char *part) {
    if (strstr(feel.message, part) == NULL) {
        fail_msg("\"%s\" lacks \"%s\"", feel.message, part);
    }
}

static void refusals_name_cause_and_place(void **state) {
    (void)state;
    static const char *const rows[][2] = {
        {"1 + day of decade(x)", "the function `day of decade` is not supported (at character 5)"},
        {"meets(1, [1..2])", "`meets` takes other arguments: (range1,range2)"},
        {"\"ä\" == b", "single `=` (at character 6)"},
        {"a && b", "FEEL has `and`"},
        {"a = 'b'", "double quotes"},
        {"a = “b”", "straight quotes"},
        {"[1..2]", "needs `in`"},
        {"if a then b", "`else` is missing"},
        {"", "a value is missing"},
        {"\"a", "`\"` is missing"},
        {"count(1, 2)", "`count` takes other arguments: (list)"},
        {"matches(a, \"(?=x)\")", "`(?=` in a regular"},
        {"matches(a, \"(?<!x)\")", "`(?<!` in a regular"},
        {"matches(a, \"(x)\\1\")", "`\\1` in a regular"},
        {"extract(a, \"(?<n>x)\\k<n>\")", "`\\k` in a regular"},
        {"replace(a, \"x ++\", b, \"x\")", "`++` in a regular"},
        {"split(a, \"\\p{InGreek}\")", "`\\p{InGreek}`"},
        {"date and time(a, \"Mars/Olympus\")", "time zone `Mars/Olympus`"},
        {"{f: function(n) g(n)}", "the function `g` is not supported"},
        {"function(a) external {}", "external functions"},
    };
    EACH(i, rows) {
        assert_false(wg_feel_check(&feel, wg_bytes_str(rows[i][0])));
        assert_told(rows[i][1]);
    }
}

static void results_are_what_their_place_wants(void **state) {
    (void)state;
    given("={price: 0.1, id: 42}");
    assert_true(attribute(
        "=[price * 3,\u00a0price * 10, now() + @\"PT0.5S\", @\"P1DT1M\", today()]", WG_FEEL_LIST));
    assert_string_equal(json(result.value),
                        "[0.3,1,\"2024-01-31T10:00:00.500Z\",\"PT24H1M\",\"2024-01-31\"]");
    assert_true(attribute("=id", WG_FEEL_KEY) && wg_bytes_equal(result.text, wg_bytes_str("42")));
    assert_true(attribute("3", WG_FEEL_NUMBER) && result.number == 3);
    assert_true(attribute("=uuid() != uuid() and random number() in [0..1)", WG_FEEL_BOOLEAN) &&
                result.truth);
    assert_true(attribute("sales, legal", WG_FEEL_TEXTS));
    assert_string_equal(json(result.value), "[\"sales\",\"legal\"]");
    assert_false(attribute("=[1]", WG_FEEL_TEXTS));
    assert_false(attribute("=x > id", WG_FEEL_BOOLEAN));
    assert_told("Expected result of the expression 'x > id' to be 'BOOLEAN', but was 'NULL'.");
    assert_told("No variable found with name 'x'");
    assert_false(attribute("=assert(x, x != null, \"no x\")", WG_FEEL_ANY));
    assert_told("': no x");
    assert_false(attribute("=number(\"-1.\u0663e2\")", WG_FEEL_ANY));
    assert_told("digits outside ASCII are not supported");
}

static void timers_are_due_when_they_say(void **state) {
    (void)state;
    static const struct {
        const char *text;
        enum wg_feel_want want;
        int32_t repetitions;
        int64_t first, second;
    } rows[] = {
        {"P3DT12H", WG_FEEL_DURATION, 1, 84 * HOUR, 0},
        {" PT0.25S\n", WG_FEEL_DURATION, 1, 250, 0},
        {"P1M1W", WG_FEEL_DURATION, 1, 36 * DAY, 0},
        {"=@\"P1Y\"", WG_FEEL_DURATION, 1, 366 * DAY, 0},
        {"2024-01-31T12:00:00+01:00[Africa/Lagos]", WG_FEEL_DATE_TIME, 1, HOUR, 0},
        {"2024-01-31T12:00:00+01:00[Mars/Olympus]", WG_FEEL_DATE_TIME, 1, HOUR, 0},
        {"R3/2024-01-31T12:00+01:00[Mars/Olympus]/PT2H", WG_FEEL_CYCLE, 3, HOUR, 3 * HOUR},
        {"1960-01-31T11:00+01:00[Europe/Berlin]", WG_FEEL_DATE_TIME, 1, -23376 * DAY, 0},
        {"=now() - @\"PT1H\"", WG_FEEL_DATE_TIME, 1, -HOUR, 0},
        {"R/P1D", WG_FEEL_CYCLE, -1, DAY, 2 * DAY},
        {"R3/2024-01-31T12:00+01:00[Europe/Berlin]/PT2H", WG_FEEL_CYCLE, 3, HOUR, 3 * HOUR},
        {"=cycle(2, @\"P1M\")", WG_FEEL_CYCLE, 2, 29 * DAY, 58 * DAY},
        {"0 0 10 * * sat-SUN", WG_FEEL_CYCLE, -1, 3 * DAY, 4 * DAY},
        {"0 0 10 L * ?", WG_FEEL_CYCLE, -1, 29 * DAY, 60 * DAY},
        {"5/20 * * * * *", WG_FEEL_CYCLE, -1, 5000, 25000},
        {"@daily", WG_FEEL_CYCLE, -1, 14 * HOUR, 38 * HOUR},
    };
    EACH(i, rows) {
        assert_true(attribute(rows[i].text, rows[i].want));
        assert_int_equal(result.timer.repetitions, rows[i].repetitions);
        assert_int_equal(result.timer.due_ms - NOW, rows[i].first);
        if (rows[i].want == WG_FEEL_CYCLE) {
            assert_int_equal(wg_feel_timer_next(&result.timer, result.timer.due_ms) - NOW,
                             rows[i].second);
        }
    }
    static const char *const bad[] = {"",
                                      "P",
                                      "P1DT",
                                      "P1H",
                                      "5m",
                                      "P99999Y",
                                      "R/",
                                      "Rx/P1D",
                                      "2024-01-31T12:00:00",
                                      "2024-01-31T12:00:00[Europe/Berlin]",
                                      "=\"2024-01-31T12:00:00+01:00[Mars/Olympus]\"",
                                      "2023-02-29T00:00Z",
                                      "0 0 0 30 2 *",
                                      "* * * * *",
                                      "60 * * * * *"};
    EACH(i, bad) {
        for (enum wg_feel_want want = WG_FEEL_DURATION; want <= WG_FEEL_CYCLE; want++) {
            assert_false(attribute(bad[i], want));
            assert_told("Invalid");
        }
    }
}

static void output_mappings_keep_other_entries(void **state) {
    (void)state;
    given("={order: {id: 7}, x: 1}");
    struct wg_feel_mapping mappings[] = {{wg_bytes_str("=x + 1"), wg_bytes_str("y")},
                                         {wg_bytes_str("=y * 2"), wg_bytes_str("order.sum.net")},
                                         {wg_bytes_str("EUR"), wg_bytes_str("order.sum.in")}};
    struct wg_bytes made;
    assert_true(wg_feel_map(&feel, mappings, 3, false, &scope, &made));
    assert_string_equal(json(made), "{\"y\":2,\"order\":{\"sum\":{\"net\":4,\"in\":\"EUR\"}}}");
    assert_true(wg_feel_map(&feel, mappings, 2, true, &scope, &made));
    assert_string_equal(json(made), "{\"y\":2,\"order\":{\"id\":7,\"sum\":{\"net\":4}}}");
}

static void reads_leave_out_bound_names(void **state) {
    (void)state;
    const struct wg_feel_path *path;
    assert_true(wg_feel_reads(
        &feel, wg_bytes_str("{a: a.b.c, r: for i in l[item > a] return i.x + l + z}"), &path));
    char found[64] = "", *end = found;
    for (; path != NULL; path = path->next) {
        for (uint32_t i = 0; i < path->count; i++) {
            end += sprintf(end, "%c%c", i > 0 ? '.' : ' ', path->names[i].ptr[0]);
        }
    }
    assert_string_equal(found, " a.b.c l z");
}

static void assert_spelled(struct wg_bytes text, const char *expected) {
    assert_int_equal(text.len, strlen(expected));
    assert_memory_equal(text.ptr, expected, text.len);
}

static void ai_parameters_are_listed_in_order(void **state) {
    (void)state;
    const char *text = "=fromAi(toolCall.a, \"first\", \"number\") + "
                       "fromAi(schema: {minimum: -1}, value: toolCall.b.c, options: {x: [true]})";
    given("={toolCall: {a: 1, b: {c: 2}}}");
    assert_true(attribute(text, WG_FEEL_NUMBER) && result.number == 3);
    const struct wg_feel_ai_parameter *p;
    assert_true(wg_feel_ai_parameters(&feel, wg_bytes_str(text + 1), &p));
    assert_spelled(p->name, "toolCall.a");
    assert_spelled(p->description, "first");
    assert_spelled(p->type, "number");
    assert_int_equal(p->schema.len + p->options.len, 0);
    p = p->next;
    assert_spelled(p->name, "toolCall.b.c");
    assert_true(p->path.count == 3 && p->description.len == 0 && p->next == NULL);
    assert_string_equal(json(p->schema), "{\"minimum\":-1}");
    assert_string_equal(json(p->options), "{\"x\":[true]}");
    static const char *const rejected[][2] = {{"fromAi(1)", "must be a reference"},
                                              {"fromAi(a, b)", "`description`"},
                                              {"fromAi(a, null, 1)", "`type`"},
                                              {"fromAi(value: a, schema: {b: now()})", "`schema`"}};
    EACH(i, rejected) {
        assert_false(wg_feel_ai_parameters(&feel, wg_bytes_str(rejected[i][0]), &p));
        assert_told(rejected[i][1]);
    }
}

static void work_is_bounded(void **state) {
    (void)state;
    static const char *const rows[][2] = {
        {"={l: for i in 1..999 return i, r: some a in l, b in l, c in l satisfies false}", "steps"},
        {"={c: {f: function(c) c.f(c)}, r: c.f(c)}", "recursion"},
        {"=for i in 1..99 return partial", "nested"},
        {"={c: {f: function(c, s) c.f(c, s + s)}, r: c.f(c, \"a\")}", "memory"},
        {"=matches(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\", \"(a+)+b\")", "steps"},
        {"=10 ** 400", "too large"},
        {"=9 ** 999999999", "outside the supported range"},
        {"=9.5 ** 999999999.5", "`**` has no finite result"},
        {"=log(0)", "`log` has no finite result"},
        {"=@\"9999-12-31\" + @\"P1D\"", "outside the supported range"},
        {"=for i in 1..9999 return exp(1 / i)", "steps"},
        {"=from json(string join(for i in 1..9999 return \"[\"))", "nested"},
        {"=matches(\"a\", string join(for i in 1..9999 return \"[\"))", "recursion"},
        {"=matches(\"a\", string join(for i in 1..40 return \"(|)\") + \"b\")", "steps"},
    };
    EACH(i, rows) {
        assert_false(attribute(rows[i][0], WG_FEEL_ANY));
        assert_told(rows[i][1]);
    }
    static const char *const repeated[][2] = {
        {"((", "60 deep"}, {"--", "60 deep"}, {"a+", "250"}, {"a.", "250"}};
    static char text[WG_FEEL_MAX_TEXT + 1];
    EACH(i, repeated) {
        EACH(k, text) {
            text[k] = repeated[i][0][k % 2];
        }
        assert_false(wg_feel_check(&feel, wg_bytes_of(text, WG_FEEL_MAX_TEXT)));
        assert_told(repeated[i][1]);
    }
    char *end = text;
    for (int i = 0; i < 50; i++) { /* each level is read twice */
        end += sprintf(end, "%s", i < 25 ? "before((" : i == 25 ? "1), 1)" : "), 1)");
    }
    assert_false(wg_feel_check(&feel, wg_bytes_str(text)));
    assert_told("steps");
    assert_false(wg_feel_check(&feel, wg_bytes_of(text, sizeof text)));
    assert_told("64 KiB");
}

static bool is_solved(const char *text, enum wg_feel_want want, bool truth) {
    struct wg_feel_goal goal = {wg_bytes_str(text), want, truth, false};
    struct wg_feel_problem problem = {.goals = &goal, .goal_count = 1};
    struct wg_feel_scope solved = scope;
    bool good = wg_feel_solve(&feel, &problem, &scope, &solved.document) && goal.met &&
                wg_feel_evaluate(&feel, goal.text, want, &solved, &result) && result.truth == truth;
    if (!good) {
        print_error("not solved for %d: %s %s\n", truth, text, feel.message);
    }
    return good;
}

static void assert_solved_both_ways(const char *const *rows, size_t count) {
    size_t missed = 0;
    for (size_t i = 0; i < count; i++) {
        missed += !is_solved(rows[i], WG_FEEL_BOOLEAN, true) ||
                  !is_solved(rows[i], WG_FEEL_BOOLEAN, false);
    }
    assert_int_equal(missed, 0);
}

static void conditions_are_made_true_and_false(void **state) {
    (void)state;
    static const char *const rows[] = {
        "a",
        "not(a.b.c)",
        "a != b",
        "a = null",
        "5 < a",
        "a > 0.2 and a < 0.8",
        "a = \"x\" or b",
        "is defined(a.b)",
        "a != null and a.b >= 3",
        "some i in l satisfies not(i.legal)",
        "every i in a.l satisfies i.n > m",
        "count(l) > 3",
        "count(l[n > 5]) = 0",
        "l[item.k = \"a\"][1].v = 3",
        "list contains(l, \"x\")",
        "a in [\"x\", \"y\"]",
        "\"x\" in l",
        "a in (1, 2)",
        "a in (3..4)",
        "a between b and c",
        "a * b - 3 > 1000",
        "sum(l) >= 10",
        "sum(for i in l return i.p * i.q) > 10",
        "date(d) < today()",
        "now() - date and time(t) > duration(\"P2D\")",
        "lower case(s) = \"yes\"",
        "starts with(s, \"a\") and ends with(s, \"z\")",
        "matches(s, \"^[A-Z]{2}-\\d+$\")",
        "string length(s) > 9",
        "number(s) > 5",
        "modulo(n, 2) = 0",
        "if a then b > 1 else false",
        "a instance of list",
        "get or else(a, 0) > 2",
        "get value(c, \"k\") = 1",
        "l = []",
        "is empty(l)",
        "any(l)",
        "{a: order.lines, r: a[1].price > 5}.r",
        "{a: {n: x + 1}, r: a.n = 7}.r",
        "l[i] = 2",
        "a + \"-\" + b != \"\" and c",
        "a = {}",
        "-a > 3",
    };
    assert_solved_both_ways(rows, sizeof rows / sizeof rows[0]);
}

static void functions_are_inverted(void **state) {
    (void)state;
    static const char *const rows[] = {
        "a in [b..c]",
        "before(a, b)",
        "after(a, [4..8])",
        "during(date(d), [today()..date(e)])",
        "during(d, (1..2))",
        "includes([a..b], 7)",
        "overlaps([a..b], [c..d])",
        "overlaps before([a..b], [4..9])",
        "meets([1..a], [b..9])",
        "starts([a..b], [2..9])",
        "coincides([a..b], [2..9])",
        "log(x) > 3",
        "exp(x) < 0.5",
        "sqrt(x) >= 12",
        "x ** 0.5 > 30",
        "stddev(l) > 5",
        "mode(l) = [4]",
        "decimal(x, 1, \"UP\") = 7.5",
        "from json(s).order.total > 100",
        "to json(c) = \"{\\\"a\\\":1}\"",
        "matches(s, \"^\\p{Lu}\\p{IsGreek}+(?<n>[b-z&&[^c]])$\")",
        "matches(s, \"^a b$\", \"x\")",
        "fromAi(toolCall.n, \"count\", \"number\") > 3",
    };
    assert_solved_both_ways(rows, sizeof rows / sizeof rows[0]);
}

static void expressions_are_given_their_types(void **state) {
    (void)state;
    static const struct {
        const char *text;
        enum wg_feel_want want;
    } rows[] = {
        {"\"task-\" + id + \"-done\"", WG_FEEL_TEXT},
        {"a.b", WG_FEEL_KEY},
        {"a.`b-c`.d", WG_FEEL_LIST},
        {"for i in 1..n return i", WG_FEEL_LIST},
        {"l[x > 1]", WG_FEEL_LIST},
        {"[a, \"b\"]", WG_FEEL_TEXTS},
        {"n - 1", WG_FEEL_NUMBER},
        {"n + 1", WG_FEEL_ANY},
        {"append(a.l, \"x\" + b)", WG_FEEL_ANY},
        {"t", WG_FEEL_DURATION},
        {"duration(t)", WG_FEEL_DURATION},
        {"duration(\"PT\" + string(a.b) + \"S\")", WG_FEEL_DURATION},
        {"\"P\" + n + \"D\"", WG_FEEL_DURATION},
        {"n * duration(\"PT1M\")", WG_FEEL_DURATION},
        {"t", WG_FEEL_DATE_TIME},
        {"date and time(t) - duration(d)", WG_FEEL_DATE_TIME},
        {"date and time(date(d), time(\"08:00:00Z\"))", WG_FEEL_DATE_TIME},
        {"d + \"T08:00:00Z\"", WG_FEEL_DATE_TIME},
        {"c", WG_FEEL_CYCLE},
        {"cycle(n, duration(d))", WG_FEEL_CYCLE},
        {"\"R3/\" + d", WG_FEEL_CYCLE},
        {"{e: all[1], a: e.method[1], r: a.provider.path}.r", WG_FEEL_TEXT},
    };
    size_t missed = 0;
    EACH(i, rows) {
        missed += !is_solved(rows[i].text, rows[i].want, false);
    }
    assert_int_equal(missed, 0);
}

static void earlier_goals_and_fixed_variables_win(void **state) {
    (void)state;
    given("={limit: 10, order: {id: 7}}");
    struct wg_feel_goal goals[] = {
        {wg_bytes_str("limit < order.sum"), WG_FEEL_BOOLEAN, true, false},
        {wg_bytes_str("order.sum > 5"), WG_FEEL_BOOLEAN, false, false},
        {wg_bytes_str("key"), WG_FEEL_KEY, false, false}};
    struct wg_bytes fixed = wg_bytes_str("limit"), made;
    struct wg_feel_problem problem = {goals, 3, &fixed, 1, 99};
    assert_true(wg_feel_solve(&feel, &problem, &scope, &made));
    assert_true(goals[0].met && !goals[1].met && goals[2].met);
    assert_string_equal(json(made), "{\"key\":\"value-99\",\"order\":{\"id\":7,\"sum\":11}}");
}

/* Each evaluation of such a goal makes a list, so the memory counts the evaluations. */
static size_t bytes_to_solve(uint32_t count) {
    static char texts[160][32];
    struct wg_feel_goal goals[160];
    struct wg_bytes made;
    for (uint32_t i = 0; i < count; i++) {
        snprintf(texts[i], sizeof texts[i], "count([1]) = 1 and v%u > 10", i);
        goals[i] = (struct wg_feel_goal){wg_bytes_str(texts[i]), WG_FEEL_BOOLEAN, true, false};
    }
    struct wg_feel_problem problem = {.goals = goals, .goal_count = count};
    assert_true(wg_feel_solve(&feel, &problem, &scope, &made));
    for (uint32_t i = 0; i < count; i++) {
        assert_true(goals[i].met);
    }
    return feel.taken;
}

static void goals_with_other_variables_are_not_evaluated_again(void **) {
    assert_in_range(bytes_to_solve(160), 1, 15 * bytes_to_solve(16));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        TEST(refusals_name_cause_and_place),         TEST(results_are_what_their_place_wants),
        TEST(timers_are_due_when_they_say),          TEST(output_mappings_keep_other_entries),
        TEST(reads_leave_out_bound_names),           TEST(work_is_bounded),
        TEST(conditions_are_made_true_and_false),    TEST(expressions_are_given_their_types),
        TEST(earlier_goals_and_fixed_variables_win), TEST(ai_parameters_are_listed_in_order),
        TEST(functions_are_inverted),
        TEST(goals_with_other_variables_are_not_evaluated_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
