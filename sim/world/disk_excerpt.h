/* An excerpt is a buffer that stands for a range of a simulated file, as that range was when the
 * excerpt was taken. It shares the file's extents, so neither data nor holes are copied. Only `len`
 * and the reference count are those of an ordinary buffer; its content is read with the functions
 * here. It must be dropped before its disk is freed. */
#ifndef SIM_WORLD_DISK_EXCERPT_H
#define SIM_WORLD_DISK_EXCERPT_H

#include "waggle/disk.h"

struct disk_extents;

struct wg_buf *sim_excerpt_new(struct wg_disk *disk, const struct disk_extents *content,
                               uint64_t offset, uint32_t len);
/* An excerpt of no file: the bytes of `data`, whose reference it takes over, and then zeros up to
 * `len`. A simulated disk accepts it as a write at the end of a file. */
struct wg_buf *sim_excerpt_padded(struct wg_buf *data, uint32_t len);
/* The `data` of such an excerpt; NULL for any other buffer. */
struct wg_buf *sim_excerpt_unpadded(const struct wg_buf *buf);
bool sim_is_excerpt(const struct wg_buf *buf);
/* Copies `len` bytes, which the excerpt has, from `offset` on. */
void sim_excerpt_read(struct wg_buf *excerpt, uint64_t offset, void *out, uint64_t len);
/* A place from which on it has only zeros. */
uint64_t sim_excerpt_data_end(struct wg_buf *excerpt);
/* How many bytes it keeps in memory, which it may share with others. */
uint64_t sim_excerpt_resident_bytes(const struct wg_buf *excerpt);
/* Moves those to the cold storage of its disk, if that has any. */
void sim_excerpt_seal(struct wg_buf *excerpt);

#endif
