/* See lookalikes.h. */
#include "sim/base/lookalikes.h"

#include "sim/base/safe_text.h"

#include <string.h>

static const struct sim_lookalike lookalikes[] = {
    {"\t", "a tab", "spaces", "-"},
    {"\u00a0", "a no-break space (U+00A0)", "an ordinary space", NULL},
    {"\u202f", "a narrow no-break space (U+202F)", "an ordinary space", NULL},
    {"\u2002", "an en space (U+2002)", "an ordinary space", NULL},
    {"\u2003", "an em space (U+2003)", "an ordinary space", NULL},
    {"\u2009", "a thin space (U+2009)", "an ordinary space", NULL},
    {"\u3000", "a full-width space (U+3000)", "an ordinary space", NULL},
    {"\u200b", "a zero-width space (U+200B)", "nothing", NULL},
    {"\ufeff", "a byte-order mark (U+FEFF)", "nothing", NULL},
    {"\u2010", "a hyphen (U+2010)", "`-`", ""},
    {"\u2011", "a no-break hyphen (U+2011)", "`-`", ""},
    {"\u2013", "a dash (U+2013)", "`-`", ""},
    {"\u2014", "a dash (U+2014)", "`-`", ""},
    {"\u2212", "a minus sign (U+2212)", "`-`", ""},
    {"\u2022", "a bullet (U+2022)", "`-`", ""},
    {"\u2018", "a curly quote (U+2018)", "`'`", ":-,[{"},
    {"\u201c", "a curly quote (U+201C)", "`\"`", ":-,[{"},
    {"\u201e", "a low quote (U+201E)", "`\"`", ":-,[{"},
    {"\uff1a", "a full-width colon (U+FF1A)", "`: `", NULL},
    {"\uff0c", "a full-width comma (U+FF0C)", "`,`", NULL},
    {"```", "a Markdown fence", "nothing", ""},
};

const struct sim_lookalike *sim_lookalike_at(const char *text) {
    for (size_t i = 0; i < sizeof lookalikes / sizeof lookalikes[0]; i++) {
        if (strncmp(text, lookalikes[i].bytes, strlen(lookalikes[i].bytes)) == 0) {
            return &lookalikes[i];
        }
    }
    return NULL;
}

static const char *next_line(const char *text) {
    text += strcspn(text, "\n");
    return text + (*text == '\n');
}

static const char *next_character(const char *text) {
    do {
        text++;
    } while (wg_utf8_continues(*text));
    return text;
}

/* Skips quotes and comments. */
static const struct sim_lookalike *find_in_line(const char *text, uint32_t *ret_column) {
    char quote = 0, sign = 0;
    for (uint32_t column = 1; *text != '\0' && *text != '\n' && (quote != 0 || *text != '#');
         column++, text = next_character(text)) {
        const struct sim_lookalike *found = quote == 0 ? sim_lookalike_at(text) : NULL;
        if (found != NULL &&
            (found->behind == NULL || sign == 0 || strchr(found->behind, sign) != NULL)) {
            *ret_column = column;
            return found;
        }
        if (*text == quote) {
            quote = 0;
        } else if (quote == 0 && (*text == '"' || *text == '\'')) {
            quote = *text;
        }
        if (*text != ' ') {
            sign = *text;
        }
    }
    return NULL;
}

const struct sim_lookalike *sim_lookalike_near(const char *text, uint32_t *line, uint32_t *column) {
    const char *before = "";
    uint32_t line_before = 0;
    for (uint32_t number = 1; number < *line; number++, text = next_line(text)) {
        if (strchr("#\r\n", text[strspn(text, " ")]) == NULL) {
            before = text;
            line_before = number;
        }
    }
    const struct sim_lookalike *found = find_in_line(before, column);
    if (found == NULL) {
        return find_in_line(text, column);
    }
    *line = line_before;
    return found;
}

const struct sim_lookalike *sim_lookalike_in_word(const char *text, uint32_t line,
                                                  uint32_t *column) {
    for (uint32_t number = 1; number < line; number++) {
        text = next_line(text);
    }
    for (uint32_t at = 1; at < *column && *text != '\0' && *text != '\n'; at++) {
        text = next_character(text);
    }
    for (; strchr(" \t\n,]}", *text) == NULL; ++*column, text = next_character(text)) {
        const struct sim_lookalike *found = sim_lookalike_at(text);
        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}
