/* The table of reasons, and the decisions that follow from its traits. */
#include "reports/findings/advice.h"
#include "reports/findings/failure.h"
#include "reports/findings/failure_sentence.h"
#include "reports/findings/traits.h"
#include "sim/judges/invariants.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#define VIOLATION(of, why)                                                                         \
    (&(struct wg_result_violation){.invariant = (of), .reason = (why), .blame = "plugin"})

static void each_invariant_has_one_row(void **state) {
    (void)state;
    assert_int_equal(INVARIANT_CODES - 1, sim_invariant_count());
    for (uint32_t i = 0; i < sim_invariant_count(); i++) {
        struct sim_invariant one = sim_invariant(i);
        const struct sim_invariant_row *row = sim_invariant_row(sim_invariant_named(one.id));
        assert_string_equal(row->name, one.id);
        assert_non_null(row->phrase);
        if (strstr(one.blame, "plugin") != NULL) {
            assert_non_null(row->advice);
            assert_false(sim_reason_is_declared(one.id, "not-in-the-table"));
        }
    }
}

static void finds_row(void *ctx, const char *name) {
    enum sim_reason_code code = *(enum sim_reason_code *)ctx;
    const char *invariant = sim_invariant_name(sim_reason_row(code)->invariant);
    assert_int_equal(sim_reason_named(invariant, name), code);
    assert_int_equal(strspn(name, "abcdefghijklmnopqrstuvwxyz-"), strlen(name));
}

static void each_reason_has_its_own_name_and_a_sentence(void **state) {
    (void)state;
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        assert_true(sim_reason_row(code)->meaning != NULL || sim_reason_row(code)->deed != NULL);
        sim_reason_walk_names(code, finds_row, &code);
    }
}

static void a_reason_belongs_to_its_invariant(void **state) {
    (void)state;
    assert_true(wg_has_reason(VIOLATION("sink-loss", "overwritten"), REASON_LOSS_OVERWRITTEN));
    assert_false(wg_has_reason(VIOLATION("sink-content", "overwritten"), REASON_LOSS_OVERWRITTEN));
    assert_true(wg_has_reason(VIOLATION("keys", "unlisted"), REASON_UNLISTED));
    assert_true(sim_reason_is_declared("plugin-crash", "crash-in-open"));
    assert_false(sim_reason_is_declared("plugin-crash", "crash-in-"));
    assert_false(sim_reason_is_declared("plugin-hang", "crash-in-open"));
    assert_true(sim_reason_is_declared("keys", "any-name"));
    assert_false(sim_reason_is_declared("no-invariant", "unlisted"));
}

static void all_checkers_agree_on_missing_data(void **state) {
    static const struct {
        char *invariant, *reason;
        bool is_missing, has_position, shows_acknowledgement, is_plain;
    } rows[] = {
        {"ack-soundness", "acked-record-lost", true, true, true, true},
        {"export-at-least-once", "missing-at-end", true, true, true, true},
        {"sink-loss", "overwritten", true, true, false, true},
        {"sink-state", "acked-entity-lost", true, false, true, true},
        {"sink-state", "lines-missing", true, false, true, true},
        {"sink-state", "lines-extra", false, false, false, true},
        {"sink-duplicates", "stored-twice", false, false, false, false},
        {"sink-content", "overwritten", false, false, false, false},
        {"liveness", "exporter-lags", false, false, false, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct wg_result_violation *each = VIOLATION(rows[i].invariant, rows[i].reason);
        assert_int_equal(wg_has_trait(each, TRAIT_MISSING_DATA), rows[i].is_missing);
        assert_int_equal(wg_is_loss(each), rows[i].has_position);
        assert_int_equal(wg_may_be_acknowledged_early(each), rows[i].shows_acknowledgement);
        assert_int_equal(wg_is_plain_damage(each), rows[i].is_plain);
    }
}

static void an_unknown_reason_gets_the_row_of_its_invariant(void **state) {
    const struct wg_run_result run = {0};
    const struct wg_result_violation *newer = VIOLATION("ack-soundness", "of-a-later-version");
    (void)state;
    assert_true(wg_is_loss(newer));
    assert_string_equal(wg_advice(newer), wg_advice_for_invariant("ack-soundness"));
    assert_string_equal(wg_failure_sentence(&run, newer).text,
                        "An exporter acknowledged records that were not in its sink.");
    newer = VIOLATION("of-a-later-version", NULL);
    assert_false(wg_has_trait(newer, UINT32_MAX));
    assert_string_equal(wg_failure_sentence(&run, newer).text,
                        "An exporter is at fault: the invariant of-a-later-version was violated.");
}

static void the_headline_of_a_misconfiguration_has_its_error(void **state) {
    struct wg_result_violation missing = {
        .invariant = "plugin-contract",
        .reason = "misconfigured",
        .blame = "configuration",
        .message = "exporter a on broker 0 cannot run: configuration error: NoClassDefFoundError"};
    (void)state;
    assert_string_equal(wg_failure_sentence(&(struct wg_run_result){0}, &missing).text,
                        "The scenario's configuration is at fault: NoClassDefFoundError.");
}

static bool aborts(const char *invariant, const char *reason) {
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        sim_reason_require(invariant, reason);
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT;
}

static void only_a_debug_build_aborts_for_a_reason_without_a_row(void **state) {
    (void)state;
    assert_false(aborts("sink-state", "lines-missing"));
    assert_int_equal(aborts("sink-state", "line-missing"), WG_DEBUG_BUILD);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_invariant_has_one_row),
        cmocka_unit_test(each_reason_has_its_own_name_and_a_sentence),
        cmocka_unit_test(a_reason_belongs_to_its_invariant),
        cmocka_unit_test(all_checkers_agree_on_missing_data),
        cmocka_unit_test(the_headline_of_a_misconfiguration_has_its_error),
        cmocka_unit_test(an_unknown_reason_gets_the_row_of_its_invariant),
        cmocka_unit_test(only_a_debug_build_aborts_for_a_reason_without_a_row)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
