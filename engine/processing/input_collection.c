/* Caches the input collections of multi-instance bodies (see input_collection.h). */
#include "processing/input_collection.h"

/* Above CACHE_BYTES the cache is emptied, which also drops the entries of terminated bodies. */
enum { BUCKETS = 256, CACHE_BYTES = 16 << 20 };

/* A variable as the expression saw it. */
struct input {
    struct input *next;
    uint32_t name_len, value_len; /* value_len 0 = it did not exist */
    uint8_t bytes[];              /* name, then value */
};

struct entry {
    struct entry *next;
    wg_key body;
    struct input *inputs;
    size_t size;
    uint32_t count, expression_len;
    uint32_t offsets[]; /* of each item and of the end; then the expression; then the list */
};

struct wg_input_collections {
    struct entry *buckets[BUCKETS];
    size_t bytes;
};

struct recording {
    struct wg_results *results;
    struct input *inputs;
};

static size_t input_size(size_t name_len, size_t value_len) {
    return sizeof(struct input) + name_len + value_len;
}

static void *allocate(struct wg_results *results, size_t size) {
    results->collections->bytes += size;
    return wg_alloc(results->env, size);
}

static void release(struct wg_results *results, void *memory, size_t size) {
    results->collections->bytes -= size;
    wg_free(results->env, memory, size);
}

static void free_inputs(struct wg_results *results, struct input *input) {
    while (input != NULL) {
        struct input *next = input->next;
        release(results, input, input_size(input->name_len, input->value_len));
        input = next;
    }
}

static void remove_entry(struct wg_results *results, struct entry **link) {
    struct entry *entry = *link;
    *link = entry->next;
    free_inputs(results, entry->inputs);
    release(results, entry, entry->size);
}

/* The pointer to that body's entry, or the null pointer where it would be added. */
static struct entry **link_of(struct wg_input_collections *cache, wg_key body) {
    struct entry **link = &cache->buckets[(uint64_t)body * UINT64_C(0x9E3779B97F4A7C15) >> 56];
    while (*link != NULL && (*link)->body != body) {
        link = &(*link)->next;
    }
    return link;
}

void wg_input_collection_forget(struct wg_results *results, wg_key body) {
    struct entry **link = results->collections == NULL ? NULL : link_of(results->collections, body);
    if (link != NULL && *link != NULL) {
        remove_entry(results, link);
    }
}

void wg_input_collections_free(struct wg_results *results) {
    for (uint32_t i = 0; results->collections != NULL && i < BUCKETS; i++) {
        while (results->collections->buckets[i] != NULL) {
            remove_entry(results, &results->collections->buckets[i]);
        }
    }
    wg_free(results->env, results->collections, sizeof *results->collections);
    results->collections = NULL;
}

static uint8_t *expression_of(struct entry *entry) {
    return (uint8_t *)&entry->offsets[entry->count + 1];
}

static struct wg_bytes expression_at(const struct wg_site *site) {
    return wg_model_property(site->model, site->element, WG_PROP_COLLECTION);
}

/* The expression is compared too, because a key is given out again after a rollback. */
static bool is_current(const struct wg_step *step, const struct wg_site *site,
                       struct entry *entry) {
    for (const struct input *input = entry->inputs; input != NULL; input = input->next) {
        struct wg_bytes value, name = wg_bytes_of(input->bytes, input->name_len);
        bool exists = wg_variable_find(step->state, &site->scope, name, &value);
        struct wg_bytes seen = wg_bytes_of(input->bytes + input->name_len, input->value_len);
        if (exists ? !wg_bytes_equal(value, seen) : seen.len > 0) {
            return false;
        }
    }
    return wg_bytes_equal(expression_at(site),
                          wg_bytes_of(expression_of(entry), entry->expression_len));
}

static void record_input(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    struct recording *recording = ctx;
    struct input *input = allocate(recording->results, input_size(name.len, value.len));
    *input = (struct input){recording->inputs, name.len, value.len};
    struct wg_writer out = wg_writer_on(input->bytes, name.len + value.len);
    wg_write_bytes(&out, name.ptr, name.len);
    wg_write_bytes(&out, value.ptr, value.len);
    recording->inputs = input;
}

/* NULL if `list` is no well-formed array. */
static struct entry *new_entry(struct wg_results *results, struct wg_bytes expression,
                               struct wg_bytes list) {
    struct wg_reader in = wg_reader_on(list);
    struct wg_mp_token token;
    if (!wg_mp_read(&in, &token) || token.kind != WG_MP_ARRAY || token.number > list.len) {
        return NULL;
    }
    uint32_t count = (uint32_t)token.number;
    size_t size =
        sizeof(struct entry) + ((size_t)count + 1) * sizeof(uint32_t) + expression.len + list.len;
    struct entry *entry = allocate(results, size);
    *entry = (struct entry){.size = size, .count = count, .expression_len = expression.len};
    for (uint32_t i = 0; i <= count; i++) {
        struct wg_bytes item;
        entry->offsets[i] = (uint32_t)(in.at - list.ptr);
        if (i < count && !wg_mp_skip(&in, &item)) {
            release(results, entry, size);
            return NULL;
        }
    }
    struct wg_writer out = wg_writer_on(expression_of(entry), expression.len + list.len);
    wg_write_bytes(&out, expression.ptr, expression.len);
    wg_write_bytes(&out, list.ptr, list.len);
    return entry;
}

static struct entry *evaluate(struct wg_step *step, const struct wg_site *site) {
    struct wg_results *results = step->results;
    if (results->collections != NULL && results->collections->bytes > CACHE_BYTES) {
        wg_input_collections_free(results);
    }
    if (results->collections == NULL) {
        results->collections = wg_alloc(results->env, sizeof *results->collections);
        memset(results->collections, 0, sizeof *results->collections);
    }
    struct recording recording = {.results = results};
    struct wg_site recorded = *site;
    recorded.on_read = record_input;
    recorded.on_read_ctx = &recording;
    struct wg_bytes list = wg_bytes_of("\xc0", 1);
    wg_status status = wg_evaluate_bytes(step, &recorded, WG_PROP_COLLECTION, WG_FEEL_ANY, &list);
    struct entry *entry = status == WG_OK ? new_entry(results, expression_at(site), list) : NULL;
    if (entry == NULL) {
        free_inputs(results, recording.inputs);
        return NULL;
    }
    entry->body = site->scope.scope;
    entry->inputs = recording.inputs;
    *link_of(results->collections, entry->body) = entry;
    return entry;
}

int64_t wg_input_collection(struct wg_step *step, const struct wg_site *site, int64_t place,
                            struct wg_bytes *ret_item) {
    struct wg_input_collections *cache = step->results->collections;
    struct entry *entry = cache == NULL ? NULL : *link_of(cache, site->scope.scope);
    if (entry == NULL || !is_current(step, site, entry)) {
        wg_input_collection_forget(step->results, site->scope.scope);
        entry = evaluate(step, site);
    }
    if (entry == NULL) {
        return -1;
    }
    if (place >= 1 && place <= entry->count) {
        const uint8_t *list = expression_of(entry) + entry->expression_len;
        uint32_t from = entry->offsets[place - 1];
        *ret_item = wg_bytes_of(list + from, entry->offsets[place] - from);
    }
    return entry->count;
}
