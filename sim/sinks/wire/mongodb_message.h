/* Takes the messages of MongoDB's protocol apart, and writes changed copies of them. */
#ifndef SIM_WIRE_MONGODB_MESSAGE_H
#define SIM_WIRE_MONGODB_MESSAGE_H

#include "sim/sinks/wire/bson.h"

struct sim_mongodb_message {
    text_view whole;
    uint32_t id, responds_to;
    bool is_legacy;     /* OP_QUERY or OP_REPLY, which drivers still use for the handshake */
    bool more_to_come;  /* a request that gets no response, or a response that another follows */
    text_view body;     /* the command or its result; empty if the message is malformed */
    text_view sections; /* of OP_MSG */
};

/* Whether a client can begin a connection with these bytes. */
bool sim_mongodb_is_opening(text_view bytes);
/* As request_length in wire.h. A compressed message counts as malformed. */
size_t sim_mongodb_length(text_view bytes);
/* `whole` has the length that sim_mongodb_length has returned. */
struct sim_mongodb_message sim_mongodb_parse(text_view whole);

/* An OP_MSG. The fields of its body go between these two calls. */
size_t sim_mongodb_begin(struct text *out, uint32_t id, uint32_t responds_to, bool more_to_come);
void sim_mongodb_end(struct text *out, size_t start);

/* The copies have no checksum, which is optional. */
void sim_mongodb_put_edited(struct text *out, const struct sim_mongodb_message *message,
                            sim_bson_editor *edit, const void *context);

/* The items of a batch are an array in the body, or a document sequence with that name. */
size_t sim_mongodb_count_items(const struct sim_mongodb_message *message, const char *name);
#define SIM_MONGODB_EVERY_ITEM SIZE_MAX
/* Writes the document that replaces the item. */
typedef void sim_mongodb_item_editor(struct text *out, text_view item, const void *context);
void sim_mongodb_put_edited_item(struct text *out, const struct sim_mongodb_message *message,
                                 const char *name, size_t index, sim_mongodb_item_editor *edit,
                                 const void *context);

#endif
