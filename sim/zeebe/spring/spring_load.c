/* Finds and orders the files of a Spring configuration. As in Spring, there are two passes: the
 * documents that apply without a profile decide which profiles are active, then all are read. */
#define _GNU_SOURCE /* realpath, strdup */
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/zeebe/spring/spring_source.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FILES_MAX = 64 };

struct loader {
    struct sim_spring_config *config;
    size_t documents; /* how many of its sources come from files */
    bool opens_files;
    bool in_container;   /* only the files of `given` exist */
    const json_t *given; /* path -> text or documents; may be NULL */
    const json_t *later; /* paths of files that override the main one; may be NULL */
    json_t *parsed; /* real path -> documents; a pipe can be read only once */
    json_t *seen;   /* real paths of this pass; a file is imported only once */
    char *why;
    size_t size;
};

static bool ends_with(const char *text, const char *end) {
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static const char *base_name(const char *path) {
    return strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
}

static void real_path(const struct loader *loader, const char *path, char out[static PATH_MAX]) {
    if (loader->in_container) {
        snprintf(out, PATH_MAX, "%s",
                 json_object_get(loader->given, path) != NULL ? path : base_name(path));
    } else if (realpath(path, out) == NULL) {
        snprintf(out, PATH_MAX, "%s", path);
    }
}

/* False sets errno. */
static bool exists(const struct loader *loader, const char *path) {
    if (!loader->in_container) {
        return access(path, F_OK) == 0;
    }
    errno = ENOENT;
    return json_object_get(loader->given, base_name(path)) != NULL;
}

/* --- one file --------------------------------------------------------------------------------- */

static json_t *parse_file(struct loader *loader, const char *path, const char *real) {
    char problem[SIM_SPRING_MESSAGE_BYTES];
    json_t *given = json_object_get(loader->given, loader->in_container ? real : path);
    if (json_is_array(given)) {
        return json_incref(given);
    }
    size_t len = json_string_length(given);
    char *buffer = given != NULL || loader->in_container
                       ? NULL
                       : sim_read_text_file(path, SIM_SPRING_MAX_BYTES + 1, &len);
    const char *text = given != NULL ? json_string_value(given) : buffer;
    json_t *documents = NULL;
    if (text == NULL) {
        snprintf(loader->why, loader->size, "%.200s: %s", path, strerror(errno));
    } else if (len > SIM_SPRING_MAX_BYTES) {
        snprintf(loader->why, loader->size, "%.200s: the file is larger than %u MiB", path,
                 SIM_SPRING_MAX_BYTES >> 20);
    } else if ((documents = sim_spring_documents(text, len, problem, sizeof problem)) == NULL) {
        snprintf(loader->why, loader->size, "%.200s:%s", path, problem + strlen("line "));
    }
    free(buffer);
    return documents;
}

static bool add_locations(struct loader *loader, json_t *locations, const char *importer);

/* Spring does not start if a document or file for a profile activates profiles. */
static void check_profile_keys(struct loader *loader, const struct sim_spring_source *document) {
    if (sim_spring_find_below_in(document, "spring.profiles.active").source != NULL ||
        sim_spring_find_below_in(document, "spring.profiles.include").source != NULL) {
        sim_spring_incomplete(loader->config,
                              "%.200s belongs to a profile and must not activate profiles",
                              document->label);
    }
}

static bool add_document(struct loader *loader, const char *path, const char *label, json_t *root,
                         bool for_profile) {
    struct sim_spring_source document = sim_spring_source_new(label);
    const char *problem = "expected YAML with `key: value` lines; .properties are not supported";
    int active = json_is_string(root) && json_string_length(root) == 0 ? 0 : -1;
    document.is_file = true;
    if (json_is_object(root)) {
        problem = "a key is too long";
        active = sim_spring_source_add(&document, "", root)
                     ? sim_spring_is_active(loader->config, &document, &problem)
                     : -1;
    }
    if (active <= 0) {
        if (active < 0) {
            snprintf(loader->why, loader->size, "%s: %s", label, problem);
        }
        sim_spring_source_free(&document);
        return active == 0;
    }
    if (for_profile ||
        sim_spring_find_below_in(&document, "spring.config.activate.on-profile").source != NULL) {
        check_profile_keys(loader, &document);
    }
    sim_spring_insert(loader->config, loader->documents++, document);
    return add_locations(loader, sim_spring_list(loader->config, &document, "spring.config.import"),
                         path);
}

static bool add_file(struct loader *loader, const char *path, bool for_profile) {
    char real[PATH_MAX], label[256];
    real_path(loader, path, real);
    if (json_object_get(loader->seen, real) != NULL) {
        return true;
    }
    if (json_object_size(loader->seen) == FILES_MAX) {
        snprintf(loader->why, loader->size, "%.200s: more than %d files", path, FILES_MAX);
        return false;
    }
    json_object_set_new_nocheck(loader->seen, real, json_true());
    if (json_object_get(loader->parsed, real) == NULL) {
        json_object_set_new_nocheck(loader->parsed, real, parse_file(loader, path, real));
    }
    json_t *documents = json_object_get(loader->parsed, real);
    bool good = documents != NULL;
    for (size_t i = 0; good && i < json_array_size(documents); i++) {
        if (json_array_size(documents) == 1 && path[0] != '\0') {
            snprintf(label, sizeof label, "%.200s", path);
        } else {
            snprintf(label, sizeof label, "%.200s%sdocument %zu", path,
                     path[0] == '\0' ? "" : ", ", i + 1);
        }
        good = add_document(loader, path, label, json_array_get(documents, i), for_profile);
    }
    return good;
}

/* --- the files that go with one --------------------------------------------------------------- */

/* Beside `application.yaml` a broker also reads `application.yml` and `application.properties`. */
static void check_other_formats(struct loader *loader, const char *stem, const char *extension) {
    static const char *const extensions[] = {".yaml", ".yml", ".properties"};
    char other[PATH_MAX + 16];
    for (size_t i = 0; i < sizeof extensions / sizeof extensions[0]; i++) {
        snprintf(other, sizeof other, "%s%s", stem, extensions[i]);
        if (strcmp(extensions[i], extension) != 0 && exists(loader, other)) {
            sim_spring_incomplete(loader->config,
                                  "a broker would also read %.200s; merge it into the %s file",
                                  other, extension);
        }
    }
}

/* For `x.yaml`: `x-PROFILE.yaml` of each active profile. */
static bool add_variants(struct loader *loader, const char *path) {
    const char *extension = strrchr(base_name(path), '.');
    const json_t *profiles = loader->config->profiles;
    bool is_standard = strncmp(base_name(path), "application.", 12) == 0;
    char stem[PATH_MAX], variant[PATH_MAX + 16];
    if (extension == NULL || !loader->opens_files) {
        return true;
    }
    int stem_len = (int)(extension - path);
    snprintf(stem, sizeof stem, "%.*s", stem_len, path);
    if (is_standard) {
        check_other_formats(loader, stem, extension);
    }
    if (loader->config->doubtful_profile != NULL) {
        snprintf(variant, sizeof variant, "%s-%.7s%.7s", stem, loader->config->doubtful_profile,
                 extension);
        if (exists(loader, variant)) {
            sim_spring_doubt(loader->config, variant);
        }
    }
    for (size_t i = 0; i < json_array_size(profiles); i++) {
        snprintf(stem, sizeof stem, "%.*s-%s", stem_len, path,
                 json_string_value(json_array_get(profiles, i)));
        snprintf(variant, sizeof variant, "%s%.15s", stem, extension);
        if (is_standard) {
            check_other_formats(loader, stem, extension);
        }
        if (exists(loader, variant) && !add_file(loader, variant, true)) {
            return false;
        }
    }
    return true;
}

/* --- imports and locations -------------------------------------------------------------------- */

/* The YAML file that a location like `optional:file:./x.yaml` names. False: there is none to read;
 * if a broker would read something there or fail, the configuration is marked as incomplete. */
static bool locate(struct loader *loader, const char *location, const char *importer,
                   char path[static PATH_MAX]) {
    bool optional = strncmp(location, "optional:", 9) == 0;
    const char *name = location + (optional ? 9 : 0);
    bool is_url = strncmp(name, "file:", 5) == 0;
    name += is_url ? 5 : 0;
    size_t scheme = strspn(name, "abcdefghijklmnopqrstuvwxyz-");
    if (name[scheme] == ':' || strpbrk(name, "*;[") != NULL || !loader->opens_files) {
        /* A URL may contain a password, so only its scheme is quoted. */
        sim_spring_incomplete(loader->config,
                              "the location `%.*s` is not read: only single YAML files are",
                              name[scheme] == ':' ? (int)scheme + 1 : 200, name);
        return false;
    }
    int folder_len = is_url || name[0] == '/' ? 0 : (int)(base_name(importer) - importer);
    bool is_folder = ends_with(name, "/");
    snprintf(path, PATH_MAX, "%.*s%s%s", folder_len, importer, name,
             is_folder ? "application.yaml" : "");
    if (!exists(loader, path)) {
        if (!optional || (errno != ENOENT && errno != ENOTDIR)) {
            sim_spring_incomplete(loader->config, "cannot import %.200s: %s", path,
                                  strerror(errno));
        }
        return optional; /* its variants may exist */
    }
    if (!ends_with(path, ".yaml") && !ends_with(path, ".yml")) {
        sim_spring_incomplete(loader->config, "%.200s is not read: only YAML files are", path);
        return false;
    }
    return true;
}

/* Later ones override earlier ones, and variants override them all. Takes over `locations`. */
static bool add_locations(struct loader *loader, json_t *locations, const char *importer) {
    char path[PATH_MAX];
    size_t count = json_array_size(locations);
    bool good = true;
    for (size_t i = 0; good && i < 2 * count; i++) {
        if (!locate(loader, json_string_value(json_array_get(locations, i % count)), importer,
                    path)) {
            continue;
        }
        good = i >= count ? add_variants(loader, path)
                          : !exists(loader, path) || add_file(loader, path, false);
    }
    json_decref(locations);
    return good;
}

/* A list that is set outside of the files. */
static json_t *external_list(struct loader *loader, const char *key) {
    struct sim_spring_config *config = loader->config;
    const struct sim_spring_source *source = sim_spring_find_below(config, key).source;
    return sim_spring_list(config, source == NULL || source->is_file ? NULL : source, key);
}

/* spring.config.location replaces the broker's own file, which it then has to name. */
static bool add_main_files(struct loader *loader, const char *path) {
    char real[PATH_MAX];
    json_t *names = external_list(loader, "spring.config.name");
    if (json_array_size(names) > 0) {
        sim_spring_incomplete(loader->config, "spring.config.name is not supported");
    }
    json_decref(names);
    if (!loader->in_container &&
        !add_locations(loader, external_list(loader, "spring.config.location"), "")) {
        return false;
    }
    if (path == NULL) {
        return true;
    }
    real_path(loader, path, real);
    if (json_object_size(loader->seen) > 0 && json_object_get(loader->seen, real) == NULL) {
        sim_spring_incomplete(loader->config, "spring.config.location does not name %.200s", path);
    }
    bool good = add_file(loader, path, false) && add_variants(loader, path);
    for (size_t i = 0; good && i < json_array_size(loader->later); i++) {
        const char *later = json_string_value(json_array_get(loader->later, i));
        good = add_file(loader, later, false) && add_variants(loader, later);
    }
    /* In a container the paths begin with a chart's defaults, which the location overrides. */
    return good && (!loader->in_container ||
                    add_locations(loader, external_list(loader, "spring.config.location"), ""));
}

static bool add_all_files(struct loader *loader, const char *path) {
    json_object_clear(loader->seen);
    return add_main_files(loader, path) &&
           add_locations(loader, external_list(loader, "spring.config.additional-location"), "") &&
           add_locations(loader, external_list(loader, "spring.config.import"), "");
}

/* --- the two passes --------------------------------------------------------------------------- */

static void drop_documents(struct loader *loader) {
    struct sim_spring_config *config = loader->config;
    for (size_t i = 0; i < loader->documents; i++) {
        sim_spring_source_free(&config->sources[i]);
    }
    config->count -= loader->documents;
    memmove(config->sources, config->sources + loader->documents,
            config->count * sizeof *config->sources);
    loader->documents = 0;
}

/* `text`, if it is not NULL, is the content of `path`. */
static struct sim_spring_config *load(struct loader *loader, const char *path, const char *text,
                                      size_t len, const char *const *environment) {
    struct sim_spring_config *config = sim_must(calloc(1, sizeof *config));
    char real[PATH_MAX];
    loader->config = config;
    loader->parsed = json_object();
    loader->seen = json_object();
    bool good = sim_spring_add_environment(config, environment, loader->why, loader->size);
    if (good && text != NULL) {
        real_path(loader, path, real);
        json_t *documents = sim_spring_documents(text, len, loader->why, loader->size);
        good = json_object_set_new_nocheck(loader->parsed, real, documents) == 0;
    }
    good = good && add_all_files(loader, path);
    if (good) {
        config->profiles = sim_spring_active_profiles(config);
        drop_documents(loader);
        good = add_all_files(loader, path);
    }
    config->files = json_array();
    for (void *file = json_object_iter(loader->parsed); file != NULL;
         file = json_object_iter_next(loader->parsed, file)) {
        json_array_append_new(config->files, json_string_nocheck(json_object_iter_key(file)));
    }
    json_decref(loader->parsed);
    json_decref(loader->seen);
    if (!good) {
        sim_spring_free(config);
    }
    return good ? config : NULL;
}

struct sim_spring_config *sim_spring_load(const char *path, const char *const *environment,
                                          char *why, size_t size) {
    struct loader loader = {.opens_files = true, .size = size};
    loader.why = why;
    return load(&loader, path, NULL, 0, environment);
}

struct sim_spring_config *sim_spring_parse(const char *text, size_t len, const char *path,
                                           const char *const *environment, char *why, size_t size) {
    struct loader loader = {.opens_files = path != NULL, .size = size};
    loader.why = why;
    return load(&loader, path == NULL ? "" : path, text, len, environment);
}

struct sim_spring_config *sim_spring_assemble(const json_t *paths, const json_t *files,
                                              bool in_container, const char *const *environment,
                                              char *why, size_t size) {
    /* The first path is also among the later ones, but no file is read twice. */
    struct loader loader = {.opens_files = true,
                            .in_container = in_container,
                            .given = files,
                            .later = paths,
                            .size = size};
    loader.why = why;
    return load(&loader, json_string_value(json_array_get(paths, 0)), NULL, 0, environment);
}
