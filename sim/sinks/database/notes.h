/* Tells the user what Waggle has chosen for a database, once for all runs of a command. */
#ifndef SIM_DATABASE_NOTES_H
#define SIM_DATABASE_NOTES_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/driver.h"

struct sim_db_notes {
    const char *exporter;
    const struct sim_secrets *secrets;
    struct sim_db_names printed; /* saves asking the other processes */
};

/* Prints a line on the standard error, unless it has been printed before. */
void sim_db_note(struct sim_db_notes *notes, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
