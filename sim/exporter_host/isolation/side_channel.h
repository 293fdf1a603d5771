/* Memory that Waggle shares with the runtime of a program, beside the line protocol. It carries
 * the virtual time that the clock hook cannot, and asks Python for the size of its heap.
 *
 * It is a file without a name, which the program opens through /proc, so that a kill leaves nothing
 * behind. After the shared words comes a ZIP archive with exporters/python-hook/waggle_hook.py,
 * which Python imports at its start because the file is on PYTHONPATH. */
#ifndef SIM_EXPORTER_HOST_SIDE_CHANNEL_H
#define SIM_EXPORTER_HOST_SIDE_CHANNEL_H

#include "exporters/loader/launch.h"
#include "waggle/ids.h"

struct sim_side_channel;

/* Adds what the program needs to find it to `launch`. NULL if the system has no such files.
 * All functions accept NULL. */
struct sim_side_channel *sim_side_channel_new(struct wg_launch *launch, bool measures_heap);
void sim_side_channel_free(struct sim_side_channel *channel);

/* After the program's first response: whether its clocks follow the channel. */
bool sim_side_channel_has_clock(const struct sim_side_channel *channel);
/* Before a call, without the clock hook. The time goes back if the process gets another run. */
void sim_side_channel_set_time(struct sim_side_channel *channel, wg_time now);
/* Instead, if it has the hook, and its monotonic clock shows `reading`: adds only the time that
 * this has not followed. `of_run` is the largest sum of any process in the run. */
void sim_side_channel_add_shortfall(struct sim_side_channel *channel, wg_time now, int64_t reading,
                                    wg_time *of_run);

/* false: the program is not a single Python process with the hook. */
bool sim_side_channel_ask_for_heap(struct sim_side_channel *channel);
/* false: no response yet. *ret_bytes: its live objects, or -1 if they are unknown. */
bool sim_side_channel_take_heap(const struct sim_side_channel *channel, int64_t *ret_bytes);

/* Programs that this process starts from now on also note the exceptions that they catch. That
 * slows Python down, so it is for single runs, such as the confirmation of a failure. */
void sim_side_channel_trace_exceptions(void);
bool sim_side_channel_traces_exceptions(void);
/* The next note about an exception (sim_observe_log). Only the latest few are kept. */
#define SIM_SIDE_NOTE_BYTES 1024
bool sim_side_channel_take_note(struct sim_side_channel *channel,
                                char note[static SIM_SIDE_NOTE_BYTES]);

/* The embedded hook. */
struct sim_hook_file {
    const char *language, *name, *text;
};
extern const struct sim_hook_file sim_hook_files[];
extern const size_t sim_hook_file_count;

#endif
