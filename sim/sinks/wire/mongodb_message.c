/* See mongodb_message.h. */
#include "sim/sinks/wire/mongodb_message.h"

#include "sim/sinks/wire/wire.h"

enum {
    ID_AT = 4,
    RESPONDS_TO_AT = 8,
    OPCODE_AT = 12,
    HEADER = 16,
    WORD = 4,
    SECTIONS_AT = HEADER + WORD,
    REPLY_BODY_AT = HEADER + 5 * WORD,
    MESSAGE_MAX = 64 << 20, /* servers accept 48 MB */
    OP_REPLY = 1,
    OP_QUERY = 2004,
    OP_COMPRESSED = 2012,
    OP_MSG = 2013,
    HAS_CHECKSUM = 1,
    MORE_TO_COME = 2,
    BODY = 0,
    SEQUENCE = 1
};

struct section {
    text_view whole; /* with its kind */
    text_view name;  /* of a sequence */
    text_view documents;
};

static text_view from(text_view bytes, size_t at) {
    return at >= bytes.len ? TEXT_NONE : (text_view){bytes.ptr + at, bytes.len - at};
}

/* --- reading ---------------------------------------------------------------------------------- */

bool sim_mongodb_is_opening(text_view bytes) {
    if (bytes.len < HEADER || sim_mongodb_length(bytes) == SIM_WIRE_MALFORMED) {
        return false;
    }
    uint32_t opcode = sim_bson_u32(bytes.ptr + OPCODE_AT);
    return (opcode == OP_QUERY || opcode == OP_MSG) &&
           sim_bson_u32(bytes.ptr + RESPONDS_TO_AT) == 0;
}

size_t sim_mongodb_length(text_view bytes) {
    if (bytes.len < HEADER) {
        return SIM_WIRE_INCOMPLETE;
    }
    size_t len = sim_bson_u32(bytes.ptr);
    if (len < SECTIONS_AT || len > MESSAGE_MAX ||
        sim_bson_u32(bytes.ptr + OPCODE_AT) == OP_COMPRESSED) {
        return SIM_WIRE_MALFORMED;
    }
    return len > bytes.len ? SIM_WIRE_INCOMPLETE : len;
}

/* False at the end, or at a malformed section, which then stays in `rest`. */
static bool take_section(text_view *rest, struct section *ret_section) {
    size_t len = rest->len <= WORD ? 0 : sim_bson_u32(rest->ptr + 1);
    if (len <= WORD || len >= rest->len || (rest->ptr[0] != BODY && rest->ptr[0] != SEQUENCE)) {
        return false;
    }
    *ret_section = (struct section){{rest->ptr, len + 1}, TEXT_NONE, {rest->ptr + 1, len}};
    if (rest->ptr[0] == SEQUENCE) {
        ret_section->documents = from(ret_section->documents, WORD);
        ret_section->name = text_cut(&ret_section->documents, '\0');
    }
    *rest = from(*rest, len + 1);
    return true;
}

static text_view take_document(text_view *rest) {
    text_view document = sim_bson_front(*rest);
    *rest = from(*rest, document.len);
    return document;
}

static text_view body_among(text_view sections) {
    text_view body = TEXT_NONE;
    uint32_t bodies = 0;
    for (struct section section; take_section(&sections, &section);) {
        if (section.whole.ptr[0] == BODY) {
            body = section.documents;
            bodies++;
        }
    }
    return sections.len == 0 && bodies == 1 ? body : TEXT_NONE;
}

struct sim_mongodb_message sim_mongodb_parse(text_view whole) {
    uint32_t opcode = sim_bson_u32(whole.ptr + OPCODE_AT), flags = sim_bson_u32(whole.ptr + HEADER);
    text_view rest = from(whole, SECTIONS_AT);
    struct sim_mongodb_message message = {.whole = whole,
                                          .id = sim_bson_u32(whole.ptr + ID_AT),
                                          .responds_to = sim_bson_u32(whole.ptr + RESPONDS_TO_AT),
                                          .is_legacy = opcode != OP_MSG};
    if (opcode == OP_MSG) {
        rest.len -= (flags & HAS_CHECKSUM) != 0 && rest.len >= WORD ? WORD : 0;
        message.more_to_come = (flags & MORE_TO_COME) != 0;
        message.sections = rest;
        message.body = body_among(rest);
    } else if (opcode == OP_QUERY) {
        text_cut(&rest, '\0'); /* the collection; two numbers follow */
        message.body = sim_bson_front(from(rest, 2 * (size_t)WORD));
    } else if (opcode == OP_REPLY) {
        message.body = sim_bson_front(from(whole, REPLY_BODY_AT));
    }
    message.body = sim_bson_is_whole(message.body) ? message.body : TEXT_NONE;
    return message;
}

size_t sim_mongodb_count_items(const struct sim_mongodb_message *message, const char *name) {
    text_view array = sim_bson_document(sim_bson_find(message->body, name));
    text_view sections = message->sections;
    size_t count = 0;
    for (struct sim_bson_field item = {0}; sim_bson_next(array, &item);) {
        count++;
    }
    for (struct section section; take_section(&sections, &section);) {
        while (text_is(section.name, name) && take_document(&section.documents).len > 0) {
            count++;
        }
    }
    return count;
}

/* --- writing ---------------------------------------------------------------------------------- */

size_t sim_mongodb_begin(struct text *out, uint32_t id, uint32_t responds_to, bool more_to_come) {
    size_t start = sim_bson_begin(out);
    sim_bson_put_u32(out, id);
    sim_bson_put_u32(out, responds_to);
    sim_bson_put_u32(out, OP_MSG);
    sim_bson_put_u32(out, more_to_come ? MORE_TO_COME : 0);
    text_put(out, (text_view){(const char[]){BODY}, 1});
    sim_bson_begin(out);
    return start;
}

void sim_mongodb_end(struct text *out, size_t start) {
    sim_bson_end(out, start + SECTIONS_AT + 1);
    sim_bson_end_length(out, start);
}

static size_t begin_copy(struct text *out, const struct sim_mongodb_message *message) {
    uint32_t flags = sim_bson_u32(message->whole.ptr + HEADER);
    size_t start = out->len;
    text_put(out, (text_view){message->whole.ptr, HEADER});
    sim_bson_put_u32(out, message->is_legacy ? flags : flags & ~(uint32_t)HAS_CHECKSUM);
    return start;
}

void sim_mongodb_put_edited(struct text *out, const struct sim_mongodb_message *message,
                            sim_bson_editor *edit, const void *context) {
    text_view body = message->body, all = message->is_legacy ? message->whole : message->sections;
    if (body.len == 0) {
        text_put(out, message->whole);
        return;
    }
    size_t start = begin_copy(out, message);
    text_put(out, text_between(message->whole.ptr + SECTIONS_AT, body.ptr));
    sim_bson_put_edited(out, body, edit, context);
    text_put(out, text_between(body.ptr + body.len, all.ptr + all.len));
    sim_bson_end_length(out, start);
}

struct item_edit {
    const char *name;
    size_t index, *passed;
    sim_mongodb_item_editor *edit;
    const void *context;
};

static bool is_next_chosen(const struct item_edit *items) {
    return (*items->passed)++ == items->index || items->index == SIM_MONGODB_EVERY_ITEM;
}

static bool edit_item(struct text *out, struct sim_bson_field item, const void *context) {
    const struct item_edit *items = context;
    if (!is_next_chosen(items) || sim_bson_document(item).len == 0) {
        return false;
    }
    sim_bson_put_name(out, item.type, item.name.ptr);
    items->edit(out, item.value, items->context);
    return true;
}

static bool edit_array(struct text *out, struct sim_bson_field field, const void *context) {
    const struct item_edit *items = context;
    return text_is(field.name, items->name) &&
           sim_bson_put_edited_field(out, field, edit_item, items);
}

static void put_edited_sequence(struct text *out, struct section section,
                                const struct item_edit *items) {
    size_t start = sim_bson_begin(out);
    text_put(out, (text_view){items->name, section.name.len + 1});
    for (text_view item; (item = take_document(&section.documents)).len > 0;) {
        if (is_next_chosen(items)) {
            items->edit(out, item, items->context);
        } else {
            text_put(out, item);
        }
    }
    text_put(out, section.documents);
    sim_bson_end_length(out, start);
}

void sim_mongodb_put_edited_item(struct text *out, const struct sim_mongodb_message *message,
                                 const char *name, size_t index, sim_mongodb_item_editor *edit,
                                 const void *context) {
    const struct item_edit items = {name, index, &(size_t){0}, edit, context};
    text_view sections = message->sections;
    if (message->body.len == 0 || message->is_legacy) {
        text_put(out, message->whole);
        return;
    }
    size_t start = begin_copy(out, message);
    for (struct section section; take_section(&sections, &section);) {
        text_put(out, (text_view){section.whole.ptr, 1});
        if (section.whole.ptr[0] == BODY) {
            sim_bson_put_edited(out, section.documents, edit_array, &items);
        } else if (text_is(section.name, name)) {
            put_edited_sequence(out, section, &items);
        } else {
            text_put(out, from(section.whole, 1));
        }
    }
    sim_bson_end_length(out, start);
}
