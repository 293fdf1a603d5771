/* See library.h. */
#include "sim/sinks/database/library.h"

#include <dlfcn.h>
#include <stdlib.h>

bool sim_db_library_load(const struct sim_db_library *library, struct text *error) {
    /* Loading libmongoc otherwise creates a file in /dev/shm, which stays after a kill. */
    setenv("MONGOC_DISABLE_SHM", "1", 0);
    void *handle = dlopen(library->file, RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) {
        text_format(error, "%s is missing (Debian: %s)", library->file, library->debian_package);
        return false;
    }
    for (size_t i = 0; library->names[i] != NULL; i++) {
        void *symbol = dlsym(handle, library->names[i]);
        if (symbol == NULL) {
            text_format(error, "%s is too old: it lacks %s", library->file, library->names[i]);
            return false;
        }
        /* POSIX lets a pointer to an object be one to a function. */
        memcpy((char *)library->functions + i * sizeof symbol, &symbol, sizeof symbol);
    }
    return true;
}
