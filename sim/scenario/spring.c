/* See spring.h. Each source becomes a tree; the trees are laid over each other, and placeholders
 * are replaced last, when all that they may name is known. */
#include "sim/scenario/spring.h"

#include "sim/scenario/spring_yaml.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PARTS_MAX 16        /* of one key; what is behind them stays in one piece */
#define NESTING_MAX 16      /* of placeholders */
#define WORK_MAX (4u << 20) /* bytes and keys looked at where a small file can grow */

struct name {
    const char *ptr;
    size_t len;
};

static struct name name_of(const char *text) { return (struct name){text, strlen(text)}; }

/* --- names ------------------------------------------------------------------------------------ */

static int next_letter(struct name *name) {
    while (name->len > 0) {
        char letter = *name->ptr++;
        name->len--;
        if (letter != '-' && letter != '_' && letter != '.') {
            return tolower((unsigned char)letter);
        }
    }
    return 0;
}

static bool is_alike(struct name a, struct name b) {
    for (int letter = 1; letter != 0;) {
        letter = next_letter(&a);
        if (letter != next_letter(&b)) {
            return false;
        }
    }
    return true;
}

/* The last of them, which is that of the source that goes first. */
static json_t *get_alike(json_t *object, struct name name) {
    const char *key;
    json_t *value, *found = NULL;
    json_object_foreach(object, key, value) {
        found = is_alike(name_of(key), name) ? value : found;
    }
    return found;
}

json_t *sim_spring_get(json_t *object, const char *name) {
    return get_alike(object, name_of(name));
}

/* Takes `a` from `a.b` and `a[0]`, and `a.b` from `[a.b].c`. */
static struct name take_part(struct name *path) {
    const char *end = path->len > 0 && *path->ptr == '[' ? memchr(path->ptr, ']', path->len) : NULL;
    struct name part = {path->ptr, path->len > 0};
    if (end != NULL) {
        part = (struct name){path->ptr + 1, (size_t)(end - path->ptr) - 1};
    }
    while (end == NULL && part.len < path->len && strchr(".[", part.ptr[part.len]) == NULL) {
        part.len++;
    }
    size_t taken = part.len + (end != NULL ? 2 : 0);
    taken += taken < path->len && path->ptr[taken] == '.';
    *path = (struct name){path->ptr + taken, path->len - taken};
    return part;
}

static json_t *find(json_t *tree, struct name path) {
    while (tree != NULL && path.len > 0) {
        tree = get_alike(tree, take_part(&path));
    }
    return tree;
}

/* --- sources ---------------------------------------------------------------------------------- */

static json_t *branch(json_t *tree, struct name part) {
    if (!json_is_object(json_object_getn(tree, part.ptr, part.len))) {
        json_object_setn_new(tree, part.ptr, part.len, json_object());
    }
    return json_object_getn(tree, part.ptr, part.len);
}

static void put_members(json_t *tree, json_t *collection);

static void put(json_t *tree, struct name path, json_t *value) {
    struct name part = take_part(&path);
    for (int count = 1; path.len > 0; count++) {
        tree = branch(tree, part);
        if (count == PARTS_MAX) {
            part = path;
            break;
        }
        part = take_part(&path);
    }
    if (json_is_object(value) || json_array_size(value) > 0) {
        put_members(branch(tree, part), value);
    } else {
        json_object_setn_new(tree, part.ptr, part.len,
                             json_is_null(value) ? json_string("") : json_incref(value));
    }
}

static void put_members(json_t *tree, json_t *collection) {
    const char *key;
    json_t *value;
    char index[24];
    json_object_foreach(collection, key, value) { put(tree, name_of(key), value); }
    for (size_t i = 0; i < json_array_size(collection); i++) {
        snprintf(index, sizeof index, "%zu", i);
        put(tree, name_of(index), json_array_get(collection, i));
    }
}

static json_t *tree_of(json_t *collection) {
    json_t *tree = json_object();
    put_members(tree, collection);
    return tree;
}

static void override_alike(json_t *lower, json_t *upper) {
    const char *key;
    json_t *value;
    json_object_foreach(lower, key, value) {
        json_t *over = get_alike(upper, name_of(key));
        if (json_is_object(value)) {
            override_alike(value, over);
        } else if (over != NULL && !json_is_object(over)) {
            json_object_set(lower, key, over);
        }
    }
}

/* Every spelling stays as a key of its own, and all of them have the upper value. */
static void lay_over(json_t *lower, json_t *upper) {
    json_t *copy = json_deep_copy(upper);
    override_alike(lower, copy);
    json_object_update_recursive(lower, copy);
    json_decref(copy);
}

void sim_spring_bind(json_t *bound, json_t *args) {
    json_t *tree = tree_of(args);
    lay_over(bound, tree);
    json_decref(tree);
}

static json_t *tree_of_environment(const char *const *environment) {
    json_t *tree = json_object();
    for (const char *const *each = environment; *each != NULL; each++) {
        char path[512];
        size_t len = strcspn(*each, "=");
        if (len >= sizeof path || (*each)[len] != '=' || strncasecmp(*each, "zeebe", 5) != 0) {
            continue;
        }
        for (size_t i = 0; i < len; i++) {
            path[i] = (char)((*each)[i] == '_' ? '.' : tolower((unsigned char)(*each)[i]));
        }
        json_t *value = json_string(*each + len + 1);
        put(tree, (struct name){path, len}, value);
        json_decref(value);
    }
    return tree;
}

/* --- placeholders ----------------------------------------------------------------------------- */

struct sources {
    const char *const *environment;
    json_t *properties; /* of the documents so far */
    json_t *exporters;
    size_t work;
};

static const char *variable(const struct sources *sources, struct name name) {
    for (const char *const *each = sources->environment; *each != NULL; each++) {
        size_t len = strcspn(*each, "=");
        if ((*each)[len] == '=' && is_alike((struct name){*each, len}, name)) {
            return *each + len + 1;
        }
    }
    return NULL;
}

/* Of the `${...}` with which the text begins; 0 = it begins with none. */
static size_t placeholder_len(struct sources *sources, struct name text) {
    size_t open = 0;
    if (text.len < 3 || memcmp(text.ptr, "${", 2) != 0) {
        return 0;
    }
    for (size_t i = 1; i < text.len; i++, sources->work++) {
        open += text.ptr[i] == '{';
        if (text.ptr[i] == '}' && --open == 0) {
            return i + 1;
        }
    }
    return 0;
}

static bool expand(struct sources *sources, struct name text, int nesting, FILE *out);

/* `${name}` or `${name:default}`. One that nothing stands for stays, as in a broker. */
static bool replace(struct sources *sources, struct name whole, int nesting, FILE *out) {
    struct name inner = {whole.ptr + 2, whole.len - 3};
    const char *colon = memchr(inner.ptr, ':', inner.len);
    struct name name = {inner.ptr, colon == NULL ? inner.len : (size_t)(colon - inner.ptr)};
    json_t *property = find(sources->properties, name);
    const char *text = variable(sources, name);
    text = text != NULL ? text : json_string_value(property);
    if (text != NULL) {
        return expand(sources, name_of(text), nesting, out);
    }
    if (json_is_number(property) || json_is_boolean(property)) {
        return json_dumpf(property, out, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15)) == 0;
    }
    if (colon != NULL) {
        return expand(sources, (struct name){colon + 1, inner.len - name.len - 1}, nesting, out);
    }
    return fwrite(whole.ptr, 1, whole.len, out) == whole.len;
}

static bool expand(struct sources *sources, struct name text, int nesting, FILE *out) {
    while (text.len > 0) {
        size_t len = placeholder_len(sources, text);
        if (nesting > NESTING_MAX || ++sources->work > WORK_MAX) {
            return false;
        }
        if (len == 0) {
            fputc(text.ptr[len++], out);
        } else if (!replace(sources, (struct name){text.ptr, len}, nesting + 1, out)) {
            return false;
        }
        text = (struct name){text.ptr + len, text.len - len};
    }
    return true;
}

/* NULL: placeholders without end, or no UTF-8. */
static json_t *expanded(struct sources *sources, const char *text) {
    char *bytes;
    size_t len;
    FILE *out = open_memstream(&bytes, &len);
    if (out == NULL) {
        abort();
    }
    bool good = expand(sources, name_of(text), 0, out);
    fclose(out);
    json_t *value = good ? json_stringn(bytes, len) : NULL;
    free(bytes);
    return value;
}

/* The key whose value cannot be expanded; NULL = all could. */
static const char *expand_all(struct sources *sources, json_t *tree) {
    const char *key;
    json_t *value;
    json_object_foreach(tree, key, value) {
        const char *below = expand_all(sources, value);
        if (below != NULL) {
            return below;
        }
        if (json_is_string(value) &&
            json_object_set_new(tree, key, expanded(sources, json_string_value(value))) != 0) {
            return key;
        }
    }
    return NULL;
}

/* --- profiles --------------------------------------------------------------------------------- */

static struct name take_word(const char **list) {
    *list += strspn(*list, ", |");
    struct name word = {*list, strcspn(*list, ", |")};
    *list += word.len;
    return word;
}

static bool has_word(json_t *words, struct name wanted) {
    const char *key, *list = json_string_value(words);
    json_t *each;
    bool found = false;
    json_object_foreach(words, key, each) { found = found || has_word(each, wanted); }
    while (list != NULL && *list != '\0' && !found) {
        struct name word = take_word(&list);
        found = word.len == wanted.len && memcmp(word.ptr, wanted.ptr, word.len) == 0;
    }
    return found;
}

/* 1 if one of `wanted`, each `name` or `!name`, holds; -1 for an expression beyond that. */
static int holds(json_t *wanted, json_t *active) {
    const char *key, *list = json_string_value(wanted);
    json_t *each;
    int found = list != NULL && strpbrk(list, "&(") != NULL ? -1 : 0;
    json_object_foreach(wanted, key, each) { found = found != 0 ? found : holds(each, active); }
    while (list != NULL && *list != '\0' && found == 0) {
        struct name word = take_word(&list);
        bool negated = word.len > 0 && word.ptr[0] == '!';
        found = has_word(active, (struct name){word.ptr + negated, word.len - negated}) != negated;
    }
    return found;
}

static int is_active(struct sources *sources, json_t *tree) {
    json_t *wanted = find(tree, name_of("spring.config.activate.on-profile"));
    if (wanted == NULL) {
        return 1;
    }
    struct name key = name_of("spring.profiles.active");
    json_t *listed = variable(sources, key) != NULL ? NULL : find(sources->properties, key);
    json_t *active = json_is_object(listed) ? json_incref(listed)
                                            : expanded(sources, "${spring.profiles.active:broker}");
    int found = holds(wanted, active);
    json_decref(active);
    return found;
}

/* --- exporters -------------------------------------------------------------------------------- */

/* Takes over the tree. False: its profiles are not understood. */
static bool add_source(struct sources *sources, json_t *tree) {
    int active = is_active(sources, tree);
    if (active > 0) {
        lay_over(sources->properties, tree);
        lay_over(sources->exporters, find(tree, name_of("zeebe.broker.exporters")));
    }
    json_decref(tree);
    return active >= 0;
}

/* Spring looks properties up by names in which spelling does not count. So `myExp` in a file and
 * MYEXP in the environment are two exporters that have all of both. False: that grows too large. */
static bool share_among_alike(struct sources *sources, json_t *tree) {
    const char *key;
    json_t *value;
    json_object_foreach(tree, key, value) {
        json_t *last = get_alike(tree, name_of(key));
        sources->work += json_object_size(tree);
        if (last != value && sources->work <= WORK_MAX) {
            lay_over(value, last);
            lay_over(last, value);
            sources->work += json_dumpb(value, NULL, 0, 0);
        }
        if (sources->work > WORK_MAX || !share_among_alike(sources, value)) {
            return false;
        }
    }
    return true;
}

static bool gather(struct sources *sources, json_t *documents, char *why, size_t size) {
    for (size_t i = 0; i < json_array_size(documents); i++) {
        if (!add_source(sources, tree_of(json_array_get(documents, i)))) {
            snprintf(why, size, "document %zu: `on-profile` is not read with & or ( )", i + 1);
            return false;
        }
    }
    add_source(sources, tree_of_environment(sources->environment));
    if (!share_among_alike(sources, sources->exporters)) {
        snprintf(why, size, "its exporters have too many keys");
        return false;
    }
    const char *key = expand_all(sources, sources->exporters);
    if (key != NULL) {
        snprintf(why, size, "the placeholders of `%.60s` have no end, or give no UTF-8", key);
    }
    return key == NULL;
}

json_t *sim_spring_exporters(const char *text, size_t len, const char *const *environment,
                             char *why, size_t size) {
    struct sources sources = {environment, json_object(), json_object(), 0};
    json_t *documents = sim_spring_documents(text, len, why, size);
    if (documents == NULL || !gather(&sources, documents, why, size)) {
        json_decref(sources.exporters);
        sources.exporters = NULL;
    }
    json_decref(sources.properties);
    json_decref(documents);
    return sources.exporters;
}
