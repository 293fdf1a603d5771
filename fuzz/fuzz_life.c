/* Bytes as an input of `waggle fuzz`: they are rejected with their line, or survive a round trip.
 */
#include "fuzz/fuzz.h"

#include "sim/kit/fuzzer/libfuzzer/life.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static struct kit_life life, again;
    struct text first = {0}, second = {0};
    char why[KIT_LIFE_WHY_BYTES] = "";
    if (!kit_life_parse((text_view){(const char *)data, size}, &life, why)) {
        FUZZ_CHECK(strncmp(why, "line ", strlen("line ")) == 0);
        return 0;
    }
    FUZZ_CHECK(kit_is_life((text_view){(const char *)data, size}));
    FUZZ_CHECK(kit_resembles_life((text_view){(const char *)data, size}));
    kit_life_write(&life, &first);
    if (first.len <= KIT_LIFE_BYTES) { /* it may have gained a last line break */
        FUZZ_CHECK(kit_life_parse(text_all(&first), &again, why) && again.count == life.count);
        kit_life_write(&again, &second);
        FUZZ_CHECK(text_equal(text_all(&first), text_all(&second)));
    }
    text_free(&first);
    text_free(&second);
    return 0;
}
