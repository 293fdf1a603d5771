/* Symbols of a small shared object, whole and damaged. */
#include "sim/os/elf_symbols.h"
#include "sim/os/files.h"
#include "tests/unit/world/seeded_damage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define SAMPLE "fuzz/corpus/elf_symbols/sanitized"

static void each_kind_of_symbol_is_told_apart(void **state) {
    (void)state;
    assert_int_equal(sim_symbol_in_file(SAMPLE, "shown"), SIM_SYMBOL_EXPORTED);
    assert_int_equal(sim_symbol_in_file(SAMPLE, "hidden"), SIM_SYMBOL_HIDDEN);
    assert_int_equal(sim_symbol_in_file(SAMPLE, "__asan_init"), SIM_SYMBOL_IMPORTED);
    assert_int_equal(sim_symbol_in_file(SAMPLE, "__asan*"), SIM_SYMBOL_IMPORTED);
    assert_int_equal(sim_symbol_in_file(SAMPLE, "__asan"), SIM_SYMBOL_ABSENT);
    assert_int_equal(sim_symbol_in_file(SAMPLE, "weak"), SIM_SYMBOL_ABSENT);
    assert_int_equal(sim_symbol_in_file("fuzz", "shown"), SIM_SYMBOL_ABSENT);
    assert_true(sim_file_imports(SAMPLE, "__asan_init") && !sim_file_imports(SAMPLE, "shown"));
    assert_int_equal(sim_clang_version_of(SAMPLE), 14);
    assert_int_equal(sim_clang_version_of("LICENSE"), 0);
}

static void a_damaged_file_is_read_within_its_bounds(void **state) {
    size_t size;
    (void)state;
    for (int round = 0; round < 300; round++) {
        uint8_t *bytes = cli_file_bytes(SAMPLE, &size);
        assert_non_null(bytes);
        for (int i = 0; i < 30; i++) {
            bytes[draw((uint32_t)size)] = (uint8_t)draw(256);
            LLVMFuzzerTestOneInput(bytes, size);
        }
        free(bytes);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_kind_of_symbol_is_told_apart),
                                       cmocka_unit_test(a_damaged_file_is_read_within_its_bounds)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
