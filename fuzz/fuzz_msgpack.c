/* MessagePack. First byte: a value type; the rest: its value. Its tokens, its typed form and its
 * drafts are those of the reference, and so is what is written back. */
#include "fuzz/oracle/plain_value.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_bytes input = wg_bytes_of(data, size > UINT16_MAX ? UINT16_MAX : size);
    uint8_t type = fuzz_byte(&input);
    draw_begin(data, size);
    check_msgpack(input);
    check_typed_value(type, input);
    check_draft(WG_ZEEBE_8_8, type, input);
    check_draft(WG_ZEEBE_8_10, type, input);
    draw_end();
    return 0;
}
