/* The process that owns one private server and its folder. Its standard input and output are one
 * socket, whose other end the command holds. The kernel closes that however the command ends.
 *
 * The supervisor replies once, with an error, or with SIM_SUPERVISOR_READY, the URL, and the lines
 * of schema_notes.h. */
#ifndef SIM_DATABASE_PRIVATE_SUPERVISOR_H
#define SIM_DATABASE_PRIVATE_SUPERVISOR_H

#define SIM_SUPERVISOR_COMMAND "__server"
#define SIM_SUPERVISOR_READY "ready "

/* `name` has a recipe; `schema` may be NULL. Returns once the server and its folder are gone. */
void sim_supervise(const char *name, const char *schema);

#endif
