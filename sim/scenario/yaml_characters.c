/* Encodings and look-alike characters. The latter are looked for only where there is an error,
 * since in a question they are welcome. */
#include "sim/scenario/yaml_characters.h"

#include "sim/base/memory.h"
#include "sim/base/utf16.h"
#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

static const struct lookalike {
    const char *bytes, *name, *remedy;
    const char *behind; /* it can break the syntax behind these signs, and at the start of a line;
                           NULL: anywhere */
} lookalikes[] = {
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

static bool begins(const char *text, const char *start) {
    return strncmp(text, start, strlen(start)) == 0;
}

/* Text that cannot be converted stays as it is, and is rejected later because it is not UTF-8. */
void sim_yaml_make_utf8(struct sim_diagnostics *diagnostics) {
    if (sim_detect_encoding(diagnostics->source, diagnostics->source_len).mark_len == 0) {
        return;
    }
    bool damaged = false;
    size_t len;
    FILE *bytes = sim_must(fmemopen(diagnostics->source, diagnostics->source_len, "r"));
    FILE *in = sim_utf8_stream(bytes, NULL, 0, &damaged);
    char *text = sim_read_stream(in, 2 * diagnostics->source_len, &len);
    fclose(in);
    fclose(bytes);
    if (text == NULL || damaged) {
        free(text);
        return;
    }
    free(diagnostics->source);
    diagnostics->source = text;
    diagnostics->source_len = len;
}

static const struct lookalike *lookalike_at(const char *text) {
    for (size_t i = 0; i < sizeof lookalikes / sizeof lookalikes[0]; i++) {
        if (begins(text, lookalikes[i].bytes)) {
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
    } while ((*text & 0xc0) == 0x80);
    return text;
}

/* Quotes and comments are passed over. */
static bool blame_in_line(const char *text, uint32_t line, struct sim_diagnostic *error) {
    char quote = 0, sign = 0;
    for (uint32_t column = 1; *text != '\0' && *text != '\n' && (quote != 0 || *text != '#');
         column++, text = next_character(text)) {
        const struct lookalike *found = quote == 0 ? lookalike_at(text) : NULL;
        if (found != NULL &&
            (found->behind == NULL || sign == 0 || strchr(found->behind, sign) != NULL)) {
            error->line = line;
            error->column = column;
            snprintf(error->message, sizeof error->message, "not YAML: found %s",
                     found->name);
            sim_diagnostic_help(error, "replace it with %s", found->remedy);
            return true;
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
    return false;
}

void sim_yaml_blame_character(const struct sim_diagnostics *diagnostics,
                              struct sim_diagnostic *error) {
    const char *text = diagnostics->source, *before = "";
    uint32_t line_before = 0;
    for (uint32_t line = 1; line < error->line; line++, text = next_line(text)) {
        if (strchr("#\r\n", text[strspn(text, " ")]) == NULL) {
            before = text;
            line_before = line;
        }
    }
    if (!blame_in_line(before, line_before, error)) {
        blame_in_line(text, error->line, error);
    }
}

static void explain(const char *text, struct sim_diagnostic *error) {
    for (uint32_t line = 1; line < error->line; line++) {
        text = next_line(text);
    }
    for (uint32_t column = 1; *text != '\0' && *text != '\n';
         column++, text = next_character(text)) {
        if (column < error->column) {
            continue;
        }
        const struct lookalike *found = lookalike_at(text);
        if (strchr(" \t,]}", *text) != NULL) {
            return;
        }
        if (found != NULL) {
            sim_diagnostic_help(error, "column %u has %s; replace it with %s", column, found->name,
                                found->remedy);
            return;
        }
    }
}

void sim_yaml_explain_characters(struct sim_diagnostics *diagnostics) {
    for (uint32_t i = 0; i < diagnostics->count && diagnostics->source != NULL; i++) {
        struct sim_diagnostic *entry = &diagnostics->entries[i];
        if (entry->code != SIM_WG_SYNTAX && !entry->warning) {
            explain(diagnostics->source, entry);
        }
    }
}
