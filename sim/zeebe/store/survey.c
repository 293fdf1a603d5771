/* See survey.h. The layouts are described in catalog.h. */
#include "sim/zeebe/store/survey.h"

#include <stdio.h>
#include <string.h>

static bool skip_word(const char **at, const char *word) {
    bool found = strncmp(*at, word, strlen(word)) == 0;
    *at += found ? strlen(word) : 0;
    return found;
}

/* What follows PARTITION/ID/NODE/, or NULL. */
static const char *after_numbers(const char *at) {
    for (int i = 0; i < 3; i++) {
        size_t digits = strspn(at, "0123456789");
        if (digits == 0 || at[digits] != '/') {
            return NULL;
        }
        at += digits + 1;
    }
    return at;
}

static bool is_content(const char *rest) {
    return rest != NULL && (skip_word(&rest, "snapshot/") || skip_word(&rest, "segments/"));
}

/* Whether it is part of a backup in the flat layout, below some other base path. Only brokers up
 * to 8.8 write that layout, so the folder cannot be part of a newer one, as it can be before
 * `manifests/`. */
static bool is_below_other_base(const char *name) {
    if (strstr(name, "manifests/") != NULL || strstr(name, "contents/") != NULL) {
        return false;
    }
    for (const char *at = strchr(name, '/'); at != NULL; at = strchr(at + 1, '/')) {
        const char *rest = after_numbers(at + 1);
        if (rest != NULL && (strcmp(rest, "manifest.json") == 0 || is_content(rest))) {
            return true;
        }
    }
    return false;
}

static void keep_first(char first[static STORE_KEY_BYTES], const char *name) {
    if (first[0] == 0) {
        snprintf(first, STORE_KEY_BYTES, "%s", name);
    }
}

void store_survey_add(struct store_survey *survey, const char *name) {
    const char *file = strrchr(name, '/') == NULL ? name : strrchr(name, '/') + 1;
    const char *at = name;
    bool in_manifests = skip_word(&at, "manifests/");
    bool in_contents = !in_manifests && skip_word(&at, "contents/");
    const char *rest = after_numbers(at);
    if (rest != NULL && !in_contents && strcmp(rest, "manifest.json") == 0) {
        survey->has_manifests = true;
        return;
    }
    /* Folder markers, hidden files, a partition's index of checkpoints, a manifest's backup copy */
    if (file[0] == 0 || file[0] == '.' || name[0] == '.' || strcmp(file, "metadata.json") == 0 ||
        strncmp(name, "README", 6) == 0 || (!in_manifests && is_content(rest)) ||
        (rest != NULL && !in_contents && skip_word(&rest, "manifest.json"))) {
        return;
    }
    bool is_manifest = strstr(file, "manifest") != NULL;
    bool in_partition = name[0] != '/' && name[strspn(name, "0123456789")] == '/';
    if (is_below_other_base(name) && !in_partition) {
        keep_first(survey->elsewhere, is_manifest ? name : "");
        return;
    }
    keep_first(survey->foreign, name);
    /* A link, where there should be a folder of manifests */
    bool is_link = survey->is_folder && (strcmp(name, "manifests") == 0 ||
                                         (!in_contents && at[strspn(at, "0123456789/")] == 0));
    if (is_link || (in_manifests ? is_manifest || strstr(file, ".json") != NULL
                                 : in_partition && is_manifest)) {
        keep_first(survey->unknown, name);
    } else if (is_manifest) {
        keep_first(survey->elsewhere, name);
    }
}

const char *store_survey_unknown_layout(const struct store_survey *survey) {
    return survey->unknown[0] != 0                             ? survey->unknown
           : !survey->has_manifests && survey->foreign[0] != 0 ? survey->foreign
                                                               : NULL;
}
