/* The parts of the driver for MongoDB. Commands and results are BSON, and errors are reported as in
 * driver.h. A list of documents is a text in which one follows the other. */
#ifndef SIM_DATABASE_MONGODB_H
#define SIM_DATABASE_MONGODB_H

#include "sim/sinks/database/driver.h"
#include "sim/sinks/wire/bson.h"

/* --- mongodb.c: libmongoc --- */

struct sim_mongodb_client;

/* `command` was started with sim_mongodb_command. It is ended here, and freed. An error of a single
 * item or of the write concern is a failure too. Unless `documents` is NULL, all documents of the
 * result's cursor, or else of its array, are appended to that list. */
bool sim_mongodb_run(struct sim_mongodb_client *client, const char *database, struct text *command,
                     struct text *documents, struct text *error);
/* Appends the value as relaxed Extended JSON. */
void sim_mongodb_put_json(struct text *out, struct sim_bson_field field);

/* --- mongodb_data.c: collections --- */

/* `collection` is NULL for a command that has none. */
struct text sim_mongodb_command(const char *name, const char *collection);
/* Start with an empty `document`. False: the list has no further one. */
bool sim_mongodb_next_document(const struct text *list, text_view *document);

bool sim_mongodb_read(struct sim_mongodb_client *client, const char *database,
                      const struct sim_db_reader *reader, struct text *error);
/* Appends a list of the commands that rebuild the database, without the documents of `omitted`. */
bool sim_mongodb_capture(struct sim_mongodb_client *client, const char *database,
                         const struct sim_db_names *omitted, struct text *image,
                         struct text *error);
bool sim_mongodb_rebuild(struct sim_mongodb_client *client, const char *database,
                         const struct text *image, struct text *error);

#endif
