/* Bytes as a conversation with PostgreSQL (wire_properties.h), after a login or an offer of TLS. */
#include "fuzz/wire_properties.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char login[] = "\0\0\0\x10\0\3\0\0user\0u\0", offer[] = "\0\0\0\x08\x04\xd2\x16/";
    fuzz_wire((text_view){login, sizeof login}, data, size);
    fuzz_wire((text_view){offer, sizeof offer - 1}, data, size);
    return 0;
}
