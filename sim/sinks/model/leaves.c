/* See leaves.h. */
#include "sim/sinks/model/leaves.h"

#include "exporters/common/json_scan.h"

#include <ctype.h>

enum { DEPTH_MAX = 24, NAME_WIDTH = 100 };

struct walk {
    sim_leaf_visitor *visit;
    void *ctx;
    struct text column;
};

static void pass(struct walk *walk, struct sim_leaf leaf) {
    leaf.column = text_terminate(&walk->column);
    walk->visit(walk->ctx, &leaf);
}

/* Digits after a letter are a part of the name, as in `sha256`, and so is a field's number. */
static void enter(struct walk *walk, text_view name, bool is_nested) {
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
    if (depth < DEPTH_MAX && scan_begins(json, '{')) {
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

static bool has_only_documents(text_view rest) {
    bool has_some = false;
    while (next_document(&rest).len > 0) {
        has_some = true;
    }
    return has_some && rest.len == 0;
}

void sim_leaves_visit(const char *name, text_view decoded, sim_leaf_visitor *visit, void *ctx) {
    struct walk walk = {.visit = visit, .ctx = ctx};
    enter(&walk, text_of(name), false);
    if (has_only_documents(decoded)) {
        for (text_view document; (document = next_document(&decoded)).len > 0;) {
            descend(&walk, document, TEXT_NONE, 0);
        }
    } else {
        pass(&walk, (struct sim_leaf){.value = decoded});
    }
    text_free(&walk.column);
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
