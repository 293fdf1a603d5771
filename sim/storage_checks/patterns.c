/* Finds and replaces the text that a scenario excludes from comparisons (patterns.h). */
#include "sim/storage_checks/patterns.h"

#include <stdlib.h>

struct sim_matchers sim_matchers_compile(const struct sim_patterns *patterns) {
    struct sim_matchers matchers = {sim_must_zeros(patterns->count * sizeof(regex_t)), 0};
    for (uint32_t i = 0; i < patterns->count; i++) {
        /* The scenario reader has rejected invalid patterns. */
        if (sim_pattern_compile(patterns->items[i], &matchers.items[matchers.count]) == 0) {
            matchers.count++;
        }
    }
    return matchers;
}

void sim_matchers_done(struct sim_matchers *matchers) {
    for (uint32_t i = 0; i < matchers->count; i++) {
        regfree(&matchers->items[i]);
    }
    free(matchers->items);
}

bool sim_matchers_find(const struct sim_matchers *matchers, const char *text) {
    for (uint32_t i = 0; i < matchers->count; i++) {
        if (regexec(&matchers->items[i], text, 0, NULL, 0) == 0) {
            return true;
        }
    }
    return false;
}

static void replace(const regex_t *pattern, struct text *text, const char *placeholder) {
    struct text out = {0};
    const char *at = text_terminate(text);
    regmatch_t match;
    while (*at != '\0' && regexec(pattern, at, 1, &match, at == text->ptr ? 0 : REG_NOTBOL) == 0) {
        text_put(&out, text_between(at, at + match.rm_so));
        at += match.rm_eo;
        if (match.rm_eo > match.rm_so) {
            text_add(&out, placeholder);
        } else if (*at != '\0') { /* an empty match */
            text_put(&out, (text_view){at++, 1});
        }
    }
    text_add(&out, at);
    text_free(text);
    *text = out;
}

void sim_matchers_replace(const struct sim_matchers *matchers, struct text *text,
                          const char *placeholder) {
    for (uint32_t i = 0; i < matchers->count; i++) {
        replace(&matchers->items[i], text, placeholder);
    }
}

char *sim_replace_all(const char *text, const char *old, const char *replacement) {
    struct text out = {0};
    for (const char *at; (at = strstr(text, old)) != NULL; text = at + strlen(old)) {
        text_put(&out, text_between(text, at));
        text_add(&out, replacement);
    }
    text_add(&out, text);
    return text_terminate(&out);
}
