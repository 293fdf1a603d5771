/* Takes a plugin in this process through a life, as a broker would. */
#ifndef SIM_KIT_GUIDED_PLAYER_H
#define SIM_KIT_GUIDED_PLAYER_H

#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"

/* `records` has one for each step, or NULL. Afterwards the plugin has no instance, and this
 * function has freed all that it allocated. A breach of the contract ends the process. */
void kit_play_life(const struct kit_target *target, struct kit_worker *worker,
                   const struct kit_life *life, const struct wg_record *const *records);

/* Ends the process, and leaves the cause for the command. */
__attribute__((noreturn)) void kit_worker_end(struct kit_worker *worker, enum kit_ending ending,
                                              const char *problem);
/* Of this process. */
uint32_t kit_thread_count(void);

#endif
