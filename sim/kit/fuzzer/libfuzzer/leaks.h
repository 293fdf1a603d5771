/* Finds what a life leaves behind each time: memory, descriptors or threads. What a library takes
 * only once, or up to the size of a pool, is no leak. */
#ifndef SIM_KIT_GUIDED_LEAKS_H
#define SIM_KIT_GUIDED_LEAKS_H

#include "sim/kit/fuzzer/libfuzzer/board.h"

struct kit_leak_watch {
    struct kit_worker *worker;
    void (*play)(void *ctx); /* the current life, on an empty sink */
    void *ctx;
    bool is_blind; /* LeakSanitizer was needed, but does not work here */
    /* Private. A heap that grows without a leak is checked less and less often. */
    uint32_t false_leads, skipped;
    bool can_search; /* LeakSanitizer is known to work here */
};

/* Plays the life, and repeats it if it has left something. A leak ends the process with a report.
 */
void kit_play_watched(struct kit_leak_watch *watch);

#endif
