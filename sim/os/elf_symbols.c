/* See elf_symbols.h. The file may be damaged, so every offset is checked. */
#include "sim/os/elf_symbols.h"

#include <elf.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static text_view part_of(text_view image, uint64_t offset, uint64_t size) {
    bool fits = offset <= image.len && size <= image.len - offset;
    return fits ? (text_view){image.ptr + offset, size} : text_of("");
}

static bool read_entry(text_view table, uint64_t index, void *ret_entry, size_t size) {
    if (index >= table.len / size) {
        return false;
    }
    memcpy(ret_entry, table.ptr + index * size, size);
    return true;
}

static text_view sections_of(text_view image) {
    Elf64_Ehdr head;
    if (!read_entry(image, 0, &head, sizeof head) || memcmp(head.e_ident, ELFMAG, SELFMAG) != 0 ||
        head.e_ident[EI_CLASS] != ELFCLASS64) {
        return text_of("");
    }
    return part_of(image, head.e_shoff, head.e_shnum * sizeof(Elf64_Shdr));
}

static bool is_named(text_view names, uint32_t offset, const char *name) {
    size_t len = strlen(name);
    len = len > 0 && name[len - 1] == '*' ? len - 1 : len + 1;
    text_view found = part_of(names, offset, len);
    return found.len == len && memcmp(found.ptr, name, len) == 0;
}

static enum sim_symbol kind_of(const Elf64_Sym *symbol, bool is_dynamic) {
    if (symbol->st_shndx == SHN_UNDEF) {
        bool is_needed = is_dynamic && ELF64_ST_BIND(symbol->st_info) != STB_WEAK;
        return is_needed ? SIM_SYMBOL_IMPORTED : SIM_SYMBOL_ABSENT;
    }
    return is_dynamic ? SIM_SYMBOL_EXPORTED : SIM_SYMBOL_HIDDEN;
}

struct table {
    text_view entries, names;
};

/* A file has at most one of each type. Empty if it has none. */
static struct table table_of(text_view image, uint32_t type) {
    text_view sections = sections_of(image);
    Elf64_Shdr table, strings;
    for (uint64_t i = 0; read_entry(sections, i, &table, sizeof table); i++) {
        if (table.sh_type == type &&
            read_entry(sections, table.sh_link, &strings, sizeof strings)) {
            return (struct table){part_of(image, table.sh_offset, table.sh_size),
                                  part_of(image, strings.sh_offset, strings.sh_size)};
        }
    }
    return (struct table){text_of(""), text_of("")};
}

/* In the table of that type. */
static enum sim_symbol find(text_view image, uint32_t type, const char *name) {
    struct table table = table_of(image, type);
    enum sim_symbol found = SIM_SYMBOL_ABSENT;
    Elf64_Sym symbol;
    for (uint64_t k = 0; read_entry(table.entries, k, &symbol, sizeof symbol); k++) {
        enum sim_symbol kind = kind_of(&symbol, type == SHT_DYNSYM);
        found = kind > found && is_named(table.names, symbol.st_name, name) ? kind : found;
    }
    return found;
}

enum sim_symbol sim_symbol_in(text_view image, const char *name) {
    enum sim_symbol dynamic = find(image, SHT_DYNSYM, name);
    return dynamic != SIM_SYMBOL_ABSENT ? dynamic : find(image, SHT_SYMTAB, name);
}

/* Empty if it cannot be read. */
static text_view map(const char *path) {
    struct stat info;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return text_of("");
    }
    size_t size = fstat(fd, &info) == 0 && S_ISREG(info.st_mode) ? (size_t)info.st_size : 0;
    const char *bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
    close(fd);
    return bytes != MAP_FAILED ? (text_view){bytes, size} : text_of("");
}

static void unmap(text_view image) {
    if (image.len > 0) {
        munmap((void *)(uintptr_t)image.ptr, image.len);
    }
}

enum sim_symbol sim_symbol_in_file(const char *path, const char *name) {
    text_view image = map(path);
    enum sim_symbol kind = sim_symbol_in(image, name);
    unmap(image);
    return kind;
}

bool sim_file_imports(const char *path, const char *name) {
    text_view image = map(path);
    bool imports = find(image, SHT_DYNSYM, name) == SIM_SYMBOL_IMPORTED;
    unmap(image);
    return imports;
}

void sim_file_dynamic_texts(const char *path, int64_t tag, struct text *list) {
    text_view image = map(path);
    struct table table = table_of(image, SHT_DYNAMIC);
    Elf64_Dyn entry;
    for (uint64_t k = 0; read_entry(table.entries, k, &entry, sizeof entry); k++) {
        uint64_t at = entry.d_un.d_val;
        if (entry.d_tag == tag && at < table.names.len) {
            text_view rest = part_of(table.names, at, table.names.len - at);
            text_format(list, "%.*s:", (int)strnlen(rest.ptr, rest.len), rest.ptr);
        }
    }
    unmap(image);
}

bool sim_file_has_text(const char *path, const char *text) {
    text_view image = map(path);
    bool is_found = memmem(image.ptr, image.len, text, strlen(text)) != NULL;
    unmap(image);
    return is_found;
}

unsigned sim_clang_version_of(const char *path) {
    static const char words[] = "clang version ";
    enum { MOST_VERSION = 1000 };
    text_view image = map(path);
    const char *at = memmem(image.ptr, image.len, words, strlen(words));
    unsigned version = 0;
    for (size_t i = at != NULL ? (size_t)(at - image.ptr) + strlen(words) : image.len;
         i < image.len && image.ptr[i] >= '0' && image.ptr[i] <= '9' && version < MOST_VERSION;
         i++) {
        version = 10 * version + (unsigned)(image.ptr[i] - '0');
    }
    unmap(image);
    return version;
}
