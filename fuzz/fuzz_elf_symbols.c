/* Bytes as the file of a plugin: nothing outside it is read, and a prefix finds at least what the
 * whole name does. */
#include "fuzz/fuzz.h"

#include "sim/os/elf_symbols.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    text_view image = {(const char *)data, size};
    enum sim_symbol exact = sim_symbol_in(image, "__asan_init");
    FUZZ_CHECK(exact == SIM_SYMBOL_ABSENT || sim_symbol_in(image, "__asan*") != SIM_SYMBOL_ABSENT);
    FUZZ_CHECK(exact == SIM_SYMBOL_ABSENT || memmem(data, size, "__asan_init", 12) != NULL);
    return 0;
}
