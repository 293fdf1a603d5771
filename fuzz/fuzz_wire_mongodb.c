/* Bytes as a conversation with MongoDB (wire_properties.h), and as a document (bson.h). */
#include "fuzz/wire_properties.h"
#include "sim/sinks/wire/mongodb_message.h"

enum { DEPTH_MAX = 32 };

static bool descend(struct text *out, struct sim_bson_field field, const void *context) {
    int depth = *(const int *)context + 1;
    FUZZ_CHECK(sim_bson_string(field).len <= field.value.len);
    sim_bson_number(field, 0);
    return depth < DEPTH_MAX && sim_bson_put_edited_field(out, field, descend, &depth);
}

/* An edit that changes nothing must reproduce any bytes. */
static void copy_document(text_view bytes) {
    struct text copy = {0};
    sim_bson_put_edited(&copy, bytes, descend, &(int){0});
    FUZZ_CHECK(text_equal(text_all(&copy), bytes));
    text_free(&copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text hello = {0};
    size_t start = sim_mongodb_begin(&hello, 1, 0, false);
    sim_bson_put_int32(&hello, "hello", 1);
    sim_mongodb_end(&hello, start);
    fuzz_wire(text_all(&hello), data, size);
    copy_document((text_view){(const char *)data, size});
    text_free(&hello);
    return 0;
}
