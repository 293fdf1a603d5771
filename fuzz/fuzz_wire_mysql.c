/* Bytes as a conversation with MySQL (wire_properties.h). */
#include "fuzz/wire_properties.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char greeting[] = "\x1b\0\0\0\n8.4\0id..challeng\0\xff\xff\x21\2\0\xff\xff\0\0";
    fuzz_wire((text_view){greeting, sizeof greeting - 1}, data, size);
    return 0;
}
