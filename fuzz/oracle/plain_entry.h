/* Metadata and log entries, read and written field by field, as a reference for the codec. */
#ifndef FUZZ_ORACLE_PLAIN_ENTRY_H
#define FUZZ_ORACLE_PLAIN_ENTRY_H

#include "fuzz/oracle/draw.h"

/* Its fields of variable length have at most `most` bytes. */
struct wg_record draw_record(uint32_t most);

/* With any version and block length; what the block has no room for is left out. */
struct wg_bytes plain_metadata(const struct wg_record *record, uint32_t version, uint32_t block);
/* Appends the log entry in the layout that the record needs, with its padding. */
void plain_entry(struct output *out, const struct wg_record *record);

/* On any bytes, the codec's decoders return what the reference does. */
void check_metadata(struct wg_bytes bytes);
void check_batch(struct wg_bytes bytes);

#endif
