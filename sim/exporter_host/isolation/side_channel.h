/* Memory that Waggle shares with the runtime of a program, beside the line protocol. It carries
 * virtual time to Python's clocks.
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
struct sim_side_channel *sim_side_channel_new(struct wg_launch *launch);
void sim_side_channel_free(struct sim_side_channel *channel);

/* After the program's first response: whether its clocks follow the channel. */
bool sim_side_channel_has_clock(const struct sim_side_channel *channel);
/* Before a call. The time goes back if the process is reused for another run. */
void sim_side_channel_set_time(struct sim_side_channel *channel, wg_time now);

/* The embedded hook. */
struct sim_hook_file {
    const char *language, *name, *text;
};
extern const struct sim_hook_file sim_hook_files[];
extern const size_t sim_hook_file_count;

#endif
