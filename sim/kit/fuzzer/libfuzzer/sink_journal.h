/* What a keeper's sink has seen, on its way to the observer in the plugin's process (witness.h).
 * It is in shared memory. The keeper writes each entry before it responds to the plugin. */
#ifndef SIM_KIT_GUIDED_SINK_JOURNAL_H
#define SIM_KIT_GUIDED_SINK_JOURNAL_H

#include "sim/base/text.h"

#include <stdatomic.h>

constexpr size_t KIT_JOURNAL_BYTES = 16 << 20;

enum kit_entry_kind : uint8_t {
    KIT_ENTRY_PAYLOAD,
    KIT_ENTRY_REQUEST, /* `number` is an enum sim_request_kind */
    KIT_ENTRY_FAILURE, /* that was injected */
    KIT_ENTRY_REJECTION,
    KIT_ENTRY_HTTP_RESPONSE /* `number` is its status */
};

struct kit_entry {
    enum kit_entry_kind kind;
    uint32_t number;
    char protocol[16], request[160]; /* may be empty */
    size_t len;                      /* of the bytes that follow it */
};

struct kit_sink_journal {
    atomic_bool is_on;
    atomic_bool is_incomplete;
    atomic_size_t used;
    char bytes[KIT_JOURNAL_BYTES];
};

void kit_journal_clear(struct kit_sink_journal *journal);
/* Does nothing unless it is on. `protocol` and `request` may be NULL. */
void kit_journal_add(struct kit_sink_journal *journal, enum kit_entry_kind kind, uint32_t number,
                     const char *protocol, const char *request, text_view bytes);
/* Reads the entry at *offset, and moves past it. Returns false at the end. */
bool kit_journal_next(const struct kit_sink_journal *journal, size_t *offset,
                      struct kit_entry *ret_entry, text_view *ret_bytes);

#endif
