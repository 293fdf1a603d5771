/* Runs `sink.contents` on traced files, which a crash may have left in need of repair. */
#ifndef SIM_EXPORTER_HOST_CRASH_CONTENTS_H
#define SIM_EXPORTER_HOST_CRASH_CONTENTS_H

#include "sim/exporter_host/plugin_contents.h"
#include "sim/exporter_host/traced_files.h"

/* As sim_contents_read. `is_final`: the run is over, so the command may change the files. */
bool sim_crash_contents_read(struct sim_traced_files *files,
                             const struct sim_contents_options *options, bool is_final,
                             struct sim_stored **ret_list, size_t *ret_count, char *message,
                             size_t size);
/* After each successful read, also in a replay. false: the command failed on files that await
 * repair, so the list proves nothing. It is run again once the exporter has been opened. */
bool sim_crash_contents_are_conclusive(struct sim_traced_files *files);
/* `files` is not NULL. */
void sim_crash_contents_before_call(struct sim_traced_files *files, wg_node_id node,
                                    const struct wg_plugin_call *call);

#endif
