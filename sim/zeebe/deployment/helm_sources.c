/* See helm_sources.h. Values are recognised by their keys, so any tool may carry them. A "release"
 * is a mapping with the keys that Argo CD, Flux, Helmfile, Kustomize and others use for them. */
#include "sim/zeebe/deployment/helm_sources.h"

#include "sim/base/text.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <stdlib.h>

#define CHART "camunda-platform"
#define SIZE_KEYS "clusterSize partitionCount replicationFactor pvcSize "
#define POD_KEYS                                                                                   \
    "env envFrom image.tag image.repository resources configuration extraConfiguration javaOpts "
#define OTHER_KEYS "data exporters retention history "
#define PARAMETER_KEYS "parameters set setValues setString set_values "

enum { DEPTH_MAX = 12, TEXTS_MAX = 200, INDEX_MAX = 1000 };
enum { FIRST_CHART = 9, LAST_CHART = 30, CHART_OFFSET = 5 }; /* chart 13 installs 8.8 */

struct search {
    struct sim_container *container;
    const char *file;
    struct text path;   /* of the current node */
    size_t texts;       /* that were parsed */
    json_t *found;      /* the values in the current document, or NULL */
    bool is_in_release; /* the search is below one */
    bool is_release;    /* `found` belongs to one */
    bool is_taken;      /* an earlier document has a release with another name */
};

/* --- recognising values ----------------------------------------------------------------------- */

/* The first member at one of the paths, which are separated by spaces. */
static json_t *first_of(json_t *tree, const char *paths) {
    json_t *member = NULL;
    for (text_view rest = text_of(paths); json_is_object(tree) && rest.len > 0 && member == NULL;) {
        char path[64];
        text_view word = text_cut(&rest, ' ');
        snprintf(path, sizeof path, "%.*s", TEXT_ARG(word));
        member = sim_tree_at(tree, path);
    }
    return member;
}

static bool has_broker_values(json_t *tree) {
    return first_of(sim_tree_at(tree, "zeebe"), SIZE_KEYS POD_KEYS) != NULL ||
           first_of(sim_tree_at(tree, "orchestration"), SIZE_KEYS POD_KEYS OTHER_KEYS) != NULL ||
           first_of(sim_tree_at(tree, "core"), SIZE_KEYS) != NULL;
}

/* The strongest sign: the brokers' sizes, in this mapping or in one below it. */
static bool has_sizes(json_t *tree) {
    const char *key;
    json_t *member;
    json_object_foreach(tree, key, member) {
        bool is_section = strcmp(key, "zeebe") == 0 || strcmp(key, "orchestration") == 0;
        if ((is_section && first_of(member, SIZE_KEYS) != NULL) || has_sizes(member)) {
            return true;
        }
    }
    return false;
}

static bool has_global_values(json_t *tree) {
    return first_of(sim_tree_at(tree, "global"),
                    "image.tag elasticsearch opensearch identity ingress multiregion") != NULL;
}

/* These are weaker signs, which count only if nothing has values for the brokers. */
static bool has_other_values(json_t *tree) {
    static const char *const components[] = {"zeebe",         "orchestration", "zeebeGateway",
                                             "zeebe-gateway", "operate",       "tasklist",
                                             "optimize"};
    for (size_t i = 0; i < sizeof components / sizeof components[0]; i++) {
        if (first_of(sim_tree_at(tree, components[i]), POD_KEYS OTHER_KEYS "enabled replicas") !=
            NULL) {
            return true;
        }
    }
    return false;
}

static bool is_application(json_t *root) {
    if (has_broker_values(root) || has_global_values(root)) {
        return false;
    }
    if (sim_has_broker_settings(root)) {
        return !has_sizes(root) || !has_other_values(root);
    }
    return sim_tree_has_property(root, "spring") && !has_sizes(root) && !has_other_values(root);
}

/* --- releases --------------------------------------------------------------------------------- */

static const char *place(struct search *search) {
    return search->path.len == 0 ? "the top level" : text_terminate(&search->path) + 1;
}

static bool mentions_brokers(const char *text) {
    return strchr(text, ':') != NULL &&
           (strstr(text, "zeebe") != NULL || strstr(text, "orchestration") != NULL ||
            strstr(text, "clusterSize") != NULL);
}

/* The documents of a text as one new mapping. */
static json_t *parse(struct search *search, const char *text, bool must_be_valid) {
    char problem[SIM_SPRING_MESSAGE_BYTES] = "the file has too many such texts";
    json_t *merged = json_object();
    json_t *documents =
        search->texts++ < TEXTS_MAX
            ? sim_lenient_yaml_documents(text, strlen(text), problem, sizeof problem)
            : NULL;
    if (documents == NULL && must_be_valid) {
        sim_deployment_fail(
            search->container->deployment, "%s, in the text of the values at %.80s, %.120s%s",
            search->file, place(search), problem,
            strstr(text, "{{") != NULL ? "; if this is a template, render it first" : "");
    }
    for (size_t i = 0; i < json_array_size(documents); i++) {
        json_object_update_recursive(merged, json_array_get(documents, i));
    }
    json_decref(documents);
    return merged;
}

/* As `helm --set a.b[0].c=value`. Returns a new reference to `tree`, or to what replaces it. */
static json_t *with_parameter(json_t *tree, const char *name, json_t *value, int depth) {
    name += *name == '.';
    if (*name == '\0' || depth > DEPTH_MAX) {
        return json_deep_copy(value);
    }
    if (*name != '[') {
        size_t len = strcspn(name, ".[");
        tree = json_is_object(tree) ? json_incref(tree) : json_object();
        json_object_setn_new(
            tree, name, len,
            with_parameter(json_object_getn(tree, name, len), name + len, value, depth + 1));
        return tree;
    }
    char *end;
    size_t index = strtoul(name + 1, &end, 10);
    tree = json_is_array(tree) ? json_incref(tree) : json_array();
    while (index < INDEX_MAX && json_array_size(tree) <= index) {
        json_array_append_new(tree, json_null());
    }
    json_array_set_new(
        tree, index,
        with_parameter(json_array_get(tree, index), end + (*end == ']'), value, depth + 1));
    return tree;
}

/* False if one of them has its value elsewhere. */
static bool set_parameters(json_t *values, json_t *parameters) {
    const char *name;
    json_t *entry;
    size_t index;
    bool is_complete = true;
    json_object_foreach(parameters, name, entry) {
        json_decref(with_parameter(values, name, entry, 0));
    }
    json_array_foreach(parameters, index, entry) {
        if ((name = sim_tree_text(entry, "name")) != NULL) {
            json_decref(with_parameter(values, name, json_object_get(entry, "value"), 0));
        }
        is_complete &= name != NULL && json_object_get(entry, "value") != NULL;
    }
    return is_complete;
}

/* It may have template actions, as in env/{{ .Name }}.yaml. */
static bool is_file_name(const char *text) {
    return strchr(text, '\n') == NULL && strstr(text, ": ") == NULL &&
           (text[0] != '{' || text[1] == '{');
}

/* `given` is a mapping, a text, the name of a file, or a list of these. False: it names a file. */
static bool merge_values(struct search *search, json_t *values, json_t *given, bool is_named) {
    const char *text = json_string_value(given);
    bool is_complete = text == NULL || text[0] == '\0' || !is_file_name(text);
    for (size_t i = 0; i < json_array_size(given); i++) {
        is_complete &= merge_values(search, values, json_array_get(given, i), is_named);
    }
    bool is_yaml = text != NULL && is_complete && (is_named || mentions_brokers(text));
    json_t *own = is_yaml ? parse(search, text, true) : json_deep_copy(given);
    json_object_update_recursive(values, own);
    json_decref(own);
    return is_complete;
}

static bool names_chart(json_t *release) {
    const char *name = json_string_value(
        first_of(release, "chart.spec.chart chart.name chartRef.name chart chart_ref remoteChart"));
    name = name == NULL && sim_tree_at(release, "repo") != NULL ? sim_tree_text(release, "name")
                                                                : name;
    return name != NULL &&
           strcmp(strrchr(name, '/') == NULL ? name : strrchr(name, '/') + 1, CHART) == 0;
}

static void take_chart_version(struct search *search, json_t *release) {
    const char *version = json_string_value(
        first_of(release, "targetRevision chart.spec.version chart.version chart_version version"));
    unsigned long major =
        version == NULL ? 0 : strtoul(version + strspn(version, "v^~= "), NULL, 10);
    if (major >= FIRST_CHART && major <= LAST_CHART) {
        search->container->chart_minor = (uint32_t)major - CHART_OFFSET;
    }
}

static void note_patches(struct search *search, json_t *release) {
    if (json_array_size(first_of(release, "postRenderers strategicMergePatches jsonPatches")) > 0) {
        sim_deployment_note(search->container->deployment, SIM_NOTE_UNREAD,
                            "the patches that %.100s applies to the chart's output", place(search));
    }
}

/* The index of the ConfigMap that an entry of Flux's `valuesFrom` names, or SIZE_MAX. The
 * namespace only decides between several, because Kustomize may replace it. */
static size_t referenced_map(json_t *documents, json_t *release, json_t *reference) {
    const char *name = sim_tree_text(reference, "name");
    const char *space = sim_tree_text(release, "metadata.namespace");
    if (name == NULL || !sim_tree_is(reference, "kind", "ConfigMap") ||
        sim_tree_at(reference, "targetPath") != NULL) {
        return SIZE_MAX;
    }
    size_t found = SIZE_MAX, index;
    json_t *map;
    json_array_foreach(documents, index, map) {
        bool is_beside = space != NULL && sim_tree_is(map, "metadata.namespace", space);
        if (sim_tree_is(map, "kind", "ConfigMap") && sim_tree_is(map, "metadata.name", name) &&
            (found == SIZE_MAX || is_beside)) {
            found = index;
        }
    }
    return found;
}

/* Moves the texts that a release refers to in front of its own values. It changes only `copies`,
 * because another release may refer to the same text. */
static void inline_references(json_t *documents, json_t *copies, json_t *release) {
    json_t *spec = sim_tree_at(release, "spec"), *texts = json_array(), *others = json_array();
    json_t *references = sim_tree_at(spec, "valuesFrom"), *reference;
    size_t index;
    json_array_foreach(references, index, reference) {
        const char *key = sim_tree_text(reference, "valuesKey");
        key = key != NULL ? key : "values.yaml";
        size_t map = referenced_map(documents, release, reference);
        json_t *text = json_object_get(sim_tree_at(json_array_get(documents, map), "data"), key);
        if (json_is_string(text)) {
            json_array_append(texts, text);
            json_object_del(sim_tree_at(json_array_get(copies, map), "data"), key);
        } else {
            json_array_append(others, reference);
        }
    }
    if (json_array_size(texts) > 0) {
        json_array_append(texts, sim_tree_at(spec, "values"));
        json_object_set(spec, "values", texts);
        json_object_del(spec, "valuesFrom");
    }
    if (json_array_size(others) > 0) {
        json_object_set(spec, "valuesFrom", others);
    }
    json_decref(texts);
    json_decref(others);
}

/* A new list. */
static json_t *with_inlined_references(json_t *documents) {
    json_t *copies = json_array(), *root;
    size_t index;
    json_array_foreach(documents, index, root) {
        bool may_change =
            sim_tree_is(root, "kind", "ConfigMap") || sim_tree_is(root, "kind", "HelmRelease");
        json_array_append_new(copies, may_change ? json_deep_copy(root) : json_incref(root));
    }
    json_array_foreach(copies, index, root) {
        if (sim_tree_is(root, "kind", "HelmRelease") && names_chart(sim_tree_at(root, "spec"))) {
            inline_references(documents, copies, root);
        }
    }
    return copies;
}

/* --- searching -------------------------------------------------------------------------------- */

static void visit(struct search *search, json_t *node, json_t *parent, int depth);

static void note_siblings(struct sim_deployment *deployment, json_t *values, json_t *parent) {
    json_t *names = json_object(), *member;
    const char *key;
    json_object_foreach(parent, key, member) {
        if (member != values && strcmp(key, "global") != 0) {
            json_object_set(names, key, member);
        }
    }
    sim_deployment_note_names(deployment, SIM_NOTE_IGNORED, "keys beside the chart's values",
                              names);
    json_decref(names);
}

/* An umbrella chart's `global` overrides that of its dependency. */
static void take(struct search *search, json_t *values, json_t *parent) {
    struct sim_deployment *deployment = search->container->deployment;
    if (search->found != NULL || (search->is_taken && search->is_in_release)) {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                            "the values of a second cluster, at %.100s in %s", place(search),
                            search->file);
        return;
    }
    json_t *global = json_pack("{so*}", "global", json_deep_copy(sim_tree_at(parent, "global")));
    search->found = json_deep_copy(values);
    search->is_release = search->is_in_release;
    json_object_update_recursive(search->found, global);
    json_decref(global);
    note_siblings(deployment, values, parent);
    if (search->path.len > 0) {
        sim_deployment_note(deployment, SIM_NOTE_ASSUMED, "the chart's values are those at %.100s",
                            place(search));
    }
}

static void visit_values(struct search *search, json_t *root, int depth) {
    const char *key;
    json_t *member;
    size_t len = search->path.len;
    visit(search, root, NULL, depth);
    if (search->found == NULL && has_other_values(root)) {
        take(search, root, NULL);
    }
    json_object_foreach(root, key, member) {
        if (search->found == NULL && strcmp(key, "global") != 0 &&
            (has_other_values(member) || has_global_values(member))) {
            text_format(&search->path, ".%.100s", key);
            take(search, member, root);
            search->path.len = len;
        }
    }
}

/* False if it is none. */
static bool visit_release(struct search *search, json_t *node, int depth) {
    json_t *holder = json_is_object(sim_tree_at(node, "helm")) ? sim_tree_at(node, "helm") : node;
    json_t *given =
        first_of(holder, "valuesObject valuesContent valuesInline release_values values");
    json_t *parameters = first_of(holder, PARAMETER_KEYS), *earlier = search->found;
    json_t *named = names_chart(node) ? node : names_chart(holder) ? holder : NULL;
    if (named == NULL && given == NULL && parameters == NULL) {
        return false;
    }
    json_t *values = json_object();
    bool is_complete =
        merge_values(search, values, given, named != NULL) &&
        first_of(holder, "valueFiles valuesFiles valuesFile values_files additionalValuesFiles "
                         "valuesFrom valuesSecrets fileParameters valuesTemplate setTemplate "
                         "secrets") == NULL;
    for (text_view rest = text_of(PARAMETER_KEYS); rest.len > 0;) {
        text_view key = text_cut(&rest, ' ');
        is_complete &= set_parameters(values, json_object_getn(holder, key.ptr, key.len));
    }
    search->is_in_release = true;
    if (named != NULL) {
        take(search, values, NULL);
    } else {
        visit_values(search, values, depth + 1);
    }
    search->is_in_release = false;
    json_decref(values);
    if (search->found != earlier) {
        take_chart_version(search, named);
        note_patches(search, holder);
    }
    if (search->found != earlier && !is_complete) {
        sim_deployment_note(
            search->container->deployment, SIM_NOTE_UNREAD,
            "the further values that %.100s refers to, unless an earlier --from has them",
            place(search));
    }
    return named != NULL || search->found != NULL || search->is_taken;
}

/* In an umbrella chart, a worker may have a `zeebe` section too, a dependency may be disabled, and
 * an `x-` key only holds anchors. */
enum rank { SIZED, UNSIZED, INACTIVE, RANKS };

static enum rank rank_of(const char *key, json_t *member) {
    if (strncmp(key, "x-", 2) == 0 || sim_deployment_flag(sim_tree_text(member, "enabled")) == 0) {
        return INACTIVE;
    }
    return has_sizes(member) ? SIZED : UNSIZED;
}

static void visit_members(struct search *search, json_t *node, int depth) {
    size_t len = search->path.len, index;
    const char *key;
    json_t *member;
    for (enum rank rank = SIZED; rank < (search->found == NULL ? RANKS : INACTIVE); rank++) {
        json_object_foreach(node, key, member) {
            /* Kubernetes keeps copies of an object's earlier contents in these. */
            bool is_copy = strcmp(key, "metadata") == 0 || strcmp(key, "status") == 0;
            if (!is_copy && strcmp(key, CHART) != 0 && rank_of(key, member) == rank) {
                text_format(&search->path, ".%.100s", key);
                visit(search, member, node, depth + 1);
                search->path.len = len;
            }
        }
    }
    json_array_foreach(node, index, member) {
        text_format(&search->path, "%s[%zu]", len == 0 ? "." : "", index);
        visit(search, member, NULL, depth + 1);
        search->path.len = len;
    }
}

/* `global` alone does not show to which chart a ConfigMap belongs, so it is only reported. */
static void visit_text(struct search *search, const char *text, int depth) {
    bool has_brokers = mentions_brokers(text);
    bool is_config_map = strstr(text_terminate(&search->path), ".data.") != NULL;
    if (!has_brokers && !(is_config_map && strstr(text, "global") != NULL)) {
        return;
    }
    json_t *root = parse(search, text, has_brokers && strcasestr(place(search), "values") != NULL);
    json_t *earlier = search->found;
    visit(search, has_brokers && !is_application(root) ? root : NULL, NULL, depth + 1);
    if (is_config_map && has_global_values(root) && !has_broker_values(root) &&
        search->found == earlier) {
        sim_deployment_note(search->container->deployment, SIM_NOTE_UNREAD,
                            "the global values at %.100s in %s, which may belong to another chart",
                            place(search), search->file);
    }
    json_decref(root);
}

static void visit(struct search *search, json_t *node, json_t *parent, int depth) {
    const char *text = json_string_value(node);
    size_t len = search->path.len;
    if (depth > DEPTH_MAX) {
        return;
    }
    if (text != NULL && strpbrk(text, "\n{") != NULL) {
        visit_text(search, text, depth);
    }
    if (json_is_object(sim_tree_at(node, CHART))) {
        text_add(&search->path, "." CHART);
        if (search->is_in_release || !visit_release(search, sim_tree_at(node, CHART), depth)) {
            take(search, sim_tree_at(node, CHART), node);
        }
        search->path.len = len;
    }
    if (has_broker_values(node)) {
        take(search, node, parent);
    } else if (search->is_in_release || !visit_release(search, node, depth)) {
        visit_members(search, node, depth);
    }
}

static void visit_document(struct search *search, json_t *root) {
    if (sim_tree_text(root, "kind") != NULL) {
        visit(search, root, NULL, 0);
        return;
    }
    visit_values(search, root, 0);
    bool is_chart =
        first_of(root, "global orchestration core zeebeGateway zeebe-gateway operate "
                       "tasklist optimize identity identityKeycloak connectors "
                       "elasticsearch console webModeler") != NULL ||
        (sim_tree_at(root, "zeebe") != NULL && !sim_tree_has_property(root, "camunda") &&
         !sim_tree_has_property(sim_tree_at(root, "zeebe"), "gateway"));
    if (search->found == NULL && is_chart) {
        take(search, root, NULL);
    }
}

/* The other keys and documents of such a file may resemble anything. */
static bool has_other_form(json_t *documents) {
    json_t *root;
    size_t index;
    json_array_foreach(documents, index, root) {
        json_t *first = json_array_get(sim_tree_at(root, "spec.template.spec.containers"), 0);
        bool is_compose = json_is_object(sim_tree_at(root, "services")) && !has_sizes(root) &&
                          !has_broker_values(root) && !has_global_values(root);
        if (is_application(root) || is_compose || has_other_form(sim_tree_at(root, "items")) ||
            (sim_tree_is(root, "kind", "StatefulSet") &&
             sim_is_broker_image(sim_tree_text(first, "image")))) {
            return true;
        }
    }
    return false;
}

static void note_ambiguity(struct sim_container *container, json_t *documents) {
    json_t *root;
    size_t index;
    json_array_foreach(documents, index, root) {
        if (is_application(root) && has_other_values(root)) {
            sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                                "Helm values in a file that was taken for an application.yaml; "
                                "remove either them or its broker settings");
        }
    }
}

json_t *sim_find_helm_values(struct sim_container *container, const char *file, json_t *documents) {
    struct search search = {.container = container, .file = file};
    json_t *values = json_array(), *releases = json_array(), *release_name = NULL;
    size_t count = has_other_form(documents) ? 0 : json_array_size(documents);
    note_ambiguity(container, documents);
    json_t *resolved = with_inlined_references(documents);
    for (size_t i = 0; i < count; i++) {
        json_t *root = json_array_get(resolved, i);
        json_t *name = json_pack("[O?O?]", sim_tree_at(root, "metadata.name"),
                                 sim_tree_at(root, "metadata.namespace"));
        search.found = NULL;
        search.is_release = false;
        search.is_taken = release_name != NULL && !json_equal(name, release_name);
        visit_document(&search, root);
        json_array_append_new(search.is_release ? releases : values, search.found);
        release_name = search.is_release && release_name == NULL ? json_incref(name) : release_name;
        json_decref(name);
    }
    json_array_extend(values, releases); /* a release overrides the ConfigMaps that it refers to */
    json_decref(releases);
    json_decref(release_name);
    json_decref(resolved);
    text_free(&search.path);
    if (container->deployment->why[0] != '\0') {
        json_decref(values);
        return NULL;
    }
    return values;
}
