/* Looks up symbols in the file of a shared object, without loading it. */
#ifndef SIM_OS_ELF_SYMBOLS_H
#define SIM_OS_ELF_SYMBOLS_H

#include "sim/base/text.h"

enum sim_symbol {
    SIM_SYMBOL_ABSENT,   /* also if the file is unreadable, or no shared object for this machine */
    SIM_SYMBOL_IMPORTED, /* and not weakly: another object must define it */
    SIM_SYMBOL_HIDDEN,   /* defined, but not exported */
    SIM_SYMBOL_EXPORTED
};

/* A `name` that ends in * stands for all that begin with the rest. Of several symbols, the one
 * whose kind is last in the enum counts. */
enum sim_symbol sim_symbol_in(text_view image, const char *name);
enum sim_symbol sim_symbol_in_file(const char *path, const char *name);
/* Whether another object must define it. That is faster, because it skips the hidden symbols. */
bool sim_file_imports(const char *path, const char *name);
/* Whether the text is anywhere in the file. Unlike hidden symbols, constants survive `strip`. */
bool sim_file_has_text(const char *path, const char *text);
/* Appends the values of the file's dynamic entries with that tag, such as DT_NEEDED, each followed
 * by a colon. */
void sim_file_dynamic_texts(const char *path, int64_t tag, struct text *list);
/* The major version of the clang that has compiled a part of the file, or 0. */
unsigned sim_clang_version_of(const char *path);

#endif
