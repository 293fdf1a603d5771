/* The minimal runtime of UndefinedBehaviorSanitizer reads no options, and continues after a report.
 * Plugins find these handlers before those of that runtime, so the first report ends the run. */
#include <stdio.h>
#include <stdlib.h>

#define CHECKS(X)                                                                                  \
    X(add_overflow) X(alignment_assumption) X(cfi_check_fail) X(divrem_overflow)                   \
    X(float_cast_overflow) X(function_type_mismatch) X(implicit_conversion) X(invalid_builtin)     \
    X(invalid_objc_cast) X(load_invalid_value) X(local_out_of_bounds) X(mul_overflow)              \
    X(negate_overflow) X(nonnull_arg) X(nonnull_return) X(nullability_arg) X(nullability_return)   \
    X(out_of_bounds) X(pointer_overflow) X(shift_out_of_bounds) X(sub_overflow) X(type_mismatch)   \
    X(vla_bound_not_positive)

#define HANDLER(check)                                                                             \
    __attribute__((visibility("default"), used))                                                   \
    void handle_##check(void) __asm__("__ubsan_handle_" #check "_minimal");                        \
    void handle_##check(void) {                                                                    \
        fputs("UndefinedBehaviorSanitizer: " #check "\n", stderr);                                 \
        abort();                                                                                   \
    }

CHECKS(HANDLER)
