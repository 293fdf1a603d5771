/* Bytes as a conversation with Kafka (wire_properties.h). */
#include "fuzz/wire_properties.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char api_versions[] = "\0\0\0\x0a\0\x12\0\0\0\0\0\0\xff\xff";
    fuzz_wire((text_view){api_versions, sizeof api_versions - 1}, data, size);
    return 0;
}
