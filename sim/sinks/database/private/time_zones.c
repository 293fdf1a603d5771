/* See time_zones.h. */
#include "sim/sinks/database/private/time_zones.h"

#include "sim/os/files.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/sql_script.h"

#include <ctype.h>
#include <stdlib.h>
#include <unistd.h>

#define SYSTEM_ZONES "/usr/share/zoneinfo"

/* Names in lower case are indexes, or copies of all zones that would triple the time to load. */
static bool link_zones(struct text *error) {
    struct sim_listing zones = sim_list_folder(SYSTEM_ZONES, SIM_BY_BYTES);
    bool good = zones.count > 0 && cli_make_folders(SIM_RECIPE_ZONES_FOLDER);
    for (size_t i = 0; good && i < zones.count; i++) {
        char *target = cli_text(SYSTEM_ZONES "/%s", zones.names[i]);
        char *name = cli_text(SIM_RECIPE_ZONES_FOLDER "/%s", zones.names[i]);
        good = !isupper((unsigned char)zones.names[i][0]) || symlink(target, name) == 0;
        free(target);
        free(name);
    }
    free(zones.names);
    text_add(error, good ? "" : "cannot use " SYSTEM_ZONES "; install the package tzdata");
    return good;
}

static bool load(const struct sim_db_url *url, const char *sql, struct text *error) {
    const struct sim_db_scripts *driver = url->server->driver->scripts;
    struct sim_script script = {SIM_SCRIPT_MYSQL, .text = text_of(sql)};
    void *session = driver->open(url, error);
    if (session == NULL) {
        return false;
    }
    bool good = driver->execute(session, text_of("USE mysql"), TEXT_NONE, NULL, error);
    for (struct sim_statement each; good && sim_script_next(&script, &each);) {
        good = driver->execute(session, each.sql, TEXT_NONE, NULL, error);
    }
    driver->close(session);
    return good;
}

void sim_server_load_time_zones(const struct sim_private_server *server,
                                const struct sim_db_url *url) {
    struct text error = {0};
    const char *command = server->recipe->print_zones;
    char *sql = link_zones(&error) ? sim_server_output(server, command, &error) : NULL;
    if ((sql == NULL || !load(url, sql, &error)) && sim_server_is_needed()) {
        fprintf(stderr, "waggle: warning: the private %s has no named time zones: %s\n",
                server->recipe->title, text_terminate(&error));
    }
    free(sql);
    text_free(&error);
}
