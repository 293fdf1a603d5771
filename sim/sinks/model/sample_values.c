/* See sample_values.h. IDs and names stay as they are, because the deployed models have them. */
#include "sim/sinks/model/sample_values.h"

#include "sim/base/epoch.h"
#include "sim/base/fatal.h"
#include "sim/sinks/model/sample.h"
#include "sim/world/spec/domain.h"
#include "waggle/base/hash.h"
#include "waggle/codec/msgpack.h"

#include <stdio.h>
#include <stdlib.h>

#define FIRST_KEY (INT64_C(1) << 51)
#define UNUSED_KEYS INT64_C(700000000) /* so that no earlier export has the same */
#define BEYOND_32_BITS (INT64_C(3) << 31) /* the low ones are then negative as a signed number */
#define ODD_ABOVE_DOUBLES INT64_C(12345678900000001)
enum { TEXT_BYTES = 32 };

int64_t sim_repeat_number(const struct sim_repetition *repetition, int64_t number) {
    if (number < SIM_EPOCH_MS || number >= 2 * FIRST_KEY) {
        return number;
    }
    if (number < FIRST_KEY) {
        return number + repetition->time_offset;
    }
    int64_t offset = FIRST_KEY * (repetition->partition - 1) + repetition->key_offset;
    int64_t skipped = UNUSED_KEYS + (repetition->has_large_counters ? BEYOND_32_BITS : 0);
    return number + skipped + (number > repetition->last_deployed ? offset : 0);
}

static int64_t unique_number(const struct sim_repetition *repetition, struct wg_bytes original) {
    return SIM_FIRST_TEXT_NUMBER + (int64_t)repetition->number * SIM_TEXTS_APART +
           (int64_t)(wg_hash_bytes(original.ptr, original.len, 0) % SIM_TEXTS_APART);
}

/* Both kinds have the same number of bytes, in case long values are shortened or hashed. */
static void write_text(const struct sim_repetition *repetition, struct wg_bytes original,
                       struct wg_writer *out) {
    char text[TEXT_BYTES];
    snprintf(text, sizeof text, "V%lld%s", (long long)unique_number(repetition, original),
             repetition->is_unusual ? "\xC3\xBC'\xE2\x82\xAC" : "sample");
    wg_mp_write_str(out, wg_bytes_str(text));
}

static void write_variable(const struct sim_repetition *repetition, struct wg_bytes original,
                           struct wg_writer *out) {
    int64_t number = unique_number(repetition, original);
    wg_mp_write_int(out, repetition->is_unusual ? ODD_ABOVE_DOUBLES + 2 * number : number);
}

static bool holds_free_text(struct wg_bytes name) {
    text_view view = {(const char *)name.ptr, name.len};
    return sim_domain_of_member("", view).is_payload;
}

static bool replaces_process(const struct sim_repetition *repetition, struct wg_bytes name,
                             struct wg_reader *in, struct wg_writer *out) {
    struct wg_mp_token old;
    if (repetition->process_id == NULL ||
        !text_is((text_view){(const char *)name.ptr, name.len}, "bpmnProcessId") ||
        !wg_mp_read(in, &old)) {
        return false;
    }
    wg_mp_write_str(out, old.bytes.len > 0 ? wg_bytes_str(repetition->process_id) : old.bytes);
    return true;
}

static struct wg_bytes repeat(const struct sim_repetition *repetition, struct wg_bytes value,
                              bool is_free);

static void copy_next(const struct sim_repetition *repetition, struct wg_reader *in, bool is_free,
                      struct wg_writer *out) {
    const uint8_t *start = in->at;
    struct wg_mp_token token, name = {0};
    if (!wg_mp_read(in, &token)) {
        return;
    }
    if (is_free && token.kind == WG_MP_INT) {
        write_variable(repetition, wg_bytes_of(start, (size_t)(in->at - start)), out);
    } else if (token.kind == WG_MP_INT) {
        wg_mp_write_int(out, sim_repeat_number(repetition, token.number));
    } else if (is_free && token.kind == WG_MP_STR && token.bytes.len > 0) {
        write_text(repetition, token.bytes, out);
    } else if (is_free && token.kind == WG_MP_BIN && token.bytes.len > 0) { /* a document */
        struct wg_bytes inner = repeat(repetition, token.bytes, true);
        wg_mp_write_bin(out, inner);
        free((void *)(uintptr_t)inner.ptr);
    } else {
        wg_write_bytes(out, start, (size_t)(in->at - start));
    }
    bool is_map = token.kind == WG_MP_MAP;
    for (int64_t i = 0; (is_map || token.kind == WG_MP_ARRAY) && i < token.number; i++) {
        if (is_map && wg_mp_read(in, &name)) {
            wg_mp_write_str(out, name.bytes);
        }
        if (replaces_process(repetition, name.bytes, in, out)) {
            continue;
        }
        copy_next(repetition, in, is_free || holds_free_text(name.bytes), out);
    }
}

static struct wg_bytes repeat(const struct sim_repetition *repetition, struct wg_bytes value,
                              bool is_free) {
    size_t longest = repetition->process_id != NULL ? strlen(repetition->process_id) : 0;
    size_t capacity = (size_t)value.len * (TEXT_BYTES + longest);
    struct wg_reader in = wg_reader_on(value);
    struct wg_writer out = wg_writer_on(sim_must_alloc(capacity), capacity);
    copy_next(repetition, &in, is_free, &out);
    if (in.failed || out.failed) {
        sim_fatal("a value of the sample log is malformed");
    }
    size_t len = wg_writer_bytes(&out).len;
    return wg_bytes_of(sim_must_realloc(out.start, len), len);
}

struct wg_bytes sim_repeat_value(const struct sim_repetition *repetition, struct wg_bytes value) {
    return repeat(repetition, value, false);
}
