/* Memory, work and the message of one wg_feel. Memory is handed out in order and freed at once. */
#include "feel/value.h"

#include "waggle/env.h"

enum { ALIGNMENT = 8, LEAST_BLOCK = 8192, MAX_DETAIL = 200 };

struct wg_feel_block {
    struct wg_feel_block *next;
    size_t size;
};

void wg_feel_open(struct wg_feel *feel, struct wg_env *env, void *memory, size_t size) {
    feel->env = env;
    feel->blocks = NULL;
    feel->at = feel->end = NULL;
    if (size >= ALIGNMENT) {
        /* How much fits must not depend on the address. */
        feel->at = (uint8_t *)memory + -(uintptr_t)memory % ALIGNMENT;
        feel->end = feel->at + (size - ALIGNMENT);
    }
    feel_begin(feel);
}

static void free_since(struct wg_feel *feel, struct feel_mark mark) {
    while (feel->blocks != mark.blocks) {
        struct wg_feel_block *block = feel->blocks;
        feel->blocks = block->next;
        wg_free(feel->env, block, block->size);
    }
    feel->at = mark.at;
    feel->end = mark.end;
    feel->taken = mark.taken;
}

void wg_feel_close(struct wg_feel *feel) {
    free_since(feel, (struct feel_mark){0});
}

struct feel_mark feel_mark(const struct wg_feel *feel) {
    return (struct feel_mark){feel->blocks, feel->at, feel->end, feel->taken};
}

void feel_rewind(struct wg_feel *feel, struct feel_mark mark) {
    feel->message[0] = '\0';
    feel->failed = false;
    free_since(feel, mark);
}

void feel_begin(struct wg_feel *feel) {
    feel->message[0] = '\0';
    feel->taken = feel->steps = feel->depth = 0;
    feel->failed = false;
}

static void write_shortened(struct wg_writer *w, struct wg_bytes text) {
    uint32_t end = 0;
    while (end < text.len && end < MAX_DETAIL) {
        feel_next_character(text, &end);
    }
    wg_write_bytes(w, text.ptr, end);
    wg_write_bytes(w, "...", end < text.len ? 3 : 0);
}

void feel_explain(struct wg_feel *feel, const char *message, struct wg_bytes detail) {
    size_t used = strlen(feel->message);
    struct wg_writer w = wg_writer_on(feel->message + used, sizeof feel->message - 1 - used);
    for (; *message != '\0'; message++) {
        if (*message == '%') {
            write_shortened(&w, detail);
        } else {
            wg_write_bytes(&w, message, 1);
        }
    }
    *(w.failed ? w.start : w.at) = '\0';
}

bool feel_fail(struct wg_feel *feel, const char *message, struct wg_bytes detail) {
    if (!feel->failed) {
        feel->failed = true;
        feel_explain(feel, message, detail);
    }
    return false;
}

bool feel_spend(struct wg_feel *feel, size_t steps) {
    if (steps > WG_FEEL_MAX_STEPS - feel->steps) {
        return feel_fail(feel, "it takes more than 2,000,000 steps", FEEL_NO_DETAIL);
    }
    feel->steps += (uint32_t)steps;
    return !feel->failed;
}

void *feel_alloc(struct wg_feel *feel, size_t size) {
    size = (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    bool fits = feel->at != NULL && size <= (size_t)(feel->end - feel->at);
    if (feel->failed || size > WG_FEEL_MAX_MEMORY - feel->taken || (!fits && feel->env == NULL)) {
        feel_fail(feel, "it takes too much memory", FEEL_NO_DETAIL);
        return NULL;
    }
    if (!fits) {
        size_t bytes = size + LEAST_BLOCK + feel->taken / 4;
        struct wg_feel_block *block = wg_alloc(feel->env, bytes);
        *block = (struct wg_feel_block){feel->blocks, bytes};
        feel->blocks = block;
        feel->at = (uint8_t *)(block + 1);
        feel->end = (uint8_t *)block + bytes;
    }
    feel->taken += size;
    feel->at += size;
    return feel->at - size;
}

void *feel_copy(struct wg_feel *feel, const void *bytes, size_t size) {
    void *copy = feel_alloc(feel, size);
    return copy == NULL ? NULL : memcpy(copy, bytes, size);
}

void feel_append(struct feel_buffer *buffer, struct wg_bytes bytes) {
    if (bytes.len == 0) {
        return;
    }
    if (buffer->ptr == NULL || buffer->capacity - buffer->len < bytes.len) {
        size_t capacity = 2 * buffer->len + bytes.len + 16;
        uint8_t *grown = feel_alloc(buffer->feel, capacity);
        if (grown == NULL) {
            return;
        }
        buffer->ptr = buffer->ptr == NULL ? grown : memcpy(grown, buffer->ptr, buffer->len);
        buffer->capacity = capacity;
    }
    memcpy(buffer->ptr + buffer->len, bytes.ptr, bytes.len);
    buffer->len += bytes.len;
}
