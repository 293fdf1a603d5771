/* CRC32C, journal frames and segment descriptors without any shortcut, as a reference. */
#ifndef FUZZ_ORACLE_PLAIN_FRAME_H
#define FUZZ_ORACLE_PLAIN_FRAME_H

#include "fuzz/oracle/draw.h"
#include "waggle/codec/frame.h"

uint32_t plain_crc32c(struct wg_bytes bytes);

/* From the index, term, kind and positions of `numbers`. With `extended`, some blocks are longer,
 * as a newer writer may make them. */
struct wg_bytes plain_frame(const struct wg_frame *numbers, struct wg_bytes data,
                            uint32_t raft_version, bool extended);
/* Its block has 32 bytes, or 20 in the first version. */
struct wg_bytes plain_descriptor(const struct wg_segment_descriptor *descriptor, uint32_t block);

/* On any bytes, the codec's decoders return what the reference does. */
wg_status check_frame(struct wg_bytes bytes, bool verify, struct wg_frame *ret_frame);
wg_status check_descriptor(struct wg_bytes bytes, struct wg_segment_descriptor *ret_descriptor);
bool same_frame(const struct wg_frame *a, const struct wg_frame *b);
bool same_descriptor(const struct wg_segment_descriptor *a, const struct wg_segment_descriptor *b);

#endif
