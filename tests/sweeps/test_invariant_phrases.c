/* Reports describe every invariant in words. */
#include "reports/wording.h"
#include "sim/judges/invariants.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void every_invariant_has_a_phrase(void **state) {
    (void)state;
    assert_string_equal(wg_rule_phrase("unheard-of").text, "the invariant unheard-of was violated");
    for (uint32_t i = 0; i < sim_invariant_count(); i++) {
        const char *id = sim_invariant_id(i);
        assert_string_not_equal(wg_rule_phrase(id).text,
                                wg_phrase("the invariant %s was violated", id).text);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_invariant_has_a_phrase)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
