/* Where the dynamic linker and Python look for an exporter's code, apart from the system's folders.
 * `program` is the JSON of load_program.h, or nullptr for a shared object. Each function returns a
 * new array of paths. */
#ifndef SIM_SWEEP_SEARCH_PATHS_H
#define SIM_SWEEP_SEARCH_PATHS_H

#include <jansson.h>

/* The libraries that an ELF file needs, if its run path or LD_LIBRARY_PATH has them. */
json_t *sim_own_libraries(const char *file, const json_t *program);
/* The folders of PYTHONPATH. */
json_t *sim_python_path(const json_t *program);
/* The `site-packages` of the virtual environment that has the program's command. */
json_t *sim_site_packages(const json_t *program);
/* The metadata of the packages in those folders, and npm's list of installed packages. */
json_t *sim_package_lists(const json_t *program, const json_t *site_packages);
/* The file that the program's command starts, to be freed; or nullptr. */
char *sim_command_file(const json_t *program);

#endif
