/* What the files that implement database.h share. */
#ifndef SIM_DATABASE_DATABASE_INTERNAL_H
#define SIM_DATABASE_DATABASE_INTERNAL_H

#include "sim/sinks/database/database.h"
#include "sim/sinks/database/notes.h"
#include "sim/sinks/database/tables.h"

struct sim_database {
    struct sim_database_options options;
    struct sim_db_url url;
    const struct sim_db_driver *driver;
    void *link;
    char *scratch; /* a folder for the template and the copies of an embedded database */
    char name[SIM_DB_NAME_BYTES]; /* empty until `create` is called */
    char address[SIM_DB_NAME_BYTES];
    struct sim_db_notes notes;
    bool has_copy, has_initial_rows;
    bool can_revert;
    struct sim_db_names copied_empty; /* `emptied` at the time of the copy */

    struct sim_db_survey survey; /* of the user's database */
    struct sim_db_names emptied; /* its tables whose rows are not copied */
    struct sim_db_names unread;  /* large ones that are copied, but not written */

    const struct sim_model *model; /* NULL while it is learned */
    struct sim_db_new_rows rows;
    uint64_t entity_rows;
    json_t *caps;
    bool is_corrupt;
    bool has_listed;
};

/* Whether a table of a shared database keeps its rows. */
bool sim_database_spares(const struct sim_database *database, const char *table);
/* Sets `survey`, `emptied` and `unread`, before the first copy. */
bool sim_database_choose_tables(struct sim_database *database, struct text *error);

bool sim_embedded_open(struct sim_database *database, struct text *error);
void sim_embedded_close(struct sim_database *database);
bool sim_embedded_read(struct sim_database *database, const struct sim_db_reader *reader,
                       struct text *error);

#endif
