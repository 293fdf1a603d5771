/* A path of ordinary characters goes into the text, where it works between any quotes. Any other
 * is passed as a variable, in the form that the quotes around the placeholder need. */
#include "sim/exporter_host/sink_access/shell_folder.h"

#include "sim/os/child_process.h"
#include "sim/world/spec/storage.h"

#define ORDINARY "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+"
#define VARIABLE "${" SIM_CHILD_FOLDER "}"

enum { DEPTH_MAX = 32 };

/* The characters that will close what is open, the innermost last. */
struct quoting {
    char closers[DEPTH_MAX];
    size_t depth;
    bool has_document; /* in a here-document, quotes are ordinary characters */
};

static char innermost(const struct quoting *quoting) {
    return (char)(quoting->depth == 0 ? '\0' : quoting->closers[quoting->depth - 1]);
}

static void enter(struct quoting *quoting, char closer) {
    if (quoting->depth < DEPTH_MAX) {
        quoting->closers[quoting->depth++] = closer;
    }
}

/* Returns how many characters at `at` belong together. */
static size_t advance(struct quoting *quoting, const char *command, const char *at) {
    char closer = innermost(quoting);
    bool is_bare = closer != '\'' && closer != '"';
    if (*at == closer) {
        quoting->depth--;
    } else if (closer == '\'') {
        return 1;
    } else if (*at == '\\' && at[1] != '\0') {
        return 2;
    } else if (*at == '(' && (is_bare || at[-1] == '$')) {
        enter(quoting, ')');
    } else if (*at == '`' || (is_bare && (*at == '\'' || *at == '"'))) {
        enter(quoting, *at);
    } else if (is_bare && *at == '#' && (at == command || strchr(" \t\n", at[-1]) != NULL)) {
        return strcspn(at, "\n");
    } else if (is_bare && strncmp(at, "<<", 2) == 0) {
        quoting->has_document = true;
    }
    return 1;
}

static const char *variable_for(const struct quoting *quoting) {
    if (quoting->has_document || innermost(quoting) == '"') {
        return VARIABLE;
    }
    return innermost(quoting) == '\'' ? "'\"" VARIABLE "\"'" : "\"" VARIABLE "\"";
}

void sim_shell_expand_folder(struct text *script, const char *command, const char *folder) {
    bool is_ordinary = folder != NULL && folder[strspn(folder, ORDINARY)] == '\0';
    struct quoting quoting = {.depth = 0};
    for (const char *at = command; *at != '\0';) {
        size_t len = strlen(SIM_RUN_FOLDER);
        if (strncmp(at, SIM_RUN_FOLDER, len) == 0) {
            text_add(script, is_ordinary ? folder : variable_for(&quoting));
        } else if (*at == '\\' && innermost(&quoting) != '\'' &&
                   strncmp(at + 1, SIM_RUN_FOLDER, len) == 0) {
            text_add(script, "\\" VARIABLE); /* for an inner shell */
            len++;
        } else {
            len = advance(&quoting, command, at);
            text_put(script, text_between(at, at + len));
        }
        at += len;
    }
}
