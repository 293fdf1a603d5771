/* See move_copy.h. The text is edited in place, so that its comments and layout stay. Waggle writes
 * every relative path in double quotes. */
#include "sim/scenario/move_copy.h"

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/scenario/origin.h"
#include "sim/scenario/paths.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"

#include <stdlib.h>
#include <string.h>

struct move {
    const char *source;
    char *from, *to; /* the old and the new beginning of a path, with its opening quote */
    bool *is_path;   /* for each byte of the source: whether `from` is replaced there */
};

static FILE *open_text(char **text, size_t *len) {
    FILE *out = sim_must(open_memstream(text, len));
    return out;
}

static char *without_closing_quote(const char *path) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = open_text(&text, &len);
    sim_yaml_write_text(path, out);
    fclose(out);
    text[len - 1] = '\0';
    return text;
}

/* Columns count characters, not bytes. */
static const char *start_of(const char *source, const struct sim_yaml_node *node) {
    for (uint32_t line = 1; line < node->line && *source != '\0'; source++) {
        line += *source == '\n';
    }
    for (uint32_t column = 1; column < node->column && *source != '\0';) {
        column += !wg_utf8_continues(*++source);
    }
    return source;
}

static void mark(void *ctx, struct sim_yaml_node *node) {
    struct move *move = ctx;
    const char *at = start_of(move->source, node);
    size_t len = strlen(move->from);
    if (strncmp(at, move->from, len) == 0 && (at[len] == '/' || at[len] == '"')) {
        move->is_path[at - move->source] = true;
    }
}

static char *replace_marked(const struct move *move) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = open_text(&text, &len);
    for (const char *at = move->source; *at != '\0';) {
        if (move->is_path[at - move->source]) {
            fputs(move->to, out);
            at += strlen(move->from);
        } else {
            fputc(*at++, out);
        }
    }
    fclose(out);
    return text;
}

char *sim_moved_copy_text(const char *path) {
    struct sim_diagnostics document = {0};
    struct sim_yaml_tree tree = {0};
    struct sim_yaml_node *named = NULL;
    char *text = NULL;
    if (sim_scenario_read(path, &document) == 0 && sim_yaml_parse(&document, &tree)) {
        named = sim_working_directory_of(tree.root);
    }
    if (named != NULL) {
        char *here = sim_path_folder_of(""), *folder = sim_path_folder_of(path);
        char *up = sim_path_relative(here, folder);
        struct move move = {document.source, without_closing_quote(named->text),
                            without_closing_quote(up),
                            sim_must_zeros((document.source_len + 1) * sizeof(bool))};
        mark(&move, named);
        sim_each_path(tree.root, mark, &move);
        text = replace_marked(&move);
        free(move.is_path);
        free(move.to);
        free(move.from);
        free(up);
        free(folder);
        free(here);
    }
    sim_yaml_free(&tree);
    sim_diagnostics_done(&document);
    return text;
}
