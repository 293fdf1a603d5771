/* Workers that crash or are killed cannot remove their databases, so the command does. */
#ifndef SIM_DATABASE_CLEANUP_H
#define SIM_DATABASE_CLEANUP_H

/* When this process exits, it removes the orphans on the server of that URL. */
void sim_database_clean_up_at_exit(const char *url);
/* Call after connecting. Libraries such as OpenSSL free their state in exit handlers of their own,
 * and the cleanup, which needs them, must run before those. */
void sim_database_clean_up_first(void);

#endif
