/* See leaves.h. */
#include "sim/sinks/model/leaves.h"

#include "exporters/common/json_scan.h"
#include "waggle/base/hash.h"

#include <ctype.h>

enum { DEPTH_MAX = 24, NAME_WIDTH = 100 };

struct walk {
    sim_leaf_visitor *visit;
    void *ctx;
    const json_t *whole; /* the set of the columns whose objects are one leaf, or NULL */
    struct text column;
};

static bool is_whole(struct walk *walk) {
    return walk->whole != NULL && json_object_get(walk->whole, text_terminate(&walk->column));
}

static void pass(struct walk *walk, struct sim_leaf leaf) {
    leaf.column = text_terminate(&walk->column);
    walk->visit(walk->ctx, &leaf);
}

/* Most names have only letters, and stay as they are. */
static bool is_plain_name(text_view name) {
    size_t at = 0;
    while (at < name.len && (signed char)name.ptr[at] >= 'A') {
        at++;
    }
    return at == name.len && at <= NAME_WIDTH;
}

/* Digits after a letter are a part of the name, as in `sha256`, and so is a field's number. */
static void enter(struct walk *walk, text_view name, bool is_nested) {
    name = text_is(name, SIM_GENERATED) ? text_of("*") : name; /* as before it was left out */
    if (is_plain_name(name)) {
        text_put(&walk->column, name);
        return;
    }
    const char *done = name.ptr;
    text_view rest = name;
    for (text_view digits; (digits = sim_next_digits(&rest)).len > 0;) {
        unsigned char before = digits.ptr == name.ptr ? 0 : (unsigned char)digits.ptr[-1];
        if (!isalpha(before) && before != '#') {
            sim_put_printable(&walk->column, text_between(done, digits.ptr), NAME_WIDTH);
            text_add(&walk->column, "*");
            done = rest.ptr;
        }
    }
    sim_put_printable(&walk->column, text_between(done, name.ptr + name.len), NAME_WIDTH);
    if (done != name.ptr) {
        text_add(&walk->column, SIM_NAME_SUFFIX);
        pass(walk, (struct sim_leaf){.value = name, .is_nested = is_nested, .is_name = true});
        walk->column.len -= strlen(SIM_NAME_SUFFIX);
    }
}

static void descend(struct walk *walk, text_view json, text_view object, unsigned depth) {
    size_t len = walk->column.len;
    if (depth < DEPTH_MAX && scan_begins(json, '{') && !is_whole(walk)) {
        for (struct scan each = scan_members(json); scan_next(&each); walk->column.len = len) {
            text_add(&walk->column, len > 0 ? "." : "");
            enter(walk, each.name, true);
            descend(walk, each.value, json, depth + 1);
        }
    } else if (depth < DEPTH_MAX && scan_begins(json, '[')) {
        for (struct scan each = scan_items(json); scan_next(&each);) {
            descend(walk, each.value, TEXT_NONE, depth + 1);
        }
    } else {
        text_view value = text_is(json, "null") ? TEXT_NONE : scan_text(json);
        value = walk->whole != NULL ? json : value; /* a mask replaces quotes and nulls too */
        pass(walk, (struct sim_leaf){.value = value, .is_nested = true, .object = object});
    }
}

/* Takes an object or an array, and the space after it, off the front. Empty = there is none. */
static text_view next_document(text_view *rest) {
    if (!scan_begins(*rest, '{') && !scan_begins(*rest, '[')) {
        return TEXT_NONE;
    }
    const char *start = rest->ptr, *end = start + rest->len, *after = scan_value(start, end);
    if (after == NULL) {
        return TEXT_NONE;
    }
    *rest = text_between(scan_space(after, end), end);
    return text_between(start, after);
}

/* The same, but empty unless only documents follow. */
static text_view first_document(text_view *rest) {
    text_view first = next_document(rest), others = *rest;
    while (next_document(&others).len > 0) {
    }
    return others.len == 0 ? first : TEXT_NONE;
}

static void walk_cell(struct walk walk, const char *name, text_view decoded) {
    enter(&walk, text_of(name), false);
    text_view rest = decoded, document = is_whole(&walk) ? TEXT_NONE : first_document(&rest);
    if (document.len == 0) {
        pass(&walk, (struct sim_leaf){.value = decoded});
    }
    for (; document.len > 0; document = next_document(&rest)) {
        descend(&walk, document, TEXT_NONE, 0);
    }
    text_free(&walk.column);
}

void sim_leaves_visit(const char *name, text_view decoded, sim_leaf_visitor *visit, void *ctx) {
    walk_cell((struct walk){.visit = visit, .ctx = ctx}, name, decoded);
}

/* --- masks and hashes ------------------------------------------------------------------------- */

struct masking {
    struct sim_db_cell *cell;
    const json_t *left_out;
    const char *done; /* of the cell's value */
    struct text *value;
    bool is_left_out;
};

static void mask_leaf(void *ctx, const struct sim_leaf *leaf) {
    struct masking *masking = ctx;
    if (json_object_get(masking->left_out, leaf->column) == NULL) {
        return;
    }
    if (leaf->is_nested) {
        text_put(masking->value, text_between(masking->done, leaf->value.ptr));
        text_add(masking->value, leaf->is_name ? SIM_GENERATED : "\"" SIM_GENERATED "\"");
        masking->done = leaf->value.ptr + leaf->value.len;
    } else if (leaf->is_name) {
        masking->cell->name = SIM_GENERATED;
    } else {
        masking->is_left_out = true;
    }
}

bool sim_cell_mask(struct sim_db_cell *decoded, const json_t *left_out, struct text *buffer) {
    text_view value = decoded->value;
    struct masking masking = {decoded, left_out, value.ptr, buffer, false};
    walk_cell((struct walk){mask_leaf, &masking, left_out, {0}}, decoded->name, value);
    if (buffer->len > 0) {
        text_put(buffer, text_between(masking.done, value.ptr + value.len));
        decoded->value = text_all(buffer);
    }
    return !masking.is_left_out;
}

/* 0 for a value that is left out. */
static uint64_t hash_json(text_view json, unsigned depth) {
    uint64_t hash = json.len > 0 ? (unsigned char)json.ptr[0] : 0;
    if (depth < DEPTH_MAX && scan_begins(json, '{')) {
        for (struct scan each = scan_members(json); scan_next(&each);) {
            uint64_t member = hash_json(each.value, depth + 1);
            hash += member == 0 ? 0 : wg_hash_bytes(each.name.ptr, each.name.len, member);
        }
    } else if (depth < DEPTH_MAX && scan_begins(json, '[')) {
        for (struct scan each = scan_items(json); scan_next(&each);) {
            hash = wg_hash_mix(hash, hash_json(each.value, depth + 1));
        }
    } else {
        hash = text_is(json, "\"" SIM_GENERATED "\"") ? 0 : wg_hash_bytes(json.ptr, json.len, 0);
    }
    return hash;
}

uint64_t sim_value_hash(text_view decoded) {
    uint64_t hash = 1;
    if (decoded.ptr == NULL) {
        return hash;
    }
    text_view rest = decoded, document = first_document(&rest);
    if (document.len == 0) {
        return wg_hash_bytes(decoded.ptr, decoded.len, 0);
    }
    for (; document.len > 0; document = next_document(&rest)) {
        hash = wg_hash_mix(hash, hash_json(document, 0));
    }
    return hash;
}

int64_t sim_nth_number(text_view value, size_t index) {
    text_view digits = scan_begins(value, '-') ? TEXT_NONE : sim_next_digits(&value);
    for (; index > 0 && digits.len > 0; index--) {
        digits = sim_next_digits(&value);
    }
    while (scan_begins(digits, '0')) {
        digits = (text_view){digits.ptr + 1, digits.len - 1};
    }
    return scan_int_or(digits, 0);
}
