/* See load_secrets.h. A literal secret is named after its exporter and key, as in MINE_PASSWORD, so
 * that a copy of the scenario still finds it after the original has been edited elsewhere. */
#include "sim/scenario/load_secrets.h"

#include "sim/base/memory.h"
#include "sim/base/references.h"
#include "sim/os/secrets/detect.h"
#include "sim/os/secrets/environment.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/scenario_errors.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"
#include "sim/sinks/database/flyway_settings.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/world/spec/upgrades.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* --- collecting ------------------------------------------------------------------------------- */

struct collector {
    struct sim_secrets *secrets;
    const char *owner; /* the id of an exporter or a service */
    bool is_literal;
};

static const struct sim_yaml_node *find(const struct sim_yaml_node *node, const char *key) {
    return node != NULL && node->kind == SIM_YAML_MAPPING ? sim_find_key(node, key) : NULL;
}

static void make_name(const struct collector *collector, const char *key,
                      char name[static SIM_SECRET_NAME_BYTES]) {
    snprintf(name, SIM_SECRET_NAME_BYTES, "%.40s_%.40s%s", collector->owner, key,
             collector->is_literal ? "" : "_CONFIGURED");
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(isalnum((unsigned char)*at) ? toupper((unsigned char)*at) : '_');
    }
}

static bool has_reference(const char *text) {
    return strstr(text, WG_ENV_REFERENCE) != NULL || strstr(text, SIM_SECRET_REFERENCE) != NULL ||
           strstr(text, "${run.") != NULL || strstr(text, "${sink.") != NULL;
}

static bool is_constant(const char *text) {
    return strcasecmp(text, "true") == 0 || strcasecmp(text, "false") == 0 ||
           strcasecmp(text, "null") == 0;
}

/* `is_secret`: an enclosing key, such as `credentials`, says so. */
static void collect(const struct collector *collector, const struct sim_yaml_node *node,
                    const char *key, bool is_secret) {
    char name[SIM_SECRET_NAME_BYTES];
    if (node == NULL) {
        return;
    }
    is_secret = is_secret || sim_names_secret(key, strlen(key), node->len);
    make_name(collector, key, name);
    if (node->kind == SIM_YAML_SCALAR) {
        sim_secrets_add_referenced(collector->secrets, node->text);
        if (is_secret && !has_reference(node->text) && !is_constant(node->text)) {
            sim_secrets_add_with_parts(collector->secrets, name, node->text, collector->is_literal);
        } else {
            sim_secrets_add_embedded(collector->secrets, name, node->text, collector->is_literal);
        }
    }
    for (uint32_t i = 0; i < node->item_count; i++) {
        const char *before = i == 0 ? NULL : node->items[i - 1]->text;
        if (node->kind == SIM_YAML_SEQUENCE) {
            collect(collector, node->items[i], key, is_secret);
            if (before != NULL && node->items[i]->text != NULL) {
                sim_secrets_add_option(collector->secrets, name, before, node->items[i]->text,
                                       collector->is_literal);
            }
        } else if (i % 2 == 1 && before != NULL) {
            collect(collector, node->items[i], before, is_secret);
        }
    }
}

static void collect_document(struct sim_secrets *secrets, const struct sim_yaml_node *root) {
    static const char *const lists[] = {"exporters", "services"};
    static const char *const keys[] = {"args", "environment", "command", "sink", "token"};
    for (size_t l = 0; l < SIM_COUNT_OF(lists); l++) {
        const struct sim_yaml_node *list = find(root, lists[l]);
        for (uint32_t i = 0; list != NULL && i < list->item_count; i++) {
            const struct sim_yaml_node *id = find(list->items[i], "id");
            struct collector collector = {secrets, id && id->text ? id->text : "", true};
            for (size_t k = 0; k < SIM_COUNT_OF(keys); k++) {
                collect(&collector, find(list->items[i], keys[k]), keys[k], false);
            }
        }
    }
}

/* JSON is YAML, after sim_yaml_write_json. */
static void collect_json(const struct collector *collector, const char *json) {
    struct sim_diagnostics document = {0};
    struct sim_yaml_tree tree;
    FILE *out = sim_must(open_memstream(&document.source, &document.source_len));
    sim_yaml_write_json(json, NULL, out);
    fclose(out);
    sim_yaml_parse(&document, &tree);
    collect(collector, tree.root, "args", false);
    sim_yaml_free(&tree);
    sim_diagnostics_done(&document);
}

static void collect_placeholders(struct sim_secrets *secrets, const char *path) {
    struct sim_diagnostics file = {0};
    if (sim_scenario_read(path, &file) == 0) {
        sim_secrets_add_placeholders(secrets, file.source);
    }
    sim_diagnostics_done(&file);
}

void sim_load_outside_secrets(struct sim_scenario *scenario) {
    bool reaches_outside = false;
    if (scenario->exporters_from != NULL) {
        collect_placeholders(scenario->secrets, scenario->exporters_from);
    }
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        if (exporter->from_file && exporter->bound_args_json != NULL) {
            struct collector collector = {scenario->secrets, exporter->id, false};
            collect_json(&collector, exporter->bound_args_json);
        }
        if (sim_private_server_recipe(exporter->database) != NULL) {
            const char *password = sim_private_server_password();
            sim_secrets_add(scenario->secrets, "env." SIM_SERVER_PASSWORD_VARIABLE, password,
                            strlen(password), false);
        }
        if (exporter->schema != NULL) {
            sim_flyway_add_secrets(exporter->schema, scenario->secrets);
        }
        reaches_outside = reaches_outside || exporter->path != NULL || exporter->url != NULL;
    }
    if (reaches_outside) {
        sim_secrets_add_inherited(scenario->secrets);
    }
    for (uint32_t i = 0; sim_build_at(scenario, i) != NULL; i++) {
        const struct sim_exporter_options *build = sim_build_at(scenario, i);
        if (build->program_json != NULL) { /* then `path` is only for display */
            sim_secrets_mask_text(scenario->secrets, build->path);
        }
    }
}

struct sim_secrets *sim_secrets_of_source(const char *source, size_t len) {
    struct sim_secrets *secrets = sim_secrets_new();
    struct sim_diagnostics document = {.source = sim_must_zeros(len + 1), .source_len = len};
    struct sim_yaml_tree tree;
    memcpy(document.source, source, len);
    sim_secrets_add_embedded(secrets, "source", document.source, true);
    sim_yaml_parse(&document, &tree);
    collect_document(secrets, tree.root);
    sim_yaml_free(&tree);
    sim_diagnostics_done(&document);
    return secrets;
}

/* --- resolving -------------------------------------------------------------------------------- */

struct resolver {
    struct sim_loader *loader;
    struct sim_yaml_node *node;
    struct sim_secrets *original; /* the secrets of `origin`, read when first needed */
};

static const char *find_original(struct resolver *resolver, const char *name) {
    const char *origin = resolver->loader->scenario->origin;
    if (resolver->original == NULL && origin != NULL) {
        struct sim_diagnostics document = {0};
        struct sim_yaml_tree tree = {0};
        resolver->original = sim_secrets_new();
        if (sim_scenario_read(origin, &document) == 0 &&
            sim_yaml_parse_extended(&document, &tree)) {
            collect_document(resolver->original, tree.root);
        }
        sim_yaml_free(&tree);
        sim_diagnostics_done(&document);
    }
    const struct sim_secret *secret = sim_secrets_named(resolver->original, name);
    return secret != NULL && secret->is_literal ? secret->value : NULL;
}

static bool write_secret(void *ctx, const char *reference, FILE *out) {
    struct resolver *resolver = ctx;
    struct sim_loader *loader = resolver->loader;
    char name[SIM_SECRET_NAME_BYTES];
    size_t len = strcspn(reference, ":");
    snprintf(name, sizeof name, "%.*s", (int)len, reference);
    const char *value = sim_secret_from_environment(name);
    value = value != NULL ? value : find_original(resolver, name);
    if (value == NULL) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, resolver->node, SIM_WG_REFERENCE,
            "the secret %.100s is not available; the exporter receives its name instead", name);
        sim_diagnostic_help(entry, "set " SIM_SECRET_VARIABLE "%.100s, or use the checkout", name);
        sim_diagnostics_only_warn(loader->diagnostics, entry);
        loader->scenario->has_unresolved_secrets = true;
        return false;
    }
    sim_secrets_add_with_parts(loader->scenario->secrets, name, value, true);
    resolver->node->plain = strcmp(reference + len, SIM_SECRET_NUMBER) == 0;
    return fputs(value, out) >= 0;
}

static void resolve(struct resolver *resolver, const struct sim_yaml_node *parent) {
    for (uint32_t i = 0; parent != NULL && i < parent->item_count; i++) {
        struct sim_yaml_node *node = resolver->node = parent->items[i];
        if (node->kind == SIM_YAML_SCALAR && strstr(node->text, SIM_SECRET_REFERENCE) != NULL) {
            char *text =
                wg_references_expand(node->text, SIM_SECRET_REFERENCE, write_secret, resolver);
            sim_yaml_set_text(node, text);
            free(text);
        }
        resolve(resolver, node);
    }
}

void sim_load_secrets(struct sim_loader *loader) {
    struct resolver resolver = {.loader = loader};
    loader->scenario->secrets = sim_secrets_new();
    resolve(&resolver, find(loader->root, "exporters"));
    resolve(&resolver, find(loader->root, "services"));
    resolve(&resolver, find(loader->root, "steps"));
    sim_secrets_free(resolver.original);
    collect_document(loader->scenario->secrets, loader->root);
}
