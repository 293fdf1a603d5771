/* Finds the inputs of a replay or a corpus. None is replaced or left out without a word. */
#ifndef SIM_KIT_FUZZER_LIBFUZZER_INPUTS_H
#define SIM_KIT_FUZZER_LIBFUZZER_INPUTS_H

#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/target.h"

struct kit_input_census {
    uint64_t count;
    uint64_t old_count;         /* of those, in the format of 0.7 */
    struct wg_phrase first_old; /* its path */
    struct wg_phrase subfolder; /* the first that has inputs or scenarios of its own, or "" */
};

/* Visits the file, or the inputs in the folder by their names; saved scenarios and notes may be
 * beside them. Stops at the first false, and returns whether there was none. An input that cannot
 * be read gives false after a message. */
bool kit_visit_inputs(const char *path, bool (*visit)(void *ctx, const char *path, text_view input),
                      void *ctx);
/* Whether all inputs there are valid. false after a message. */
bool kit_check_inputs(const struct kit_target *target, const char *path,
                      struct kit_input_census *ret_census);

#endif
