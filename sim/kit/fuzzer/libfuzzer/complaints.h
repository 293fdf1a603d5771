/* The errors and warnings that a plugin logs during one life, and the one that may explain a stall.
 * A line explains nothing if the plugin has logged the same before any failure, and made progress
 * then, or if it belongs to an `open` that succeeded. */
#ifndef SIM_KIT_GUIDED_COMPLAINTS_H
#define SIM_KIT_GUIDED_COMPLAINTS_H

#include "reports/phrase.h"
#include "sim/base/text.h"
#include "waggle/node.h"

enum { KIT_KEPT_COMPLAINTS = 16 };

struct kit_complaints {
    uint32_t hits_at_start; /* of failures, which are counted across lives */
    uint32_t count;
    struct wg_phrase last; /* empty if no line is relevant */
    bool has_progressed;   /* since that line */
    /* Private. */
    uint64_t signatures[KIT_KEPT_COMPLAINTS]; /* of the lines before the first failure */
    uint32_t kept, usual;                     /* the first `usual` of them preceded progress */
    wg_position acknowledged;
};

void kit_complaints_add(struct kit_complaints *complaints, text_view line, uint32_t hits);
void kit_complaints_note_progress(struct kit_complaints *complaints, wg_position acknowledged);
/* An instance has opened. `count` is from before its first call. */
void kit_complaints_note_open(struct kit_complaints *complaints, uint32_t count);

#endif
