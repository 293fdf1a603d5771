/* See sim_store.h. Objects and unfinished uploads are rows of one sorted table each: a run has some
 * hundreds of them.
 *
 * Always: an object is whole or not there; the last write of a name counts; a list is in the order
 * of names; each broker's large objects travel one after the other, so that backups take time.
 */
#include "sim/world/sim_store.h"

#include "sim/base/memory.h"
#include "sim/base/scratch.h"
#include "sim/world/disk_excerpt.h"
#include "sim/world/fact_hash.h"
#include "sim/world/kernel/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SITE_LATENCY 1u
#define SITE_DAMAGED_BYTE 11u /* the lower ones: store_faults.c */
#define PAGE 1000u
#define SMALL_BYTES 16384u /* manifests and the like do not wait behind segments */
#define LEAST_PADDING (256u << 10) /* fewer zeros at the end of a response are ordinary bytes */
#define RESIDENT_BYTES (64u << 20)
#define FORCED_RESIDENT_BYTES (8u << 10)

struct part {
    struct wg_buf *buf; /* may be an excerpt; NULL = not sent yet */
    uint32_t len;
};

/* The latest excerpts, which stay in memory because checkers read a backup when it completes. */
struct recent {
    struct wg_buf **items; /* oldest first */
    uint32_t count, capacity;
    uint64_t bytes;
};

/* An object, or an upload that will be one. */
struct object {
    char *name;
    uint64_t number; /* of its last write, or of the upload */
    struct part *parts;
    uint32_t part_count;
    uint64_t damaged; /* 1 + where a byte is wrong; 0 = nowhere */
};

struct objects {
    struct object *rows;
    uint32_t count, capacity;
};

struct sim_store {
    struct sim_store_options options;
    struct sim_stream stream, bad_luck;
    struct sim_store_faults faults;
    uint64_t counts[SIM_STORE_MISHAPS];
    struct objects objects; /* by name */
    struct objects uploads; /* by number */
    uint64_t last_number;
    struct line {
        wg_time busy_until, slowed_until;
        wg_time long_until; /* when the last upload of a minute or more arrives */
    } * lines; /* by broker */
    void (*fact)(void *ctx, const struct sim_fact *fact);
    void *ctx;
    struct wg_env *env; /* of a writer; allocates what is read */
    struct recent recent;
    wg_time troubled_until;
};

struct sim_store *sim_store_new(const struct sim_store_options *options, uint32_t brokers,
                                struct sim_choices *choices,
                                void (*fact)(void *ctx, const struct sim_fact *fact), void *ctx) {
    struct sim_store *store = sim_must_zeros(sizeof *store);
    store->options = *options;
    store->fact = fact;
    store->ctx = ctx;
    store->lines = sim_must_zeros(brokers * sizeof *store->lines);
    sim_stream_init(&store->stream, choices, SIM_CONCERN_SINK, UINT32_MAX);
    sim_stream_init(&store->bad_luck, choices, SIM_CONCERN_SINK, UINT32_MAX - 1);
    return store;
}

static void add_recent(struct recent *recent, struct wg_buf *excerpt) {
    uint64_t bytes = sim_excerpt_resident_bytes(excerpt);
    if (bytes == 0) {
        return;
    }
    if (recent->count == recent->capacity) {
        recent->capacity = 2 * recent->capacity + 64;
        recent->items = sim_must_realloc(recent->items, recent->capacity * sizeof(struct wg_buf *));
    }
    recent->items[recent->count++] = wg_buf_ref(excerpt);
    recent->bytes += bytes;
    uint64_t most = sim_spill_threshold(RESIDENT_BYTES, FORCED_RESIDENT_BYTES);
    uint32_t old = 0;
    for (; old < recent->count && recent->bytes > most; old++) {
        recent->bytes -= sim_excerpt_resident_bytes(recent->items[old]);
        if (recent->items[old]->refs > 1) { /* else its object is gone */
            sim_excerpt_seal(recent->items[old]);
        }
        wg_buf_unref(recent->items[old]);
    }
    if (old > 0) {
        recent->count -= old;
        memmove(recent->items, recent->items + old, recent->count * sizeof(struct wg_buf *));
    }
}

static struct part keep(struct sim_store *store, struct wg_buf *content) {
    if (sim_is_excerpt(content)) {
        add_recent(&store->recent, content);
    } else {
        store->env = content->env;
    }
    return (struct part){wg_buf_ref(content), content->len};
}

static void read_content(struct wg_buf *content, uint64_t offset, uint8_t *out, uint64_t len) {
    if (sim_is_excerpt(content)) {
        sim_excerpt_read(content, offset, out, len);
    } else {
        memcpy(out, content->bytes + offset, len);
    }
}

static uint64_t digest_of(struct wg_buf *content) {
    uint8_t ends[SIM_FACT_HASH_HEAD + SIM_FACT_HASH_TAIL];
    uint32_t len = content->len;
    if (len <= sizeof ends) {
        read_content(content, 0, ends, len);
        return sim_fact_digest(ends, len);
    }
    uint8_t *tail = ends + SIM_FACT_HASH_HEAD;
    read_content(content, 0, ends, SIM_FACT_HASH_HEAD);
    read_content(content, content->len - SIM_FACT_HASH_TAIL, tail, SIM_FACT_HASH_TAIL);
    return sim_fact_digest_ends(ends, tail, content->len);
}

/* --- tables ----------------------------------------------------------------------------------- */

static void drop_parts(struct object *object) {
    for (uint32_t i = 0; i < object->part_count; i++) {
        wg_buf_unref(object->parts[i].buf);
    }
    free(object->parts);
    object->parts = NULL;
    object->part_count = 0;
}

static struct object *insert(struct objects *table, uint32_t at, const char *name) {
    if (table->count == table->capacity) {
        table->capacity = table->capacity == 0 ? 64 : 2 * table->capacity;
        table->rows = sim_must_realloc(table->rows, table->capacity * sizeof *table->rows);
    }
    struct object *row = &table->rows[at];
    memmove(row + 1, row, (table->count++ - at) * sizeof *row);
    *row = (struct object){.name = sim_must_alloc(strlen(name) + 1)};
    memcpy(row->name, name, strlen(name) + 1);
    return row;
}

static void remove_row(struct objects *table, struct object *row) {
    uint32_t at = (uint32_t)(row - table->rows);
    drop_parts(row);
    free(row->name);
    memmove(row, row + 1, (--table->count - at) * sizeof *row);
}

static void free_table(struct objects *table) {
    while (table->count > 0) {
        remove_row(table, &table->rows[table->count - 1]);
    }
    free(table->rows);
}

void sim_store_free(struct sim_store *store) {
    if (store != NULL) {
        free_table(&store->objects);
        free_table(&store->uploads);
        for (uint32_t i = 0; i < store->recent.count; i++) {
            wg_buf_unref(store->recent.items[i]);
        }
        free(store->recent.items);
        free(store->lines);
        free(store);
    }
}

/* The first row whose name is not before `name`. */
static uint32_t place_of(const struct objects *table, const char *name) {
    uint32_t low = 0;
    uint32_t high = table->count;
    while (low < high) {
        uint32_t middle = (low + high) / 2;
        if (strcmp(table->rows[middle].name, name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static struct object *find(const struct objects *table, const char *name) {
    uint32_t at = place_of(table, name);
    bool there = at < table->count && strcmp(table->rows[at].name, name) == 0;
    return there ? &table->rows[at] : NULL;
}

static struct object *find_upload(const struct sim_store *store, uint64_t number) {
    for (uint32_t i = 0; i < store->uploads.count; i++) {
        if (store->uploads.rows[i].number == number) {
            return &store->uploads.rows[i];
        }
    }
    return NULL;
}

/* Takes over the parts. */
static void write_object(struct sim_store *store, const char *name, struct part *parts,
                         uint32_t count) {
    struct object *object = find(&store->objects, name);
    if (object == NULL) {
        object = insert(&store->objects, place_of(&store->objects, name), name);
    }
    drop_parts(object);
    object->parts = parts;
    object->part_count = count;
    object->damaged = 0;
    object->number = ++store->last_number;
}

/* --- what is asked for ------------------------------------------------------------------------ */

static enum wg_store_result put(struct sim_store *store, struct sim_errand *errand) {
    const struct wg_store_call *call = &errand->call;
    const struct object *object = find(&store->objects, call->key);
    if (call->if_absent && object != NULL) {
        return WG_STORE_EXISTS;
    }
    if (call->if_version != NULL && object == NULL) {
        return WG_STORE_NOT_FOUND;
    }
    if (call->if_version != NULL && strtoull(call->if_version, NULL, 10) != object->number) {
        return WG_STORE_EXISTS;
    }
    struct part *parts = sim_must_alloc(sizeof *parts);
    parts[0] = keep(store, call->content);
    write_object(store, call->key, parts, 1);
    return WG_STORE_OK;
}

static enum wg_store_result add_part(struct sim_store *store, const struct wg_store_call *call) {
    struct object *upload = find_upload(store, call->upload);
    if (upload == NULL || call->part == 0) {
        return WG_STORE_NOT_FOUND;
    }
    if (call->part > upload->part_count) {
        upload->parts = sim_must_realloc(upload->parts, call->part * sizeof *upload->parts);
        memset(upload->parts + upload->part_count, 0,
               (call->part - upload->part_count) * sizeof *upload->parts);
        upload->part_count = call->part;
    }
    wg_buf_unref(upload->parts[call->part - 1].buf);
    upload->parts[call->part - 1] = keep(store, call->content);
    return WG_STORE_OK;
}

static enum wg_store_result finish(struct sim_store *store, const struct wg_store_call *call) {
    struct object *upload = find_upload(store, call->upload);
    bool whole = upload != NULL && upload->part_count == call->part;
    for (uint32_t i = 0; whole && i < upload->part_count; i++) {
        whole = upload->parts[i].buf != NULL;
    }
    if (!whole) {
        return WG_STORE_NOT_FOUND;
    }
    write_object(store, call->key, upload->parts, upload->part_count);
    upload->parts = NULL;
    upload->part_count = 0;
    remove_row(&store->uploads, upload);
    return WG_STORE_OK;
}

static uint64_t size_of_object(const struct object *object) {
    uint64_t size = 0;
    for (uint32_t i = 0; i < object->part_count; i++) {
        size += object->parts[i].len;
    }
    return size;
}

/* Bytes from..end, which the object has. */
static void copy_bytes(const struct object *object, uint64_t from, uint64_t end, uint8_t *out) {
    uint64_t at = 0;
    for (uint32_t i = 0; i < object->part_count; i++) {
        const struct part *part = &object->parts[i];
        uint64_t first = from > at ? from : at;
        uint64_t last = end < at + part->len ? end : at + part->len;
        if (first < last) {
            read_content(part->buf, first - at, out + (first - from), last - first);
        }
        at += part->len;
    }
}

/* A place in from..end from which on that range has only zeros. */
static uint64_t data_end(const struct object *object, uint64_t from, uint64_t end) {
    uint64_t found = from;
    for (uint64_t i = 0, at = 0; i < object->part_count && at < end; at += object->parts[i++].len) {
        struct wg_buf *part = object->parts[i].buf;
        uint64_t filled = sim_is_excerpt(part) ? sim_excerpt_data_end(part) : part->len;
        found = filled > 0 && at + filled > found ? at + filled : found;
    }
    return found < end ? found : end;
}

/* The empty part of a segment is only padding. Where that begins depends on the bytes alone, so it
 * is the same without shared buffers. */
static struct wg_buf *read_range(const struct sim_store *store, const struct object *object,
                                 uint64_t from, uint64_t end) {
    uint32_t len = (uint32_t)(end - from), used = (uint32_t)(data_end(object, from, end) - from);
    struct wg_buf *read = wg_buf_new(store->env, len - used < LEAST_PADDING ? len : used);
    copy_bytes(object, from, from + read->len, read->bytes);
    while (used > 0 && read->bytes[used - 1] == 0) {
        used--;
    }
    if (len - used < LEAST_PADDING) {
        return read;
    }
    struct wg_buf *data = wg_buf_copy(store->env, read->bytes, used);
    wg_buf_unref(read);
    return sim_excerpt_padded(data, len);
}

/* No text of ours has such a byte, so it is noticed in manifests too. */
static void damage(const struct sim_store *store, struct wg_buf **content, uint64_t at) {
    if (sim_is_excerpt(*content)) {
        struct wg_buf *whole = wg_buf_new(store->env, (*content)->len);
        sim_excerpt_read(*content, 0, whole->bytes, whole->len);
        wg_buf_unref(*content);
        *content = whole;
    }
    (*content)->bytes[at] ^= 0x80;
}

static enum wg_store_result get(const struct sim_store *store, struct sim_errand *errand) {
    const struct wg_store_call *call = &errand->call;
    const struct object *object = find(&store->objects, call->key);
    if (object == NULL) {
        return WG_STORE_NOT_FOUND;
    }
    uint64_t size = size_of_object(object);
    uint64_t end = call->offset + call->length < size ? call->offset + call->length : size;
    uint64_t from = call->offset < end ? call->offset : end;
    struct wg_buf *content = read_range(store, object, from, end);
    if (object->damaged > from && object->damaged <= end) {
        damage(store, &content, object->damaged - 1 - from);
    }
    errand->answer.content = content;
    snprintf(errand->version, sizeof errand->version, "%llu", (unsigned long long)object->number);
    errand->answer.version = errand->version;
    return WG_STORE_OK;
}

/* The names are copied: objects may go while they travel. */
static void list(const struct sim_store *store, struct sim_errand *errand) {
    const struct wg_store_call *call = &errand->call;
    size_t len = strlen(call->key);
    const char *after = call->after == NULL ? "" : call->after;
    uint32_t first = place_of(&store->objects, strcmp(after, call->key) > 0 ? after : call->key);
    uint32_t end = first;
    uint32_t page = store->options.page_size != 0 ? store->options.page_size : PAGE;
    size_t bytes = 0;
    if (first < store->objects.count && strcmp(store->objects.rows[first].name, after) == 0) {
        first = ++end;
    }
    while (end < store->objects.count && end - first < page &&
           strncmp(store->objects.rows[end].name, call->key, len) == 0) {
        bytes += strlen(store->objects.rows[end++].name) + 1;
    }
    char *texts = sim_must_alloc(bytes + 1);
    errand->names = sim_must_alloc((end - first + 1) * sizeof *errand->names);
    errand->answer.name_count = end - first;
    errand->answer.names = errand->names;
    errand->answer.more = end < store->objects.count && end - first == page &&
                          strncmp(store->objects.rows[end].name, call->key, len) == 0;
    errand->names[end - first] = texts; /* to be freed */
    for (uint32_t i = first; i < end; i++) {
        size_t size = strlen(store->objects.rows[i].name) + 1;
        memcpy(texts, store->objects.rows[i].name, size);
        errand->names[i - first] = texts;
        texts += size;
    }
}

static enum wg_store_result carry_out(struct sim_store *store, struct sim_errand *errand) {
    const struct wg_store_call *call = &errand->call;
    struct object *row;
    switch (call->kind) {
    case WG_STORE_PUT:
        return put(store, errand);
    case WG_STORE_BEGIN:
        row = insert(&store->uploads, store->uploads.count, call->key);
        row->number = errand->answer.upload = ++store->last_number;
        return WG_STORE_OK;
    case WG_STORE_PART:
        return add_part(store, call);
    case WG_STORE_FINISH:
        return finish(store, call);
    case WG_STORE_ABORT:
        row = find_upload(store, call->upload);
        if (row != NULL) {
            remove_row(&store->uploads, row);
        }
        return WG_STORE_OK;
    case WG_STORE_GET:
        return get(store, errand);
    case WG_STORE_LIST:
        list(store, errand);
        return WG_STORE_OK;
    case WG_STORE_DELETE:
        row = find(&store->objects, call->key);
        if (row != NULL) {
            remove_row(&store->objects, row);
        }
        return WG_STORE_OK;
    }
    return WG_STORE_DENIED;
}

/* --- what judges see -------------------------------------------------------------------------- */

void sim_store_look(const struct sim_store *store, const char *prefix,
                    void (*each)(void *ctx, const char *name, uint64_t size, bool damaged),
                    void *ctx) {
    size_t len = strlen(prefix);
    for (uint32_t i = place_of(&store->objects, prefix);
         i < store->objects.count && strncmp(store->objects.rows[i].name, prefix, len) == 0; i++) {
        const struct object *object = &store->objects.rows[i];
        each(ctx, object->name, size_of_object(object), object->damaged != 0);
    }
}

uint64_t sim_store_read(const struct sim_store *store, const char *name, uint64_t offset, void *out,
                        uint64_t len) {
    const struct object *object = find(&store->objects, name);
    uint64_t size = object == NULL ? 0 : size_of_object(object);
    if (offset >= size) {
        return 0;
    }
    len = len < size - offset ? len : size - offset;
    copy_bytes(object, offset, offset + len, out);
    return len;
}

/* --- what goes wrong -------------------------------------------------------------------------- */

void sim_store_set_faults(struct sim_store *store, const struct sim_store_faults *faults) {
    store->faults = *faults;
}

uint64_t sim_store_count(const struct sim_store *store, enum sim_store_mishap mishap) {
    return store->counts[mishap];
}

wg_time sim_store_troubled_until(const struct sim_store *store) { return store->troubled_until; }

static wg_time note_trouble(struct sim_store *store, struct sim_errand *errand, bool troubled,
                            wg_time until) {
    errand->is_hit |= troubled;
    if (troubled && until > store->troubled_until) {
        store->troubled_until = until;
    }
    return until;
}

/* A call that was carried out has met a fault. Returns whether there was anything to damage. */
static bool spoil(struct sim_store *store, struct sim_errand *errand) {
    struct wg_buf *read = errand->answer.content;
    struct object *written = read != NULL ? NULL : find(&store->objects, errand->call.key);
    uint64_t size = read != NULL ? read->len : written == NULL ? 0 : size_of_object(written);
    if (size == 0) {
        return false;
    }
    uint64_t at = sim_choose(&store->bad_luck, SITE_DAMAGED_BYTE, (uint32_t)size);
    if (read != NULL) {
        damage(store, &errand->answer.content, at);
    } else {
        written->damaged = at + 1;
    }
    store->counts[SIM_STORE_DAMAGES]++;
    return true;
}

/* The caller learns no more than that. */
static void refuse(struct sim_errand *errand, const struct sim_store_refusal *refusal) {
    wg_buf_unref(errand->answer.content);
    errand->answer = (struct wg_store_answer){
        .call_id = errand->call.call_id, .result = refusal->result, .reason = refusal->reason};
}

/* --- the way there and back ------------------------------------------------------------------- */

static wg_time travel(struct sim_store *store, struct sim_errand *errand, uint64_t bytes,
                      wg_time now) {
    struct line *line = &store->lines[errand->node];
    wg_time latency =
        store->options.latency.base / 2 +
        sim_exponential(&store->stream, SITE_LATENCY, store->options.latency.jitter / 2);
    uint64_t pace = store->options.bytes_per_second;
    if (store->faults.bytes_per_second != 0 && store->faults.bytes_per_second < pace) {
        pace = store->faults.bytes_per_second;
    }
    bool slow = store->faults.latency > 0 || pace < store->options.bytes_per_second;
    store->counts[SIM_STORE_IS_SLOW] += slow ? 1 : 0;
    wg_time needed = (wg_time)(bytes * (uint64_t)WG_SECOND / pace);
    latency += store->faults.latency / 2;
    if (bytes <= SMALL_BYTES) {
        return note_trouble(store, errand, slow,
                            now + needed + latency); /* on its own connection */
    }
    wg_time start = line->busy_until > now ? line->busy_until : now;
    wg_time healed = store->faults.slow_until > start ? store->faults.slow_until : start;
    wg_time usual = (wg_time)(bytes * (uint64_t)WG_SECOND / store->options.bytes_per_second);
    bool outlasts_fault = store->faults.slow_until != 0 && start + needed - usual > healed;
    line->busy_until = outlasts_fault ? healed + usual : start + needed;
    bool is_upload = errand->call.content != NULL; /* a response has none */
    if (is_upload && line->busy_until + latency - start >= WG_MINUTE) {
        line->long_until = line->busy_until + latency;
    }
    line->slowed_until = slow ? line->busy_until : line->slowed_until;
    return note_trouble(store, errand, slow || line->slowed_until > now,
                        line->busy_until + latency);
}

bool sim_store_has_long_upload(const struct sim_store *store, wg_node_id node, wg_time now) {
    return store->lines[node].long_until >= now;
}

static const char *copy(char **at, const char *text) {
    if (text == NULL) {
        return NULL;
    }
    size_t size = strlen(text) + 1;
    char *to = *at;
    memcpy(to, text, size);
    *at += size;
    return to;
}

static size_t size_of(const char *text) { return text == NULL ? 0 : strlen(text) + 1; }

struct sim_errand *sim_store_send(struct sim_store *store, wg_node_id node,
                                  wg_partition_id partition, const struct wg_store_call *call,
                                  wg_time now, wg_time *ret_at) {
    struct sim_errand *errand = sim_must_zeros(sizeof *errand);
    errand->call = *call;
    errand->node = node;
    errand->partition = partition;
    errand->answer.call_id = call->call_id;
    char *at = errand->texts =
        sim_must_alloc(size_of(call->key) + size_of(call->after) + size_of(call->if_version) + 1);
    errand->call.key = copy(&at, call->key);
    errand->call.after = copy(&at, call->after);
    errand->call.if_version = copy(&at, call->if_version);
    *ret_at = travel(store, errand, call->content == NULL ? 0 : call->content->len, now);
    return errand;
}

static void tell(struct sim_store *store, const struct sim_errand *errand,
                 enum wg_store_result result, bool damaged, wg_time now) {
    struct wg_buf *content =
        errand->call.content != NULL ? errand->call.content : errand->answer.content;
    struct sim_fact fact = {.kind = SIM_FACT_OBJECT,
                            .node = errand->node,
                            .partition = errand->partition,
                            .at = now,
                            .a = errand->call.kind,
                            .b = (uint64_t)result,
                            .c = content == NULL ? 0 : content->len,
                            .d = content == NULL ? 0 : digest_of(content),
                            .ptr = errand->call.key,
                            .len = (uint32_t)strlen(errand->call.key),
                            .more = damaged};
    store->fact(store->ctx, &fact);
}

wg_time sim_store_do(struct sim_store *store, struct sim_errand *errand, wg_time now) {
    static const char *const reasons[] = {NULL, "there is no such object or upload",
                                          "there is another one", "it is not allowed"};
    enum sim_store_mishap mishap =
        sim_store_mishap(&store->faults, &store->bad_luck, &errand->call);
    struct sim_store_refusal refusal = sim_store_refusal(mishap);
    bool is_done = refusal.result == WG_STORE_OK || mishap == SIM_STORE_LOSES_ANSWER;
    enum wg_store_result result = is_done ? carry_out(store, errand) : refusal.result;
    errand->done = true;
    bool damaged =
        mishap == SIM_STORE_DAMAGES && result == WG_STORE_OK && spoil(store, errand);
    tell(store, errand, result, damaged, now);
    if (refusal.result == WG_STORE_OK) {
        errand->answer.result = result;
        errand->answer.reason = reasons[result];
    } else {
        store->counts[mishap]++;
        refuse(errand, &refusal);
    }
    wg_buf_unref(errand->call.content);
    errand->call.content = NULL;
    uint64_t bytes = errand->answer.content == NULL ? 0 : errand->answer.content->len;
    return note_trouble(store, errand, mishap != SIM_STORE_GOES_WELL,
                        refusal.after + travel(store, errand, bytes, now));
}

void sim_errand_free(struct sim_errand *errand) {
    wg_buf_unref(errand->call.content);
    wg_buf_unref(errand->answer.content);
    if (errand->names != NULL) {
        free((void *)(uintptr_t)errand->names[0]);
    }
    free(errand->names);
    free(errand->texts);
    free(errand);
}
