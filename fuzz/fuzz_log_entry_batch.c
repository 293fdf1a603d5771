/* Log entries back to back: the reader of one entry and the reader of a whole batch return what the
 * reference does. */
#include "fuzz/oracle/plain_entry.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    check_batch(wg_bytes_of(data, size));
    draw_end();
    return 0;
}
