/* What the simulator requires of itself, on in every build. A condition that does not hold ends the
 * process on the spot, where it would become a false alarm of some judge later. The engine has its
 * own assertions (base/assert.h): those are findings about the engine, these are bugs of the
 * simulator. */
#ifndef SIM_KERNEL_ASSERT_H
#define SIM_KERNEL_ASSERT_H

#include "waggle/ids.h"

#include <stddef.h>
#include <stdint.h>

/* The run that goes on in this process, for the message. */
struct sim_asserted_run {
    uint64_t seed;
    const wg_time *now;
    char *words; /* the message is left here as well, for whoever outlives the process */
    size_t size;
};
/* Borrowed until the next call; NULL = none goes on. */
void sim_assert_in_run(const struct sim_asserted_run *run);

/* `node` = the broker concerned, WG_NODE_NONE = none. */
__attribute__((cold, noinline, noreturn)) void
sim_assertion_failed(const char *file, int line, const char *what, wg_node_id node);

#define SIM_ASSERT_ON(node, condition) SIM_ASSERT_SAYING(node, condition, #condition)
#define SIM_ASSERT(condition) SIM_ASSERT_SAYING(WG_NODE_NONE, condition, #condition)
#define SIM_ASSERT_SAYING(node, condition, text)                                                   \
    do {                                                                                           \
        if (__builtin_expect(!(condition), 0)) {                                                   \
            sim_assertion_failed(__FILE__, __LINE__, text, (node));                                \
        }                                                                                          \
    } while (0)

#endif
