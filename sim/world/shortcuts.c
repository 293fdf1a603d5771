/* The names of the shortcuts. */
#include "sim/world/shortcuts.h"

#include <string.h>

static const struct {
    const char *word;
    uint32_t flag;
} shortcuts[] = {
    {"no-shared-bytes", WG_ENV_NO_SHARED_BYTES}, {"no-marks", WG_ENV_NO_MARKS},
    {"no-known-frames", SIM_NO_KNOWN_FRAMES},    {"no-lazy-appends", SIM_NO_LAZY_APPENDS},
    {"no-direct-facts", SIM_NO_DIRECT_FACTS},    {"no-near-queue", SIM_NO_NEAR_QUEUE},
    {"no-gathered-writes", SIM_NO_GATHERED_WRITES},
    {"no-heap-watch", SIM_NO_HEAP_WATCH},        {"no-spill", SIM_NO_SPILL}};

bool sim_shortcuts_parse(const char *word, uint32_t *ret_flags) {
    *ret_flags = strcmp(word, "always-spill") == 0 ? SIM_ALWAYS_SPILL : 0;
    for (size_t i = 0; i < sizeof shortcuts / sizeof *shortcuts; i++) {
        if (strcmp(word, "off") == 0 || strcmp(word, shortcuts[i].word) == 0) {
            *ret_flags |= shortcuts[i].flag;
        }
    }
    return *ret_flags != 0 || strcmp(word, "on") == 0;
}
