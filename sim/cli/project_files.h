/* The files that `waggle init --language` writes. The build takes them from exporters/template. */
#ifndef SIM_CLI_PROJECT_FILES_H
#define SIM_CLI_PROJECT_FILES_H

#include <stddef.h>

struct cli_project_file {
    const char *language; /* or LANGUAGE-SINK */
    const char *name; /* in the project */
    const char *text;
};

extern const struct cli_project_file cli_project_files[];
extern const size_t cli_project_file_count;

#endif
