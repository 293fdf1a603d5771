/* Asks a program what the storage of an exporter holds: the truth about sinks that nobody can see.
 */
#ifndef SIM_WORLD_PLUGIN_CONTENTS_H
#define SIM_WORLD_PLUGIN_CONTENTS_H

#include "sim/base/facts.h"
#include "sim/exporter_host/sink_access/sink_reading.h"

struct sim_contents_flaws {
    bool has_failed;     /* its exit code is not 0; the list has what it printed until then */
    bool has_wrong_line; /* which was left out */
};

struct sim_contents_options {
    struct sim_sink_command command; /* without a command, the records in its `database` */
    struct sim_reading_hints hints;
    enum sim_read_status *status; /* may be NULL */
    uint32_t partitions;
    struct sim_contents_flaws *flaws; /* if not NULL, they are noted here and are no errors */
    /* Gets each record that is listed as a JSON document; may be NULL. */
    void (*document)(void *ctx, const struct sim_stored *record, text_view text);
    void *ctx;
};

/* Orders two struct sim_stored by partition and position, as bsearch expects. */
int sim_stored_compare(const void *left, const void *right);

/* In order of partition and position, each as often as the program has printed it. The caller frees
 * *ret_list. false: `message` says which line is wrong, or what became of the program. */
bool sim_contents_read(const struct sim_contents_options *options, struct sim_stored **ret_list,
                       size_t *ret_count, char *message, size_t size);

#endif
