/* See outside_use.h. */
#include "sim/sweep/outside_use.h"

#include "sim/base/references.h"
#include "sim/base/text.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/private_servers.h"

#include <stdlib.h>

static bool add_variable(void *names, const char *name, FILE *out) {
    (void)out;
    sim_db_names_add(names, name);
    return false;
}

static void add_variables(struct sim_db_names *names, const char *text) {
    if (text != NULL) {
        free(wg_references_expand(text, WG_ENV_REFERENCE, add_variable, names));
    }
}

/* Frees the names. */
static void put_names(struct text *out, const char *noun, struct sim_db_names *names) {
    if (names->count > 0) {
        text_format(out, "%sthe %s%s", out->len > 0 ? " and " : "", noun,
                    names->count > 1 ? "s" : "");
    }
    for (size_t i = 0; i < names->count; i++) {
        text_format(out, "%s %s", i > 0 ? "," : "", names->items[i]);
    }
    sim_db_names_free(names);
    for (size_t i = 0; i < out->len; i++) {
        out->ptr[i] = (char)((unsigned char)out->ptr[i] < ' ' ? '?' : out->ptr[i]);
    }
}

char *cli_outside_use_of_exporter(const struct sim_scenario *scenario,
                                  const struct sim_exporter_options *e) {
    bool has_own_database = e->sink.has_server && sim_private_server_recipe(e->database) == NULL;
    const char *const addresses[] = {e->url, e->proxy, has_own_database ? e->database : NULL};
    const char *const texts[] = {e->url,      e->proxy, e->database, e->args_json, e->program_json,
                                 e->contents, e->state, e->clear,    e->rows,      e->assertion};
    struct sim_db_names servers = {0}, variables = {0};
    struct text out = {0};
    for (size_t i = 0; i < sizeof addresses / sizeof addresses[0]; i++) {
        if (addresses[i] != NULL) {
            sim_db_names_add(&servers, addresses[i]);
        }
    }
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        add_variables(&variables, texts[i]);
    }
    for (uint32_t i = 0; i < e->connects_to.count; i++) {
        sim_db_names_add(&servers, e->connects_to.items[i]);
        add_variables(&variables, e->connects_to.items[i]);
    }
    put_names(&out, "server", &servers);
    sim_secrets_mask(scenario->secrets, out.ptr, out.len);
    put_names(&out, "environment variable", &variables);
    return out.len > 0 ? text_terminate(&out) : NULL;
}

char *cli_outside_use_of_service(const struct sim_service_options *service) {
    struct sim_db_names variables = {0};
    struct text out = {0};
    add_variables(&variables, service->token);
    put_names(&out, "environment variable", &variables);
    return out.len > 0 ? text_terminate(&out) : NULL;
}
