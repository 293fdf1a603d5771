/* Numbered pages of bytes, of which only the recently used ones stay in memory. All pages of the
 * process share one budget; the others are in scratch storage.
 *
 * A pointer into a page stays valid until the page is resized or dropped, or until SIM_PAGES_KEPT
 * other pages have been used. */
#ifndef SIM_BASE_PAGES_H
#define SIM_BASE_PAGES_H

#include <stdint.h>

enum { SIM_PAGES_KEPT = 16 };

struct sim_pages;

/* No pages yet; the first one that is added gets the number `first`. */
struct sim_pages *sim_pages_new(uint64_t first);
/* Accepts NULL. */
void sim_pages_free(struct sim_pages *pages);

/* Adds an empty page after the last one, and returns its number. */
uint64_t sim_pages_add(struct sim_pages *pages);
const void *sim_pages_read(struct sim_pages *pages, uint64_t number);
void *sim_pages_edit(struct sim_pages *pages, uint64_t number);
/* Like edit, and sets the size to at least 1 byte. The caller fills what was added. */
void *sim_pages_resize(struct sim_pages *pages, uint64_t number, uint32_t size);

/* Like edit, and the page stays in memory until the next sim_pages_unpin_all, beyond the budget if
 * necessary. Until then, it does not count towards SIM_PAGES_KEPT. */
void *sim_pages_pin(struct sim_pages *pages, uint64_t number);
void sim_pages_unpin_all(void);

/* Drop the pages below `number`, and those from `number` on. The others keep their numbers. */
void sim_pages_drop_before(struct sim_pages *pages, uint64_t number);
void sim_pages_drop_from(struct sim_pages *pages, uint64_t number);

/* How many pages were read back from scratch storage since the last call. */
uint64_t sim_pages_take_load_count(void);

#endif
