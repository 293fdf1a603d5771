/* Ways to do less work for the same run. Each can be switched off (`--shortcuts no-NAME`), and
 * script/determinism shows that no result depends on it. */
#ifndef SIM_WORLD_SHORTCUTS_H
#define SIM_WORLD_SHORTCUTS_H

#include "waggle/env.h"

/* The simulator's own, beside the engine's (enum wg_env_flag) in the same word. */
enum sim_shortcut_flag {
    SIM_NO_KNOWN_FRAMES = 1U << 16, /* judges read a frame on each disk that stores it */
    SIM_NO_LAZY_APPENDS = 1U << 17, /* disks enter every write as pending, then as durable */
    SIM_NO_DIRECT_FACTS = 1U << 18, /* every listener is offered every fact and claim */
    SIM_NO_NEAR_QUEUE = 1U << 19,   /* every item goes through the wheel */
    SIM_NO_GATHERED_WRITES = 1U << 20, /* a follower writes the frames of an append one by one */
    SIM_NO_HEAP_WATCH = 1U << 21,      /* the kernel is asked before each plugin call, too */
    SIM_NO_SPILL = 1U << 22,           /* nothing moves to scratch storage */
    SIM_ALWAYS_SPILL = 1U << 23        /* even short runs use it; not a part of `off` */
};

#define SIM_SHORTCUT_WORDS                                                                         \
    "on|off|no-shared-bytes|no-marks|no-known-frames|no-lazy-appends|no-direct-facts|"            \
    "no-near-queue|no-gathered-writes|no-heap-watch|no-spill|always-spill"

/* The flags for one of these words; false = it is none. */
bool sim_shortcuts_parse(const char *word, uint32_t *ret_flags);

#endif
