/* Reads a segment as `waggle journal verify` does; what that finds counts as a broken line. */
#include "sim/zeebe/formats/journal_audit.h"

#include "sim/zeebe/formats/stream_window.h"
#include "waggle/base/bytes.h"
#include "waggle/codec/batch.h"
#include "waggle/codec/values.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define PIECE (1u << 20)
#define KIND_APPLICATION 0

struct segment {
    const struct cli_segment_reader *reader;
    struct cli_window window;
    uint16_t partition; /* 0 = its name does not say */
};

static uint16_t partition_in(const char *path) {
    if (fnmatch("*-partition-+([0-9])-+([0-9]).log?(.gz)", path, FNM_EXTMATCH) != 0) {
        return 0;
    }
    const char *dash = memrchr(path, '-', (size_t)(strrchr(path, '-') - path));
    unsigned long partition = strtoul(dash + 1, NULL, 10);
    return partition < WG_AUDIT_PARTITIONS ? (uint16_t)partition : 0;
}

bool cli_is_segment(const char *path, const char *head) {
    /* The version of the descriptor, then the length and the template of its checksum. */
    return memcmp(head, "\2\10\0\4\0", 5) == 0 || partition_in(path) != 0;
}

static struct wg_bytes content(void *ctx, uint32_t file, uint64_t offset, uint32_t len) {
    (void)file;
    return cli_window_at(&((struct segment *)ctx)->window, offset, len);
}

static void on_finding(void *ctx, const struct wg_verify_finding *finding) {
    const struct cli_segment_reader *reader = ((struct segment *)ctx)->reader;
    reader->damage(reader->ctx, finding->offset, finding->what);
}

static uint16_t number_of(struct wg_audit *audit, const char *name) {
    return name == NULL ? 0 : wg_audit_number(audit, name, strlen(name));
}

static void on_entry(void *ctx, const struct wg_verify_entry *entry) {
    const struct segment *segment = ctx;
    const struct wg_frame *frame = &entry->frame;
    for (uint32_t at = 0, used; frame->kind == KIND_APPLICATION && at < frame->data_len;
         at += used) {
        struct wg_record record;
        struct wg_bytes rest =
            wg_bytes_of(entry->bytes.ptr + frame->data_offset + at, frame->data_len - at);
        if (wg_log_entry_decode_record(rest, &record, &used) != WG_OK || record.position < 0) {
            return; /* a finding says so */
        }
        segment->reader->record(segment->reader->ctx, &record, segment->partition, entry->offset);
    }
}

bool cli_read_segment(const char *path, struct wg_byte_source source,
                      const struct cli_segment_reader *reader) {
    struct segment segment = {reader, {.source = source}, partition_in(path)};
    struct wg_verify_result result;
    wg_journal_verify(&(struct wg_verify_source){&segment, 1, content, on_entry, on_finding}, 0,
                      &result);
    while (!segment.window.has_ended) { /* gzip's checksum comes last */
        cli_window_at(&segment.window, segment.window.start + segment.window.len, PIECE);
    }
    cli_window_free(&segment.window);
    return !result.is_unread;
}

static void add_copy(void *audit, const struct wg_record *record, uint16_t partition,
                     uint64_t offset) {
    struct wg_copy copy = {.position = record->position,
                           .key = record->key,
                           .timestamp = record->timestamp_ms,
                           .sequence = WG_AUDIT_UNKNOWN,
                           .partition = partition,
                           .shape = WG_SHAPE_JOURNAL};
    copy.value_type = number_of(audit, wg_value_type_name(record->value_type));
    copy.intent =
        number_of(audit,
                  wg_intent_name_of(record->broker_version, record->value_type, record->intent));
    copy.record_type = record->record_type == WG_EVENT     ? WG_COPY_EVENT
                       : record->record_type == WG_COMMAND ? WG_COPY_COMMAND
                                                          : WG_COPY_REJECTION;
    wg_audit_add(audit, copy, offset, 0);
}

static void add_damage(void *audit, uint64_t offset, const char *what) {
    wg_audit_broken(audit, offset, what);
}

void cli_audit_segment(struct wg_audit *audit, const char *path, struct wg_byte_source source) {
    if (!cli_read_segment(path, source,
                          &(struct cli_segment_reader){audit, add_copy, add_damage})) {
        audit->error = wg_phrase("%s: " WG_VERIFY_FRAME_TOO_LARGE, path);
    }
    audit->files[audit->file_count - 1].shapes |= 1u << WG_SHAPE_JOURNAL;
}
