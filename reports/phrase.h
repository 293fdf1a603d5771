/* Numbers and short texts as people read them. They are returned by value, so that they can stand
 * among the arguments of a format: printf("%s", wg_count(n).text). */
#ifndef WG_REPORTS_PHRASE_H
#define WG_REPORTS_PHRASE_H

#include <stdint.h>

struct wg_phrase {
    char text[480]; /* what is longer is cut off */
};

struct wg_phrase wg_phrase(const char *format, ...) __attribute__((format(printf, 1, 2)));
void wg_phrase_add(struct wg_phrase *phrase, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* With a capital at its beginning. */
struct wg_phrase wg_sentence(const char *text);
/* What stands before item `i` of `count` in a sentence: nothing, a comma, or "and". */
const char *wg_joint(uint64_t i, uint64_t count);

struct wg_phrase wg_count(uint64_t count);                     /* "26,432" */
struct wg_phrase wg_number(int64_t number);                    /* "-1" */
struct wg_phrase wg_counted(uint64_t count, const char *noun); /* "1 seed", "2 seeds" */
struct wg_phrase wg_size(uint64_t bytes);                      /* "56.0 MiB" */
struct wg_phrase wg_span(int64_t ns);                          /* "48 ms", "2.5 s", "12 min" */
struct wg_phrase wg_clock(int64_t ns);                         /* "1:25", "2:01:25" */
struct wg_phrase wg_clock_ms(int64_t ns);                      /* "1:25.425" */
/* "power loss" for "power_loss" */
struct wg_phrase wg_spaced(const char *name);

#endif
