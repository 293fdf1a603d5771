/* See complaints.h. */
#include "sim/kit/fuzzer/libfuzzer/complaints.h"

#include "reports/findings/evidence.h"
#include "waggle/base/hash.h"

#include <sys/param.h>

void kit_complaints_add(struct kit_complaints *complaints, text_view line, uint32_t hits) {
    struct wg_phrase text = wg_phrase("%.*s", (int)MIN(line.len, sizeof text.text), line.ptr);
    struct wg_phrase words = wg_error_signature(text.text);
    uint64_t signature = wg_hash_bytes(words.text, strlen(words.text), 0);
    uint32_t index = 0;
    while (index < complaints->kept && complaints->signatures[index] != signature) {
        index++;
    }
    if (index < complaints->usual) {
        return;
    }
    if (index == complaints->kept && index < KIT_KEPT_COMPLAINTS &&
        hits == complaints->hits_at_start) {
        complaints->signatures[complaints->kept++] = signature;
    }
    complaints->count++;
    complaints->last = text;
    complaints->has_progressed = false;
}

void kit_complaints_note_progress(struct kit_complaints *complaints, wg_position acknowledged) {
    if (acknowledged > complaints->acknowledged) {
        complaints->acknowledged = acknowledged;
        complaints->usual = complaints->kept;
        complaints->has_progressed = true;
    }
}

void kit_complaints_note_open(struct kit_complaints *complaints, uint32_t count) {
    if (complaints->count > count) {
        complaints->last.text[0] = '\0';
    }
}
