/* The objects of the user's database that a copy lacks, because they lead to other data or cannot
 * be read. An exporter that needs one of them is not at fault. */
#ifndef SIM_WIRE_OMISSIONS_H
#define SIM_WIRE_OMISSIONS_H

#include "sim/base/text.h"

struct sim_omission {
    char *name;        /* without schema and quotes, as it appears in the server's errors */
    char *description; /* such as "the view report, which reads another database" */
};

/* All-zero is empty. */
struct sim_omissions {
    struct sim_omission *items;
    size_t count, capacity;
};

void sim_omissions_add(struct sim_omissions *omissions, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The first one whose name occurs in `text` as a whole word, or NULL. Case is ignored. */
const struct sim_omission *sim_omissions_find(const struct sim_omissions *omissions,
                                              text_view text);
void sim_omissions_free(struct sim_omissions *omissions);

#endif
