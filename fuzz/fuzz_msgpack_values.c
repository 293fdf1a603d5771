/* MessagePack, beginning with values. The codec writes a token as msgpack-c does, and reads the
 * same token back from any width. On whole values, sound or damaged, it agrees with the reference,
 * and the reference with msgpack-c. */
#include "fuzz/oracle/plain_msgpack.h"

#include <msgpack.h>

enum { THEIR_DEPTH = 30 }; /* msgpack-c reads no deeper */

/* `is_narrow`: msgpack-c leaves the width of a float to its caller. */
static void write_with_both(const struct wg_mp_token *t, bool is_narrow, struct wg_writer *ours,
                            msgpack_packer *theirs) {
    switch (t->kind) {
    case WG_MP_NIL:
        wg_mp_write_nil(ours);
        msgpack_pack_nil(theirs);
        break;
    case WG_MP_BOOL:
        wg_mp_write_bool(ours, t->number != 0);
        (t->number != 0 ? msgpack_pack_true : msgpack_pack_false)(theirs);
        break;
    case WG_MP_INT:
        wg_mp_write_int(ours, t->number);
        msgpack_pack_int64(theirs, t->number);
        break;
    case WG_MP_FLOAT:
        wg_mp_write_float(ours, t->real);
        (void)(is_narrow ? msgpack_pack_float(theirs, (float)t->real)
                         : msgpack_pack_double(theirs, t->real));
        break;
    case WG_MP_STR:
        wg_mp_write_str(ours, t->bytes);
        msgpack_pack_str_with_body(theirs, t->bytes.ptr, t->bytes.len);
        break;
    case WG_MP_BIN:
        wg_mp_write_bin(ours, t->bytes);
        msgpack_pack_bin_with_body(theirs, t->bytes.ptr, t->bytes.len);
        break;
    case WG_MP_ARRAY:
        wg_mp_write_array(ours, (uint32_t)t->number);
        msgpack_pack_array(theirs, (size_t)t->number);
        break;
    default:
        wg_mp_write_map(ours, (uint32_t)t->number);
        msgpack_pack_map(theirs, (size_t)t->number);
    }
}

static void check_writing(struct wg_mp_token token) {
    struct output plain = {0};
    plain_write(&plain, token, false);
    size_t room = plain.len - 1 + draw_below(12);
    struct wg_writer ours = scratch_writer(room);
    msgpack_sbuffer buffer;
    msgpack_packer theirs;
    msgpack_sbuffer_init(&buffer);
    msgpack_packer_init(&theirs, &buffer, msgpack_sbuffer_write);
    write_with_both(&token, plain.len == 5, &ours, &theirs);
    FUZZ_CHECK(wg_bytes_equal(bytes_in(&plain), wg_bytes_of(buffer.data, buffer.size)));
    FUZZ_CHECK(ours.failed == (room < plain.len));
    FUZZ_CHECK(ours.failed || wg_bytes_equal(wg_writer_bytes(&ours), bytes_in(&plain)));
    msgpack_sbuffer_destroy(&buffer);
}

/* What follows the token decides which path reads it. */
static void check_reading(struct wg_mp_token token, uint32_t elements) {
    struct output out = {0};
    plain_write(&out, token, true);
    size_t len = out.len;
    put_bytes(&out, draw_noise(elements + draw_below(10)));
    struct wg_bytes bytes = scratch_copy(bytes_in(&out));
    struct wg_reader r = wg_reader_on(bytes);
    struct wg_mp_token found;
    FUZZ_CHECK(wg_mp_read(&r, &found) && same_token(&found, &token) && r.at == bytes.ptr + len);
    if (elements < 1000) {
        check_msgpack(draw_damaged(bytes, 9));
    }
}

static void compare_with_theirs(const struct node *node, const msgpack_object *object) {
    const msgpack_object_union *via = &object->via;
    struct wg_mp_token token = {.kind = WG_MP_NIL};
    switch (object->type) {
    case MSGPACK_OBJECT_POSITIVE_INTEGER:
    case MSGPACK_OBJECT_NEGATIVE_INTEGER:
        token = number_token(WG_MP_INT, via->i64);
        break;
    case MSGPACK_OBJECT_BOOLEAN:
        token = number_token(WG_MP_BOOL, via->boolean);
        break;
    case MSGPACK_OBJECT_FLOAT32:
    case MSGPACK_OBJECT_FLOAT64:
        token = (struct wg_mp_token){.kind = WG_MP_FLOAT, .real = via->f64};
        break;
    case MSGPACK_OBJECT_STR:
        token = bytes_token(WG_MP_STR, wg_bytes_of(via->str.ptr, via->str.size));
        break;
    case MSGPACK_OBJECT_BIN:
        token = bytes_token(WG_MP_BIN, wg_bytes_of(via->bin.ptr, via->bin.size));
        break;
    case MSGPACK_OBJECT_EXT: /* our payload begins with the type */
        token = bytes_token(WG_MP_EXT, wg_bytes_of(via->ext.ptr - 1, via->ext.size + 1));
        break;
    case MSGPACK_OBJECT_ARRAY:
        token = number_token(WG_MP_ARRAY, via->array.size);
        break;
    case MSGPACK_OBJECT_MAP:
        token = number_token(WG_MP_MAP, via->map.size);
        break;
    case MSGPACK_OBJECT_NIL:
        break;
    }
    FUZZ_CHECK(same_token(&token, &node->token));
    for (uint32_t i = 0; i < node->count; i++) {
        compare_with_theirs(&node->children[i], token.kind == WG_MP_ARRAY ? &via->array.ptr[i]
                                                : i % 2 == 0 ? &via->map.ptr[i / 2].key
                                                             : &via->map.ptr[i / 2].val);
    }
}

static void check_value(struct wg_bytes bytes) {
    check_msgpack(bytes);
    const struct node *node = plain_parse(bytes);
    if (node == NULL || node->height > THEIR_DEPTH) {
        return;
    }
    msgpack_unpacked theirs;
    size_t used = 0;
    msgpack_unpacked_init(&theirs);
    FUZZ_CHECK(msgpack_unpack_next(&theirs, (const char *)bytes.ptr, bytes.len, &used) ==
               MSGPACK_UNPACK_SUCCESS);
    FUZZ_CHECK(used == node->raw.len);
    compare_with_theirs(node, &theirs.data);
    msgpack_unpacked_destroy(&theirs);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    for (uint32_t i = 0; i < 4; i++) {
        struct wg_mp_token token = draw_scalar(UINT32_MAX);
        uint32_t each = draw_one_in(4) ? 1 + draw_below(2) : 0; /* values in an element */
        if (each > 0) {
            token = number_token(each == 1 ? WG_MP_ARRAY : WG_MP_MAP, draw_length(UINT32_MAX));
        }
        if (token.kind != WG_MP_EXT) {
            check_writing(token);
        }
        check_reading(token, each * (uint32_t)token.number);
    }
    struct output out = {0};
    if (draw_one_in(64)) {
        draw_deep_value(&out);
    } else {
        draw_value(&out, 3);
    }
    FUZZ_CHECK(plain_parse(bytes_in(&out)) != NULL);
    check_value(scratch_copy(bytes_in(&out)));
    check_value(draw_damaged(bytes_in(&out), UINT32_MAX));
    draw_end();
    return 0;
}
