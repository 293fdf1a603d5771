/* See listed_documents.h. */
#include "sim/sinks/services/listed_documents.h"

enum { IS_RECORD = 1, HAS_GENERATED_ID = 2 };

static void put_field(struct text *out, text_view field) {
    text_put(out, field);
    text_put(out, (text_view){"", 1});
}

void sim_listed_add(struct text *listing, const struct sim_listed_document *document) {
    char flags = (char)((document->is_record ? IS_RECORD : 0) |
                        (document->has_generated_id ? HAS_GENERATED_ID : 0));
    text_put(listing, (text_view){&flags, 1});
    put_field(listing, document->index);
    put_field(listing, document->id);
    put_field(listing, document->source);
}

bool sim_listed_next(text_view *rest, struct sim_listed_document *ret_document) {
    if (rest->len == 0) {
        return false;
    }
    ret_document->is_record = (rest->ptr[0] & IS_RECORD) != 0;
    ret_document->has_generated_id = (rest->ptr[0] & HAS_GENERATED_ID) != 0;
    *rest = (text_view){rest->ptr + 1, rest->len - 1};
    ret_document->index = text_cut(rest, '\0');
    ret_document->id = text_cut(rest, '\0');
    ret_document->source = text_cut(rest, '\0');
    return true;
}
