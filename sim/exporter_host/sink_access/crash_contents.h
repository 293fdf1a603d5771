/* Runs `sink.contents` on traced files, which a crash may have left in need of repair. */
#ifndef SIM_EXPORTER_HOST_CRASH_CONTENTS_H
#define SIM_EXPORTER_HOST_CRASH_CONTENTS_H

#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/exporter_host/sink_access/traced_files.h"

/* As sim_contents_read. `is_final`: the run is over, so the command may change the files. */
bool sim_crash_contents_read(struct sim_traced_files *files,
                             const struct sim_contents_options *options, bool is_final,
                             struct sim_stored **ret_list, size_t *ret_count, char *message,
                             size_t size);
/* From now on, a command that breaks off although no fault has occurred gives the records that it
 * has printed. Unless one is then missing, the caller must report its failure as an error. */
void sim_crash_contents_allow_breaking_off(struct sim_plugin_port *port);
/* That failure of the exporter's command, or NULL. */
const char *sim_crash_contents_failure(const struct sim_plugin_port *port, uint32_t exporter);

/* The following also work in a replay. */

/* A process has died, or the run is over. false: the files may await repair, so `contents` is not
 * to run now. It runs before each partition's next export instead. */
bool sim_crash_contents_are_due(struct sim_traced_files *files, uint32_t exporter, bool is_final);
/* After each successful read. false: the command failed, and its output proves nothing. */
bool sim_crash_contents_are_conclusive(struct sim_traced_files *files, uint32_t exporter);
/* Whether the output just read is to be checked for that partition. */
bool sim_crash_contents_cover(const struct sim_traced_files *files, uint32_t exporter,
                              wg_partition_id partition);
void sim_crash_contents_note_ack(struct sim_traced_files *files, const struct wg_exporter_ctx *ctx);
/* `files` is not NULL. */
void sim_crash_contents_before_export(struct sim_traced_files *files,
                                      const struct wg_exporter_ctx *ctx, wg_position position);

#endif
