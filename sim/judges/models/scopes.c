/* See scopes.h. */
#include "sim/judges/models/scopes.h"

static const struct sim_judge_element unknown = {.id = {(const uint8_t *)"?", 1}};

void *judge_scope_find(const struct judge_scopes *scopes, wg_key key) {
    uint64_t at;
    return key > 0 && judge_map_get(&scopes->by_key, (uint64_t)key, &at)
               ? judge_deque_at(&scopes->rows, (uint32_t)at)
               : NULL;
}

void *judge_scope_add(struct judge_scopes *scopes, wg_key key, uint32_t bytes) {
    struct judge_scope *row = judge_scope_find(scopes, key);
    if (row != NULL) {
        return row;
    }
    scopes->rows.elem = bytes;
    if (scopes->free == 0) {
        judge_deque_push(&scopes->rows);
        scopes->free = scopes->rows.count;
    }
    judge_map_put(&scopes->by_key, (uint64_t)key, scopes->free - 1);
    row = judge_deque_at(&scopes->rows, scopes->free - 1);
    scopes->free = row->next_free;
    *row = (struct judge_scope){.key = key, .element = &unknown};
    return row;
}

void judge_scope_drop(struct judge_scopes *scopes, wg_key key) {
    uint64_t at;
    if (judge_map_get(&scopes->by_key, (uint64_t)key, &at)) {
        struct judge_scope *row = judge_deque_at(&scopes->rows, (uint32_t)at);
        memset(row, 0, scopes->rows.elem);
        row->next_free = scopes->free;
        scopes->free = (uint32_t)at + 1;
        judge_map_remove(&scopes->by_key, (uint64_t)key);
    }
}

void judge_scopes_free(struct judge_scopes *scopes) {
    judge_deque_free(&scopes->rows);
    judge_map_free(&scopes->by_key);
    judge_map_free(&scopes->elements);
}

static uint64_t name_of(uint64_t process, uint64_t id, bool body) {
    return judge_spread(body, judge_spread(2, process) ^ id);
}

static const struct sim_judge_element *element_in(const struct sim_judges *b,
                                                  struct judge_scopes *scopes,
                                                  const struct judge_detail *detail) {
    uint64_t at;
    for (; scopes->indexed < b->setup->element_count; scopes->indexed++) {
        const struct sim_judge_element *e = &b->setup->elements[scopes->indexed];
        judge_map_put(&scopes->elements,
                      name_of(judge_text_hash(e->process), judge_text_hash(e->id), e->body),
                      scopes->indexed);
    }
    return judge_map_get(&scopes->elements, name_of(detail->process, detail->name, detail->body),
                         &at)
               ? &b->setup->elements[at]
               : &unknown;
}

const struct sim_judge_element *judge_element_of(const struct sim_judges *b,
                                                 struct judge_scopes *scopes,
                                                 const struct judge_record *record) {
    struct judge_detail detail = judge_detail_read(record);
    return element_in(b, scopes, &detail);
}

void *judge_scope_begin(const struct sim_judges *b, struct judge_scopes *scopes,
                        const struct judge_record *record, uint32_t bytes) {
    struct judge_detail detail = judge_detail_read(record);
    struct judge_scope *row = judge_scope_add(scopes, record->key, bytes);
    row->element = element_in(b, scopes, &detail);
    row->around = detail.scope == record->key ? -1 : detail.scope;
    row->caller = detail.scope < 0 ? judge_key_in(record->value, "parentElementInstanceKey") : -1;
    return row;
}

const struct sim_judge_element *judge_element_named(const struct sim_judges *b,
                                                    struct judge_scopes *scopes, uint64_t process,
                                                    uint64_t id, bool body) {
    struct judge_detail detail = {.process = process, .name = id, .body = body};
    const struct sim_judge_element *e = element_in(b, scopes, &detail);
    return e == &unknown ? NULL : e;
}
