/* The compiled form of `stateIgnore` and `contentIgnore`. */
#ifndef SIM_STORAGE_CHECKS_PATTERNS_H
#define SIM_STORAGE_CHECKS_PATTERNS_H

#include "sim/base/text.h"
#include "sim/world/spec/storage.h"

struct sim_matchers {
    regex_t *items;
    uint32_t count;
};

struct sim_matchers sim_matchers_compile(const struct sim_patterns *patterns);
void sim_matchers_done(struct sim_matchers *matchers);
bool sim_matchers_find(const struct sim_matchers *matchers, const char *text);
/* Replaces every match in `text` with `placeholder`. */
void sim_matchers_replace(const struct sim_matchers *matchers, struct text *text,
                          const char *placeholder);

/* Replaces every occurrence of a fixed, non-empty text. The caller frees the result. */
char *sim_replace_all(const char *text, const char *old, const char *replacement);

#endif
