/* Large values for records. Five bits of each letter are random, so they compress to 63% at best.
 * That is between the text of a real document and an attachment in Base64. They have no digits,
 * which could be taken for a key or a position. */
#ifndef SIM_BASE_VARIED_TEXT_H
#define SIM_BASE_VARIED_TEXT_H

#include <stddef.h>
#include <stdint.h>

void sim_fill_varied_text(void *text, size_t len, uint64_t seed);

#endif
