/* See mem_store.h. */
#include "tests/lib/mem_store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_OBJECTS = 4096, MAX_UPLOADS = 64, MAX_PARTS = 64, PAGE = 3, NAME_BYTES = 512 };

struct object {
    char *name;
    struct wg_buf *content;
    uint64_t version;
};

struct upload {
    uint64_t id;
    char name[NAME_BYTES];
    struct wg_buf *parts[MAX_PARTS];
};

struct mem_store {
    struct wg_env *env;
    struct object objects[MAX_OBJECTS]; /* in byte order */
    uint32_t count;
    struct upload uploads[MAX_UPLOADS];
    uint64_t last_id, last_version;
    enum mem_store_fault fault;
    uint32_t nth, fail_count, calls;
    bool simple;
    struct wg_store_call late;
    char late_key[NAME_BYTES], late_version[32];
    bool has_late;
    const char *names[PAGE];
    char version[32];
    struct wg_buf *content;
};

static void check(bool condition, const char *what) {
    if (!condition) {
        fprintf(stderr, "mem_store: %s\n", what);
        abort();
    }
}

struct mem_store *mem_store_new(struct wg_env *env) {
    struct mem_store *store = calloc(1, sizeof *store);
    check(store != NULL, "out of memory");
    store->env = env;
    return store;
}

static uint32_t place_of(const struct mem_store *store, const char *key) {
    uint32_t at = 0;
    while (at < store->count && strcmp(store->objects[at].name, key) < 0) {
        at++;
    }
    return at;
}

static struct object *find(const struct mem_store *store, const char *key) {
    uint32_t at = place_of(store, key);
    bool found = at < store->count && strcmp(store->objects[at].name, key) == 0;
    return found ? (struct object *)(uintptr_t)&store->objects[at] : NULL;
}

void mem_store_delete(struct mem_store *store, const char *key) {
    struct object *object = find(store, key);
    if (object != NULL) {
        free(object->name);
        wg_buf_unref(object->content);
        uint32_t at = (uint32_t)(object - store->objects);
        store->count--;
        memmove(object, object + 1, (store->count - at) * sizeof *object);
    }
}

static void put(struct mem_store *store, const char *key, struct wg_buf *content) {
    mem_store_delete(store, key);
    check(store->count < MAX_OBJECTS, "too many objects");
    uint32_t at = place_of(store, key);
    memmove(&store->objects[at + 1], &store->objects[at],
            (store->count - at) * sizeof store->objects[0]);
    store->objects[at] = (struct object){strdup(key), wg_buf_ref(content), ++store->last_version};
    store->count++;
}

void mem_store_put(struct mem_store *store, const char *key, const char *text) {
    struct wg_buf *content = wg_buf_copy(store->env, text, (uint32_t)strlen(text));
    put(store, key, content);
    wg_buf_unref(content);
}

/* --- calls ------------------------------------------------------------------------------------ */

static uint8_t do_put(struct mem_store *store, const struct wg_store_call *call) {
    const struct object *object = find(store, call->key);
    if (!store->simple && call->if_absent && object != NULL) {
        return WG_STORE_EXISTS;
    }
    if (!store->simple && call->if_version != NULL) {
        if (object == NULL) {
            return WG_STORE_NOT_FOUND;
        }
        if (strtoull(call->if_version, NULL, 10) != object->version) {
            return WG_STORE_EXISTS;
        }
    }
    put(store, call->key, call->content);
    return WG_STORE_OK;
}

static struct upload *upload_of(struct mem_store *store, uint64_t id) {
    uint32_t i = 0;
    while (i < MAX_UPLOADS && store->uploads[i].id != id) {
        i++;
    }
    return i < MAX_UPLOADS ? &store->uploads[i] : NULL;
}

static void end_upload(struct upload *upload) {
    for (uint32_t i = 0; i < MAX_PARTS; i++) {
        wg_buf_unref(upload->parts[i]);
    }
    memset(upload, 0, sizeof *upload);
}

static uint8_t finish(struct mem_store *store, const struct wg_store_call *call) {
    struct upload *upload = upload_of(store, call->upload);
    if (upload == NULL) {
        return WG_STORE_NOT_FOUND;
    }
    uint32_t len = 0;
    for (uint32_t i = 0; i < call->part; i++) {
        check(upload->parts[i] != NULL, "a part is missing");
        check(i + 1 == call->part || upload->parts[i]->len == upload->parts[0]->len, "part size");
        len += upload->parts[i]->len;
    }
    struct wg_buf *whole = wg_buf_new(store->env, len);
    len = 0;
    for (uint32_t i = 0; i < call->part; i++) {
        memcpy(whole->bytes + len, upload->parts[i]->bytes, upload->parts[i]->len);
        len += upload->parts[i]->len;
    }
    put(store, upload->name, whole);
    wg_buf_unref(whole);
    end_upload(upload);
    return WG_STORE_OK;
}

static uint8_t do_upload(struct mem_store *store, const struct wg_store_call *call,
                         struct wg_store_answer *answer) {
    struct upload *upload = upload_of(store, call->kind == WG_STORE_BEGIN ? 0 : call->upload);
    if (upload == NULL) {
        return WG_STORE_NOT_FOUND;
    }
    if (call->kind == WG_STORE_BEGIN) {
        answer->upload = upload->id = ++store->last_id;
        snprintf(upload->name, NAME_BYTES, "%s", call->key);
    } else if (call->kind == WG_STORE_PART) {
        check(call->part >= 1 && call->part <= MAX_PARTS, "number of a part");
        wg_buf_unref(upload->parts[call->part - 1]);
        upload->parts[call->part - 1] = wg_buf_ref(call->content);
    } else {
        end_upload(upload);
    }
    return WG_STORE_OK;
}

static uint8_t get(struct mem_store *store, const struct wg_store_call *call,
                   struct wg_store_answer *answer) {
    const struct object *object = find(store, call->key);
    if (object == NULL) {
        return WG_STORE_NOT_FOUND;
    }
    uint64_t len = object->content->len;
    uint64_t left = call->offset < len ? len - call->offset : 0;
    left = left < call->length ? left : call->length;
    const uint8_t *from = left > 0 ? object->content->bytes + call->offset : NULL;
    store->content = wg_buf_copy(store->env, from, (uint32_t)left);
    answer->content = store->content;
    answer->size = store->simple ? 0 : object->content->len;
    snprintf(store->version, sizeof store->version, "%llu", (unsigned long long)object->version);
    answer->version = store->simple ? NULL : store->version;
    return WG_STORE_OK;
}

static uint8_t list(struct mem_store *store, const struct wg_store_call *call,
                    struct wg_store_answer *answer) {
    for (uint32_t i = 0; i < store->count; i++) {
        const char *name = store->objects[i].name;
        if (strncmp(name, call->key, strlen(call->key)) == 0 && strcmp(name, call->after) > 0) {
            answer->more = answer->name_count == PAGE;
            if (answer->more) {
                break;
            }
            store->names[answer->name_count++] = name;
        }
    }
    answer->names = store->names;
    return WG_STORE_OK;
}

static uint8_t serve(struct mem_store *store, const struct wg_store_call *call,
                     struct wg_store_answer *answer) {
    switch (call->kind) {
    case WG_STORE_PUT:
        return do_put(store, call);
    case WG_STORE_FINISH:
        return finish(store, call);
    case WG_STORE_GET:
        return get(store, call, answer);
    case WG_STORE_LIST:
        return list(store, call, answer);
    case WG_STORE_DELETE:
        mem_store_delete(store, call->key);
        return WG_STORE_OK;
    default:
        return do_upload(store, call, answer);
    }
}

static void do_late(struct mem_store *store) {
    if (store->has_late) { /* never a GET: the content of the present answer stays */
        struct wg_store_answer nobodys = {0};
        (void)serve(store, &store->late, &nobodys);
        wg_buf_unref(store->late.content);
        store->has_late = false;
    }
}

static void keep_late(struct mem_store *store, const struct wg_store_call *call) {
    store->late = *call;
    snprintf(store->late_key, NAME_BYTES, "%s", call->key);
    store->late.key = store->late_key;
    if (call->if_version != NULL) {
        snprintf(store->late_version, sizeof store->late_version, "%s", call->if_version);
        store->late.if_version = store->late_version;
    }
    if (call->content != NULL) {
        wg_buf_ref(call->content);
    }
    store->has_late = true;
}

static void halve(struct mem_store *store, struct wg_store_answer *answer) {
    if (answer->content != NULL && store->content != NULL) {
        struct wg_buf *whole = store->content;
        store->content = wg_buf_copy(store->env, whole->bytes, whole->len / 2);
        answer->content = store->content;
        wg_buf_unref(whole);
    }
}

void mem_store_call(struct mem_store *store, const struct wg_store_call *call,
                    struct wg_store_answer *answer) {
    static const uint8_t results[] = {[MEM_STORE_BUSY] = WG_STORE_UNAVAILABLE,
                                      [MEM_STORE_LOST] = WG_STORE_UNKNOWN,
                                      [MEM_STORE_LOST_DONE] = WG_STORE_UNKNOWN,
                                      [MEM_STORE_LOST_LATE] = WG_STORE_UNKNOWN,
                                      [MEM_STORE_DENIED] = WG_STORE_DENIED};
    uint32_t number = store->calls++;
    bool fails = store->fault != MEM_STORE_SOUND && number >= store->nth &&
                 number - store->nth < store->fail_count;
    wg_buf_unref(store->content);
    store->content = NULL;
    *answer = (struct wg_store_answer){0};
    if (!fails || store->fault == MEM_STORE_LOST_DONE || store->fault == MEM_STORE_SHORT) {
        answer->result = serve(store, call, answer);
    }
    if (fails && store->fault == MEM_STORE_SHORT) {
        halve(store, answer);
        fails = false;
    }
    do_late(store);
    if (fails) {
        if (store->fault == MEM_STORE_LOST_LATE && call->kind != WG_STORE_LIST &&
            call->kind != WG_STORE_GET) {
            keep_late(store, call);
        }
        *answer = (struct wg_store_answer){.result = results[store->fault]};
    }
    answer->call_id = call->call_id;
    answer->reason = answer->result == WG_STORE_OK ? NULL : "as the test wants it";
    wg_buf_unref(call->content);
}

/* --- for tests -------------------------------------------------------------------------------- */

void mem_store_free(struct mem_store *store) {
    do_late(store);
    while (store->count > 0) {
        mem_store_delete(store, store->objects[0].name);
    }
    for (uint32_t i = 0; i < MAX_UPLOADS; i++) {
        end_upload(&store->uploads[i]);
    }
    wg_buf_unref(store->content);
    free(store);
}

void mem_store_arm(struct mem_store *store, enum mem_store_fault fault, uint32_t nth,
                   uint32_t count) {
    store->fault = fault;
    store->nth = nth;
    store->fail_count = count;
    store->calls = 0;
}

uint32_t mem_store_calls(const struct mem_store *store) { return store->calls; }
void mem_store_set_simple(struct mem_store *store, bool simple) { store->simple = simple; }
uint32_t mem_store_objects(const struct mem_store *store) { return store->count; }
const char *mem_store_name(const struct mem_store *store, uint32_t i) {
    return store->objects[i].name;
}

const struct wg_buf *mem_store_get(const struct mem_store *store, const char *key) {
    const struct object *object = find(store, key);
    return object == NULL ? NULL : object->content;
}

uint32_t mem_store_uploads(const struct mem_store *store) {
    uint32_t open = 0;
    for (uint32_t i = 0; i < MAX_UPLOADS; i++) {
        open += store->uploads[i].id != 0 ? 1 : 0;
    }
    return open;
}
