/* See sink_journal.h. */
#include "sim/kit/fuzzer/libfuzzer/sink_journal.h"

#include <stdio.h>

void kit_journal_clear(struct kit_sink_journal *journal) {
    journal->used = 0;
    journal->is_incomplete = false;
}

void kit_journal_add(struct kit_sink_journal *journal, enum kit_entry_kind kind, uint32_t number,
                     const char *protocol, const char *request, text_view bytes) {
    if (!journal->is_on) {
        return;
    }
    struct kit_entry entry = {.kind = kind, .number = number, .len = bytes.len};
    size_t used = journal->used;
    if (used > KIT_JOURNAL_BYTES || sizeof entry + bytes.len > KIT_JOURNAL_BYTES - used) {
        journal->is_incomplete = true;
        return;
    }
    snprintf(entry.protocol, sizeof entry.protocol, "%s", protocol != NULL ? protocol : "");
    snprintf(entry.request, sizeof entry.request, "%s", request != NULL ? request : "");
    memcpy(journal->bytes + used, &entry, sizeof entry);
    if (bytes.len > 0) {
        memcpy(journal->bytes + used + sizeof entry, bytes.ptr, bytes.len);
    }
    journal->used = used + sizeof entry + bytes.len;
}

bool kit_journal_next(const struct kit_sink_journal *journal, size_t *offset,
                      struct kit_entry *ret_entry, text_view *ret_bytes) {
    if (*offset >= journal->used) {
        return false;
    }
    memcpy(ret_entry, journal->bytes + *offset, sizeof *ret_entry);
    *ret_bytes = (text_view){journal->bytes + *offset + sizeof *ret_entry, ret_entry->len};
    *offset += sizeof *ret_entry + ret_entry->len;
    return true;
}
