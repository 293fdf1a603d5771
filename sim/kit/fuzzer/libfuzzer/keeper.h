/* Starts the processes of guided fuzzing (board.h), and waits for them. */
#ifndef SIM_KIT_GUIDED_KEEPER_H
#define SIM_KIT_GUIDED_KEEPER_H

#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/command.h"

/* The hook (exporters/fuzz-hook), which the build embeds. */
extern const unsigned char kit_fuzz_library[];
extern const size_t kit_fuzz_library_size;

struct kit_keepers {
    struct kit_command *command;
    struct kit_board *board;
    size_t board_bytes;
    int board_file, hook_file, input_file;
    bool debugs;    /* the plugin's process runs in gdb */
    bool needs_new_sessions; /* of the database, also in a search */
    int64_t cpu_ns; /* of all keepers and their processes so far */
    /* Called many times a second while workers run. May be NULL. */
    void (*tick)(void *ctx);
    void *ctx;
};

/* Makes a board for as many workers as the command has, or for one if they would share a sink. */
void kit_keepers_init(struct kit_keepers *keepers, struct kit_command *command);
void kit_keepers_done(struct kit_keepers *keepers);
/* Gives a worker its task, and clears what it has reported. */
void kit_keepers_assign(const struct kit_keepers *keepers, uint32_t worker, enum kit_task task,
                        const char *path, uint64_t seed, uint64_t most_inputs);
/* Gives the first worker one input. It is kept in memory, so a full disk cannot change it. */
void kit_keepers_assign_input(const struct kit_keepers *keepers, enum kit_task task,
                              text_view input);
/* Runs the first `count` workers until all have ended. Returns the first that has not ended well,
 * or NULL. After a signal, the command has stopped and the result is NULL. */
struct kit_worker *kit_keepers_run(struct kit_keepers *keepers, uint32_t count);
/* The file with all that the worker's process has printed, to be freed. */
char *kit_keepers_log(const struct kit_keepers *keepers, const struct kit_worker *worker);

#endif
