/* A record's metadata in any layout: the decoder returns what the reference does. */
#include "fuzz/oracle/plain_entry.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    check_metadata(wg_bytes_of(data, size));
    return 0;
}
