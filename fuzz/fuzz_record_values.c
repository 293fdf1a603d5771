/* Records of every value type and version, drawn from the tables of properties. A value is in its
 * usual form, or has properties that are missing, repeated, misspelled, out of order or of another
 * type. Its typed form, its draft and its JSON are those of the reference. */
#include "fuzz/oracle/plain_entry.h"
#include "fuzz/oracle/plain_json.h"
#include "fuzz/oracle/plain_value.h"

struct drawing {
    uint32_t protocol;
    uint32_t oddity; /* one in so many things is unusual; 0 = none */
    uint32_t budget; /* of nested maps */
    uint8_t command; /* the value type of a command inside the value */
    bool is_sparse;  /* most numbers and strings are left out, in favour of nested maps */
};

static void draw_typed_map(struct drawing *d, struct output *out, struct wg_layout layout);

static bool is_odd(const struct drawing *d) { return d->oddity > 0 && draw_one_in(d->oddity); }

static uint8_t draw_type(uint32_t protocol) {
    /* These have shortcuts or rules of their own. */
    static const uint8_t special[] = {
        WG_VT_JOB,      WG_VT_JOB_BATCH,  WG_VT_PROCESS_INSTANCE,     WG_VT_DEPLOYMENT,
        WG_VT_VARIABLE, WG_VT_CHECKPOINT, WG_VT_COMMAND_DISTRIBUTION, WG_VT_INCIDENT,
        WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_VT_DECISION_EVALUATION};
    uint8_t type = draw_one_in(2) ? DRAW_FROM(special) : (uint8_t)draw_below(80);
    while (plain_layout(protocol, type).count == 0 && !draw_one_in(32)) {
        type = (uint8_t)draw_below(80);
    }
    return type;
}

static void draw_payload(struct output *out, const struct wg_property *p) {
    static const char *const empty[] = {"", "\xc0", "\x80"};
    struct output payload = {0};
    if (draw_one_in(3)) {
        put_text(&payload, DRAW_FROM(empty));
    } else if (p->kind == WG_P_DOC) {
        draw_map(&payload, 1);
    } else {
        draw_value(&payload, 1);
    }
    plain_write(out, bytes_token(WG_MP_BIN, bytes_in(&payload)), draw_one_in(8));
}

static void draw_array(struct drawing *d, struct output *out, const struct wg_property *p,
                       uint8_t kind) {
    uint32_t count = kind != WG_P_MAP && draw_one_in(8) ? draw_below(18) : draw_below(3);
    count = kind == WG_P_MAP && d->budget == 0 ? 0 : count + d->is_sparse;
    int64_t number = draw_int();
    plain_write(out, number_token(WG_MP_ARRAY, count), is_odd(d));
    for (uint32_t i = 0; i < count; i++) {
        if (is_odd(d)) {
            draw_value(out, 1);
        } else if (kind == WG_P_MAP) {
            draw_typed_map(d, out, plain_element_layout(d->protocol, p));
        } else if (kind == WG_P_ARRAY) {
            draw_array(d, out, p, WG_P_INT64);
        } else if (kind == WG_P_STR) {
            plain_write(out, bytes_token(WG_MP_STR, draw_text(40)), false);
        } else {
            number = draw_one_in(4) ? number : draw_int();
            plain_write(out, number_token(WG_MP_INT, number), false);
        }
    }
}

static struct wg_mp_token draw_simple(const struct drawing *d, const struct wg_property *p) {
    const char *command = wg_value_type_name(d->command);
    if (p->kind == WG_P_BOOL) {
        return number_token(WG_MP_BOOL, draw_below(2));
    }
    if (p->kind <= WG_P_INT32) {
        int64_t number = draw_one_in(4) ? draw_below(16) : draw_int();
        return number_token(WG_MP_INT,
                            p->kind == WG_P_INT32 && !is_odd(d) ? (int32_t)number : number);
    }
    if (strcmp(p->name, "valueType") == 0 && command != NULL && !draw_one_in(8)) {
        return bytes_token(WG_MP_STR, wg_bytes_str(draw_one_in(8) ? "NULL_VAL" : command));
    }
    return bytes_token(WG_MP_STR, draw_text(draw_one_in(16) ? 260 : 34));
}

static void draw_property(struct drawing *d, struct output *out, const struct wg_property *p) {
    if (is_odd(d)) {
        draw_value(out, 1);
    } else if (p->kind <= WG_P_INT32 && draw_one_in(100)) { /* too large to be signed */
        put_text(out, "\xcf");
        put_be(out, (uint64_t)draw_int() | (uint64_t)1 << 63, 8);
    } else if (p->kind <= WG_P_ENUM) {
        struct wg_mp_token token = draw_simple(d, p);
        plain_write(out, token, is_odd(d));
    } else if (p->kind <= WG_P_DOC) {
        draw_payload(out, p);
    } else if (p->kind == WG_P_ARRAY) {
        draw_array(d, out, p, p->element_kind);
    } else if (d->budget > 0 && strcmp(p->name, "commandValue") == 0) {
        draw_typed_map(d, out, plain_layout(d->protocol, d->command));
    } else if (d->budget > 0 && p->element != NULL) {
        draw_typed_map(d, out, plain_element_layout(d->protocol, p));
    } else if (p->kind == WG_P_RAW && draw_one_in(100)) {
        draw_deep_value(out);
    } else {
        draw_map(out, 0);
    }
}

static void draw_typed_map(struct drawing *d, struct output *out, struct wg_layout layout) {
    struct output pairs = {0};
    uint32_t count = 0;
    d->budget -= d->budget > 0;
    for (uint32_t i = 0; i < layout.count; i++) {
        if (d->is_sparse && layout.properties[i]->kind <= WG_P_STR && !draw_one_in(6)) {
            continue;
        }
        for (uint32_t left = is_odd(d) ? draw_below(2) * 2 : 1; left > 0; left--, count++) {
            const struct wg_property *p =
                layout.properties[left > 1 ? draw_below(layout.count) : i];
            struct wg_mp_token name = name_token(p);
            name.bytes = is_odd(d) ? draw_damaged(name.bytes, UINT32_MAX) : name.bytes;
            plain_write(&pairs, name, is_odd(d));
            draw_property(d, &pairs, p);
        }
    }
    for (; is_odd(d) && count < 40; count++) {
        plain_write(&pairs, draw_scalar(40), false);
        draw_value(&pairs, 1);
    }
    plain_write(out, number_token(WG_MP_MAP, count), is_odd(d));
    put_bytes(out, bytes_in(&pairs));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const uint32_t oddities[] = {0, 100, 40, 40, 12};
    draw_begin(data, size);
    struct drawing d = {.is_sparse = draw_one_in(3)};
    d.budget = d.is_sparse ? 10 : 4;
    d.protocol = draw_one_in(3) ? WG_ZEEBE_8_6 : DRAW_FROM(wg_zeebe_traits).protocol;
    d.oddity = DRAW_FROM(oddities);
    uint8_t type = draw_type(d.protocol);
    d.command = draw_type(d.protocol);
    struct output value = {0}, agent = {0};
    draw_typed_map(&d, &value, plain_layout(d.protocol, type));
    struct wg_bytes bytes = draw_one_in(12) ? draw_damaged(bytes_in(&value), UINT32_MAX)
                                            : scratch_copy(bytes_in(&value));
    check_typed_value(type, bytes);
    if (draw_one_in(d.is_sparse ? 4 : 2)) {
        check_draft(DRAW_FROM(wg_zeebe_traits).protocol, type, bytes);
    } else {
        struct wg_record record = draw_record(20);
        record.value_type = draw_one_in(16) ? record.value_type : type;
        record.value = bytes;
        if (draw_one_in(2)) {
            draw_map(&agent, 0);
            record.agent = bytes_in(&agent);
        }
        check_record_json(&record);
    }
    draw_end();
    return 0;
}
