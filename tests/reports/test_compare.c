/* Seeded property tests of the significance tests and of the paths of --set. */
#include "reports/compare/significance.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/scenario_load.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

static uint32_t draw(uint32_t bound) {
    static uint64_t index;
    return (uint32_t)(sim_scenario_seed("compare", index++) % bound);
}

/* Twice the U statistic, by its definition, of the values whose bits are set. */
static int wins(const uint64_t *values, uint32_t count, uint32_t mask) {
    int sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t j = 0; (mask >> i & 1) != 0 && j < count; j++) {
            sum += (mask >> j & 1) != 0 ? 0 : (values[i] > values[j]) + (values[i] >= values[j]);
        }
    }
    return sum;
}

static void the_rank_sum_test_equals_an_enumeration(void **state) {
    (void)state;
    for (int round = 0; round < 300; round++) {
        uint32_t a = 1 + draw(6), count = a + 1 + draw(6);
        uint64_t values[12];
        for (uint32_t i = 0; i < count; i++) {
            values[i] = i == 0 || i == a ? draw(5) : values[i - 1] + draw(3);
        }
        int observed = wins(values, count, (1u << a) - 1);
        double below = 0, above = 0, all = 0;
        for (uint32_t mask = 0; mask < 1u << count; mask++) {
            if ((uint32_t)__builtin_popcount(mask) == a) {
                below += wins(values, count, mask) <= observed;
                above += wins(values, count, mask) >= observed;
                all++;
            }
        }
        double expected = fmin(1, 2 * fmin(below, above) / all);
        assert_true(fabs(wg_rank_sum_p(values, a, values + a, count - a) - expected) < 1e-9);
    }
}

static void large_samples_and_signs_give_textbook_values(void **state) {
    uint64_t a[20], b[20];
    (void)state;
    for (uint64_t i = 0; i < 20; i++) {
        a[i] = 2 * i;
        b[i] = 2 * i + 9;
    }
    /* U = 120, so z = (200 - 120 - 0.5) / sqrt(20 * 20 * 41 / 12) = 2.15. */
    assert_true(fabs(wg_rank_sum_p(a, 20, b, 20) - 0.0315) < 1e-4);
    assert_true(fabs(wg_sign_p(9, 1) - 22.0 / 1024) < 1e-9);
    assert_true(wg_sign_p(0, 0) == 1);
}

static uint32_t count_scalars(const struct sim_yaml_node *node, const char *text) {
    uint32_t count = node->text != NULL && strcmp(node->text, text) == 0;
    for (uint32_t i = 0; i < node->item_count; i++) {
        count += count_scalars(node->items[i], text);
    }
    return count;
}

static void any_path_sets_exactly_one_value_or_gives_an_error(void **state) {
    static const char source[] = "a: &x { b: 1, b.c: [2, { id: c }] }\nb: [*x, *x]\nc: [*x]\n";
    static const char *const parts[] = {".a", ".b", ".b", ".c", ".0", "[1]", "[b.c]", "[9]",
                                        "[",  "]",  ".",  "\"", "\t", "\xff", ".id"};
    uint32_t applied = 0, rejected = 0;
    (void)state;
    for (int round = 0; round < 5000; round++) {
        struct text assignment = {0}, list = {0};
        text_add(&assignment, parts[draw(4)] + 1);
        for (uint32_t n = draw(5); n > 0; n--) {
            text_add(&assignment, parts[draw(SIM_COUNT_OF(parts))]);
        }
        text_add(&assignment, "=new");
        if (sim_override_error(text_terminate(&assignment)) == NULL) {
            struct sim_diagnostics file = {.source = strdup(source), .source_len = strlen(source)};
            struct sim_yaml_tree tree;
            assert_true(sim_yaml_parse(&file, &tree));
            sim_overrides_add(&list, assignment.ptr);
            bool good = sim_overrides_apply(list.ptr, &tree, &file);
            assert_int_equal(file.errors, !good);
            assert_int_equal(count_scalars(tree.root, "new"), good);
            applied += good;
            rejected += !good;
            sim_yaml_free(&tree);
            sim_diagnostics_done(&file);
        }
        text_free(&assignment);
        text_free(&list);
    }
    assert_true(applied > 500 && rejected > 100);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_rank_sum_test_equals_an_enumeration),
        cmocka_unit_test(large_samples_and_signs_give_textbook_values),
        cmocka_unit_test(any_path_sets_exactly_one_value_or_gives_an_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
