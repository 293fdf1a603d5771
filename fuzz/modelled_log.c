/* See modelled_log.h. */
#include "fuzz/modelled_log.h"

#include "waggle/cold.h"
#include "waggle/journal/journal_verify.h"

#define PREFIX "partitions/1/raft-"

static struct model model;
static struct wg_buf *loaded[MODEL_ENTRIES];
static uint32_t loaded_count;

/* --- the host -------------------------------------------------------------------------------- */

static wg_status store_flushed(void *ctx, wg_index index) {
    ((struct model *)ctx)->stored = index;
    return WG_OK;
}

static bool write_all(struct wg_disk *disk, wg_file file, uint64_t offset,
                      struct wg_buf *const *bufs, uint32_t count, uint64_t bytes) {
    uint64_t end = offset + bytes;
    for (uint32_t i = 0; i < count; offset += bufs[i++]->len) {
        FUZZ_CHECK(model.env->disk_ops->write(disk, file, offset, bufs[i], 0, bufs[i]->len) ==
                   WG_OK);
    }
    FUZZ_CHECK(offset == end);
    return true;
}

/* A block holds the length and the bytes of each buffer. */
static struct wg_cold_run seal(struct wg_cold *cold, struct wg_buf *const *bufs, uint32_t count) {
    (void)cold;
    struct output block = {0};
    count = 1 + draw_below(count < 8 ? count : 8);
    for (uint32_t i = 0; i < count; i++) {
        put_le(&block, bufs[i]->len, 4);
        put_bytes(&block, wg_bytes_of(bufs[i]->bytes, bufs[i]->len));
    }
    return (struct wg_cold_run){wg_buf_copy(model.env, block.ptr, (uint32_t)block.len), 0,
                                (uint16_t)count};
}

static void unload(void) {
    while (loaded_count > 0) {
        wg_buf_unref(loaded[--loaded_count]);
    }
}

static struct wg_buf *const *load(struct wg_cold *cold, struct wg_buf *block) {
    (void)cold;
    unload();
    for (struct wg_reader r = wg_reader_on(wg_bytes_of(block->bytes, block->len)); r.at < r.end;) {
        uint32_t len = (uint32_t)wg_read_le(&r, 4);
        loaded[loaded_count++] = wg_buf_copy(model.env, wg_read_bytes(&r, len), len);
    }
    return loaded;
}

struct model *model_new(void) {
    static const uint32_t sizes[] = {300, 512, 512, 1100, 1100, 12000};
    static struct wg_cold cold = {.seal = seal, .load = load};
    struct model *m = &model;
    m->env = test_env_new();
    mem_disk_set_forgetful(mem_disk_new(m->env, 1U << 24), true);
    m->env->flags |= draw_one_in(4) ? draw_below(4) : 0; /* no shared bytes, no marks */
    m->env->write_all = write_all;
    cold.period = 1 + draw_below(600);
    m->env->cold = draw_one_in(2) ? &cold : NULL;
    m->options = (struct wg_log_options){
        .dir = "partitions/1", .store_last_flushed = store_flushed, .ctx = m};
    m->options.segment_bytes = DRAW_FROM(sizes);
    m->options.zeebe_version = draw_below(WG_ZEEBE_VERSION_COUNT);
    m->first = m->segments[0] = m->segment_count = 1;
    m->last = m->flushed = m->stored = 0;
    FUZZ_CHECK(model_open(m) == WG_OK);
    return m;
}

void model_close(struct model *m) {
    wg_log_close(m->log);
    m->log = NULL;
    FUZZ_CHECK(mem_disk_handles(m->env->disk) == 0);
}

wg_status model_open(struct model *m) {
    model_close(m);
    m->compacted_lowest = WG_POSITION_NONE;
    return wg_log_open(m->env, &m->options, m->stored, &m->log);
}

void model_free(struct model *m) {
    model_close(m);
    unload();
    mem_disk_free(m->env->disk);
    test_env_free(m->env);
}

/* --- files ----------------------------------------------------------------------------------- */

uint32_t model_offset(struct model *m, uint32_t segment, wg_index index) {
    uint32_t offset = WG_SEGMENT_DESCRIPTOR_BYTES;
    for (wg_index i = m->segments[segment]; i < index; i++) {
        offset += model_at(m, i)->frame.len;
    }
    return offset;
}

uint32_t model_files(struct model *m, uint64_t ids[MODEL_ENTRIES + 2]) {
    struct wg_path path = wg_path_join(m->env, "", "");
    uint32_t count = 0;
    while (wg_path_next(m->env, PREFIX, &path)) {
        char *rest;
        uint64_t id = strtoull(path.text + strlen(PREFIX), &rest, 10);
        FUZZ_CHECK(strcmp(rest, ".log") == 0 && count < MODEL_ENTRIES + 2);
        uint32_t at = count++;
        for (; at > 0 && ids[at - 1] > id; at--) {
            ids[at] = ids[at - 1];
        }
        ids[at] = id;
    }
    return count;
}

struct wg_path model_path(const struct model *m, uint64_t id) {
    struct wg_path path = wg_path_join(m->env, PREFIX, "");
    wg_path_add_number(m->env, &path, id);
    wg_path_add(m->env, &path, ".log");
    return path;
}

static struct wg_bytes checked_file(struct model *m, uint32_t segment, uint64_t id) {
    uint32_t size = m->options.segment_bytes;
    struct wg_writer expected = scratch_writer(size);
    if (segment < m->segment_count) {
        struct wg_segment_descriptor descriptor = {id, m->segments[segment], size, 0, 0};
        wg_write_bytes(&expected, plain_descriptor(&descriptor, 32).ptr, 57);
        for (wg_index i = m->segments[segment]; i < model_segment_end(m, segment); i++) {
            wg_write_bytes(&expected, model_at(m, i)->frame.ptr, model_at(m, i)->frame.len);
        }
    }
    const struct wg_disk_ops *ops = m->env->disk_ops;
    struct wg_path path = model_path(m, id);
    struct wg_bytes whole = wg_bytes_of(expected.start, size);
    struct wg_disk_view view;
    wg_file file;
    FUZZ_CHECK(ops->open(m->env->disk, path.text, false, &file) == WG_OK);
    FUZZ_CHECK(ops->view(m->env->disk, file, 0, size + 1, &view) == WG_OK);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(view.ptr, view.len), whole));
    wg_buf_unref(view.buf);
    ops->close(m->env->disk, file);
    return whole;
}

static struct wg_bytes content(void *files, uint32_t file, uint64_t offset, uint32_t len) {
    return wg_verify_part(((const struct wg_bytes *)files)[file], offset, len);
}

/* --- checks ---------------------------------------------------------------------------------- */

void model_check_bounds(struct model *m) {
    FUZZ_CHECK(wg_log_first_index(m->log) == m->first && wg_log_last_index(m->log) == m->last);
    FUZZ_CHECK(wg_log_is_empty(m->log) == (m->last < m->first));
    FUZZ_CHECK(wg_log_last_flushed(m->log) == m->flushed && m->stored == m->flushed);
    FUZZ_CHECK(wg_log_bytes(m->log) == (m->segment_count + 1ULL) * m->options.segment_bytes);
}

static void check_entry(struct model *m, wg_index index, const struct wg_log_entry *entry) {
    const struct wg_frame *numbers = &model_at(m, index)->numbers;
    FUZZ_CHECK(entry != NULL && entry->index == index && entry->term == numbers->term);
    FUZZ_CHECK(entry->kind == numbers->kind && entry->checksum == numbers->checksum);
    FUZZ_CHECK(entry->lowest == numbers->lowest && entry->highest == numbers->highest);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(entry->frame->bytes, entry->frame->len),
                              model_at(m, index)->frame));
}

static void check_position(struct model *m, wg_position position) {
    wg_index holder = 0;
    for (wg_index i = m->first; i <= m->last; i++) {
        const struct wg_frame *numbers = &model_at(m, i)->numbers;
        holder = numbers->kind == WG_ENTRY_APPLICATION && numbers->lowest <= position ? i : holder;
    }
    FUZZ_CHECK(wg_log_index_of_position(m->log, position) == holder);
}

void model_check_index(struct model *m, wg_index index) {
    if (index < m->first || index > m->last) {
        FUZZ_CHECK(wg_log_entry(m->log, index) == NULL);
        check_position(m, index < m->first ? 0 : INT64_MAX);
        return;
    }
    check_position(m, model_at(m, index)->numbers.lowest - 1);
    check_position(m, model_at(m, index)->numbers.lowest + draw_below(2));
    check_entry(m, index, wg_log_entry(m->log, index));
    uint32_t count = 1 + draw_below(m->last + 1 - index);
    struct wg_log_span span = wg_log_span(m->log, index, count);
    FUZZ_CHECK(span.end > span.first && span.end - span.first <= count);
    for (; span.first < span.end; span.first++) {
        check_entry(m, index++, span.first);
    }
}

void model_check_all(struct model *m) {
    model_check_bounds(m);
    for (wg_index i = m->first; i <= m->last; i++) {
        check_entry(m, i, wg_log_entry(m->log, i));
    }
    uint64_t ids[MODEL_ENTRIES + 2];
    uint32_t count = model_files(m, ids);
    FUZZ_CHECK(count == m->segment_count + 1);
    struct wg_bytes *files = scratch(count * sizeof *files);
    for (uint32_t i = 0; i < count; i++) {
        files[i] = checked_file(m, i, ids[i]);
    }
    struct wg_verify_source source = {.ctx = files, .files = count, .content = content};
    struct wg_verify_result result;
    wg_journal_verify(&source, m->flushed, &result);
    FUZZ_CHECK(result.first == m->first && result.last == m->last && !result.refused);
    FUZZ_CHECK(result.files == m->segment_count && result.entries == m->last + 1 - m->first);
}
