/* The client library of a database. It is loaded when first needed, so only its headers are needed
 * to build Waggle. A driver lists the functions that it calls:
 *
 *     #define FUNCTIONS(X) X(PQexec) X(PQclear)
 *     SIM_DB_LIBRARY(pq, FUNCTIONS, "libpq.so.5", "libpq5");
 *
 * It calls them as `pq.PQexec(...)`, and gives `&pq_library` in its struct sim_db_driver. */
#ifndef SIM_DATABASE_LIBRARY_H
#define SIM_DATABASE_LIBRARY_H

#include "sim/base/text.h"

struct sim_db_library {
    const char *file, *debian_package;
    const char *const *names; /* ends with NULL */
    void *functions;          /* a struct with one pointer for each name */
};

#define SIM_DB_LIBRARY_MEMBER(name) __typeof__(name) *(name);
#define SIM_DB_LIBRARY_NAME(name) #name,
#define SIM_DB_FUNCTIONS(variable, FUNCTIONS)                                                      \
    static struct {                                                                                \
        FUNCTIONS(SIM_DB_LIBRARY_MEMBER)                                                           \
    }(variable);                                                                                   \
    static const char *const variable##_names[] = {FUNCTIONS(SIM_DB_LIBRARY_NAME) NULL}
#define SIM_DB_LIBRARY(variable, FUNCTIONS, file, debian_package)                                  \
    SIM_DB_FUNCTIONS(variable, FUNCTIONS);                                                         \
    static const struct sim_db_library variable##_library = {(file), (debian_package),             \
                                                             variable##_names, &(variable)}

/* May be called again. False: `error` names what is missing. */
bool sim_db_library_load(const struct sim_db_library *library, struct text *error);

#endif
