/* `waggle init --language`: a project with an exporter that builds and passes. */
#ifndef SIM_CLI_INIT_PROJECT_H
#define SIM_CLI_INIT_PROJECT_H

#define CLI_PROJECT_LANGUAGES "java|python|go|javascript|c"

/* Writes all files or none, and replaces none. Returns the exit code. */
int cli_init_project(const char *language, const char *sink, const char *folder,
                     const char *zeebe_version);

#endif
