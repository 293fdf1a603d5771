/* See late.h. */
#include "sim/os/late.h"

#include "sim/base/memory.h"
#include "sim/os/late_xml.h"

#include <dlfcn.h>
#include <string.h>
#include <sys/resource.h>

struct late late;
struct late_xml late_xml;

/* The loader sets no errno. Without a limit, a failed mapping means a folder mounted `noexec`. */
void *late_open(const char *name) {
    void *library = dlopen(name, RTLD_NOW | RTLD_LOCAL);
    const char *why = library == NULL ? dlerror() : NULL;
    struct rlimit space;
    if (why != NULL && getrlimit(RLIMIT_AS, &space) == 0 && space.rlim_cur != RLIM_INFINITY &&
        (strstr(why, "failed to map") != NULL || strstr(why, "cannot map") != NULL ||
         strstr(why, "allocate memory") != NULL)) {
        sim_out_of_memory();
    }
    return library;
}

/* POSIX lets a pointer to an object be one to a function; C does not say so. */
static bool find(void *library, const char *name, void *member) {
    void *symbol = library == NULL ? NULL : dlsym(library, name);
    memcpy(member, &symbol, sizeof symbol);
    return symbol != NULL;
}

bool late_load(const char **ret_why) {
    static bool loaded;
    if (loaded) {
        return true;
    }
    void *curl = late_open("libcurl.so.4");
    void *crypto = late_open("libcrypto.so.3");
    bool good = true;
#define LATE_FIND(name) good = good && find(curl, #name, &late.name);
    LATE_CURL(LATE_FIND)
#undef LATE_FIND
    *ret_why = "S3 needs libcurl.so.4 (Debian: libcurl4)";
    if (!good) {
        return false;
    }
#define LATE_FIND(name) good = good && find(crypto, #name, &late.name);
    LATE_CRYPTO(LATE_FIND)
#undef LATE_FIND
    *ret_why = "S3 needs libcrypto.so.3 (Debian: libssl3)";
    if (good && !late_load_xml()) {
        *ret_why = LATE_XML_MISSING;
        return false;
    }
    loaded = good && late.curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
    return loaded;
}

bool late_load_zstd(void) {
    static void *zstd;
    zstd = zstd == NULL ? late_open("libzstd.so.1") : zstd;
    bool good = true;
#define LATE_FIND(name) good = good && find(zstd, #name, &late.name);
    LATE_ZSTD(LATE_FIND)
#undef LATE_FIND
    return good;
}

bool late_load_zlib(void) {
    static void *zlib;
    zlib = zlib == NULL ? late_open("libz.so.1") : zlib;
    bool good = true;
#define LATE_FIND(name) good = good && find(zlib, #name, &late.name);
    LATE_ZLIB(LATE_FIND)
#undef LATE_FIND
    return good;
}

bool late_load_xml(void) {
    static bool loaded;
    if (!loaded) {
        /* Version 2.14 has a new name, but the same functions and nodes as far as Waggle uses them.
         */
        void *xml = late_open("libxml2.so.2");
        xml = xml != NULL ? xml : late_open("libxml2.so.16");
        loaded = find(xml, "xmlFree", &late_xml.free);
#define LATE_FIND(name) loaded = loaded && find(xml, #name, &late_xml.name);
        LATE_XML(LATE_FIND)
#undef LATE_FIND
    }
    return loaded;
}

void late_xml_free(void *memory) {
    if (memory != NULL) {
        (*late_xml.free)(memory);
    }
}
