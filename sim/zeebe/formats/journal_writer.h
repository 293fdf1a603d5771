/* Writes the segment files of a new journal from front to back, one entry in memory at a time. They
 * get their names when all of them are complete, so that what was refused or cut short leaves no
 * journal behind. */
#ifndef SIM_CLI_JOURNAL_WRITER_H
#define SIM_CLI_JOURNAL_WRITER_H

#include "waggle/buf.h"
#include "waggle/ids.h"

#include <stdio.h>

struct cli_journal_writer {
    const char *dir;
    uint32_t segment_bytes;
    bool made_dir;
    FILE *file;
    uint64_t id;      /* of the segment that is written; 0 = none yet */
    uint64_t used;    /* bytes of it */
    wg_index first, last;
    wg_position last_position; /* lowest one of the last entry with records */
};

/* Makes the directory if there is none. False after a complaint, as all of these. */
bool cli_journal_begin(struct cli_journal_writer *writer, const char *dir, uint32_t segment_bytes);
/* A frame of wg_frame_encode; `lowest` is WG_POSITION_NONE for one without records. Any index may
 * be the first. NULL, or why it cannot follow. */
const char *cli_journal_add(struct cli_journal_writer *writer, wg_index index, wg_position lowest,
                            const struct wg_buf *frame);
/* Makes everything durable, under its names and with a meta file that promises it. */
bool cli_journal_finish(struct cli_journal_writer *writer, struct wg_env *env);
/* Removes what was written. */
void cli_journal_abandon(struct cli_journal_writer *writer);

#endif
