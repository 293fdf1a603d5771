/* Bytes as a conversation with Redis (wire_properties.h). */
#include "fuzz/wire_properties.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    fuzz_wire(text_of("*1\r\n$4\r\nPING\r\n"), data, size);
    return 0;
}
