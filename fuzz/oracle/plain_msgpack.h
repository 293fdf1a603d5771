/* MessagePack without any shortcut, as a reference for the codec. */
#ifndef FUZZ_ORACLE_PLAIN_MSGPACK_H
#define FUZZ_ORACLE_PLAIN_MSGPACK_H

#include "fuzz/oracle/draw.h"
#include "waggle/codec/msgpack.h"

struct node {
    struct wg_mp_token token;
    struct wg_bytes raw;
    struct node *children; /* of a map: key, value, key, ... */
    uint32_t count;        /* of children */
    uint32_t height;       /* levels of nodes below it */
};

/* The value at the start of `bytes`, or NULL. It may be a little deeper than the codec allows. */
const struct node *plain_parse(struct wg_bytes bytes);
bool node_is_text(const struct node *node, const char *text);
bool same_token(const struct wg_mp_token *a, const struct wg_mp_token *b);

/* With `any_width` the form is drawn, otherwise it is the shortest. */
void plain_write(struct output *out, struct wg_mp_token token, bool any_width);
static inline struct wg_mp_token number_token(enum wg_mp_kind kind, int64_t number) {
    return (struct wg_mp_token){.kind = kind, .number = number};
}
static inline struct wg_mp_token bytes_token(enum wg_mp_kind kind, struct wg_bytes bytes) {
    return (struct wg_mp_token){.kind = kind, .bytes = bytes};
}

/* No container; a payload has at most `most` bytes. */
struct wg_mp_token draw_scalar(uint32_t most);
void draw_value(struct output *out, uint32_t levels);
void draw_map(struct output *out, uint32_t levels);
/* Nested about as deeply as the codec allows. */
void draw_deep_value(struct output *out);

/* On any bytes, the codec's readers return what plain_parse does. */
void check_msgpack(struct wg_bytes bytes);

#endif
