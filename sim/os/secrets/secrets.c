/* See secrets.h. Each secret is searched for in each of its distinct spellings. */
#include "sim/os/secrets/secrets.h"

#include "sim/base/memory.h"
#include "sim/os/secrets/encodings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Messages are often truncated. A beginning of this length is masked without the rest. */
enum { TRUNCATED_MIN_BYTES = 16 };

struct spelling {
    char *text;
    size_t len;
    size_t least; /* bytes at its beginning that make a match */
    uint32_t secret, encoding;
};

struct sim_secrets {
    struct sim_secret *secrets;
    struct spelling *spellings;
    uint32_t count, spelling_count;
    size_t longest;
};

struct sim_secrets *sim_secrets_new(void) { return sim_must_zeros(sizeof(struct sim_secrets)); }

void sim_secrets_free(struct sim_secrets *secrets) {
    if (secrets == NULL) {
        return;
    }
    for (uint32_t i = 0; i < secrets->count; i++) {
        free(secrets->secrets[i].name);
        free(secrets->secrets[i].value);
    }
    for (uint32_t i = 0; i < secrets->spelling_count; i++) {
        free(secrets->spellings[i].text);
    }
    free(secrets->secrets);
    free(secrets->spellings);
    free(secrets);
}

uint32_t sim_secrets_count(const struct sim_secrets *secrets) {
    return secrets == NULL ? 0 : secrets->count;
}

const struct sim_secret *sim_secrets_at(const struct sim_secrets *secrets, uint32_t index) {
    return &secrets->secrets[index];
}

const struct sim_secret *sim_secrets_named(const struct sim_secrets *secrets, const char *name) {
    for (uint32_t i = 0; i < sim_secrets_count(secrets); i++) {
        if (strcmp(secrets->secrets[i].name, name) == 0) {
            return &secrets->secrets[i];
        }
    }
    return NULL;
}

/* --- adding ----------------------------------------------------------------------------------- */

static void add_spellings(struct sim_secrets *secrets, uint32_t index) {
    const char *value = secrets->secrets[index].value;
    /* Paths and addresses share their beginnings with others that are not secret. */
    bool only_whole = value[0] == '/' || strstr(value, "://") != NULL;
    uint32_t first = secrets->spelling_count;
    secrets->spellings =
        sim_must(realloc(secrets->spellings, (first + SIM_ENCODINGS) * sizeof *secrets->spellings));
    for (uint32_t encoding = 0; encoding < SIM_ENCODINGS; encoding++) {
        char *text = sim_encode(value, encoding);
        size_t len = strlen(text);
        bool is_new = true;
        for (uint32_t i = first; i < secrets->spelling_count && is_new; i++) {
            is_new = strcmp(secrets->spellings[i].text, text) != 0;
        }
        if (!is_new) {
            free(text);
            continue;
        }
        size_t least = only_whole || len < TRUNCATED_MIN_BYTES ? len : TRUNCATED_MIN_BYTES;
        secrets->spellings[secrets->spelling_count++] =
            (struct spelling){text, len, least, index, encoding};
        secrets->longest = len > secrets->longest ? len : secrets->longest;
    }
}

static bool is_known(const struct sim_secrets *secrets, const char *value, size_t len,
                     bool is_literal) {
    for (uint32_t i = 0; i < secrets->count; i++) {
        const struct sim_secret *known = &secrets->secrets[i];
        if ((known->is_literal || !is_literal) && strncmp(known->value, value, len) == 0 &&
            known->value[len] == '\0') {
            return true;
        }
    }
    return false;
}

/* NAME, then NAME_2, NAME_3 and so on. */
static void make_unique(const struct sim_secrets *secrets, const char *name,
                        char unique[static SIM_SECRET_NAME_BYTES]) {
    size_t stem = (size_t)snprintf(unique, SIM_SECRET_NAME_BYTES, "%.100s", name);
    unsigned long highest = 1;
    if (sim_secrets_named(secrets, unique) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < secrets->count; i++) {
        const char *taken = secrets->secrets[i].name;
        if (strncmp(taken, unique, stem) == 0 && taken[stem] == '_') {
            unsigned long number = strtoul(taken + stem + 1, NULL, 10);
            highest = number > highest ? number : highest;
        }
    }
    snprintf(unique + stem, SIM_SECRET_NAME_BYTES - stem, "_%lu", highest + 1);
}

void sim_secrets_add(struct sim_secrets *secrets, const char *name, const char *value, size_t len,
                     bool is_literal) {
    len = strnlen(value, len);
    if (len < SIM_SECRET_MIN_BYTES || is_known(secrets, value, len, is_literal)) {
        return;
    }
    char unique[SIM_SECRET_NAME_BYTES];
    make_unique(secrets, name, unique);
    secrets->secrets =
        sim_must(realloc(secrets->secrets, (secrets->count + 1) * sizeof *secrets->secrets));
    secrets->secrets[secrets->count] =
        (struct sim_secret){sim_must(strdup(unique)), sim_must(strndup(value, len)), is_literal};
    add_spellings(secrets, secrets->count++);
}

/* --- masking ---------------------------------------------------------------------------------- */

struct matches {
    struct sim_secret_match *all;
    size_t count, capacity;
};

static void find(const struct sim_secrets *secrets, const struct spelling *spelling,
                 const char *bytes, size_t len, struct matches *matches) {
    const char *at = bytes, *end = bytes + len;
    while ((at = memmem(at, (size_t)(end - at), spelling->text, spelling->least)) != NULL) {
        size_t same = spelling->least;
        while (same < spelling->len && at + same < end && at[same] == spelling->text[same]) {
            same++;
        }
        if (matches->count == matches->capacity) {
            matches->capacity = 2 * matches->capacity + 4;
            matches->all =
                sim_must(realloc(matches->all, matches->capacity * sizeof *matches->all));
        }
        struct sim_secret_match *match = &matches->all[matches->count++];
        *match = (struct sim_secret_match){(uint32_t)(at - bytes), (uint32_t)same,
                                           (uint32_t)spelling->len, spelling->encoding, ""};
        snprintf(match->name, sizeof match->name, "%s", secrets->secrets[spelling->secret].name);
        at += same == spelling->len ? same : 1; /* a truncated match may overlap a whole one */
    }
}

size_t sim_secrets_extract(const struct sim_secrets *secrets, char *bytes, size_t len,
                           struct sim_secret_match **ret_matches) {
    struct matches matches = {0};
    for (uint32_t i = 0; secrets != NULL && len > 0 && i < secrets->spelling_count; i++) {
        find(secrets, &secrets->spellings[i], bytes, len, &matches);
    }
    for (size_t i = 0; i < matches.count; i++) { /* only now: secrets may overlap */
        memset(bytes + matches.all[i].offset, '*', matches.all[i].len);
    }
    *ret_matches = matches.all;
    return matches.count;
}

void sim_secrets_mask(const struct sim_secrets *secrets, char *bytes, size_t len) {
    struct sim_secret_match *matches;
    sim_secrets_extract(secrets, bytes, len, &matches);
    free(matches);
}

void sim_secrets_mask_text(const struct sim_secrets *secrets, char *text) {
    sim_secrets_mask(secrets, text, text == NULL ? 0 : strlen(text));
}

bool sim_secrets_restore(const struct sim_secrets *secrets, const struct sim_secret_match *match,
                         char *bytes, size_t len) {
    if (match->offset > len || match->len > len - match->offset || match->len > match->full_len ||
        match->encoding >= SIM_ENCODINGS || memchr(match->name, 0, sizeof match->name) == NULL) {
        return false;
    }
    const struct sim_secret *secret = sim_secrets_named(secrets, match->name);
    char *text = secret == NULL ? NULL : sim_encode(secret->value, match->encoding);
    bool fits = text != NULL && strlen(text) == match->full_len;
    char *place = bytes + match->offset;
    if (fits) {
        memcpy(place, text, match->len);
    }
    for (uint32_t i = 0; !fits && sim_encoding_is_base64(match->encoding) && i < match->len; i++) {
        place[i] = (char)(place[i] == '*' ? 'A' : place[i]);
    }
    free(text);
    return fits;
}

size_t sim_secrets_longest(const struct sim_secrets *secrets) {
    return secrets == NULL ? 0 : secrets->longest;
}

size_t sim_secrets_unfinished(const struct sim_secrets *secrets, const char *bytes, size_t len) {
    size_t most = 0;
    for (uint32_t i = 0; secrets != NULL && i < secrets->spelling_count; i++) {
        const struct spelling *spelling = &secrets->spellings[i];
        for (size_t n = spelling->len - 1 < len ? spelling->len - 1 : len; n > most; n--) {
            most = memcmp(bytes + len - n, spelling->text, n) == 0 ? n : most;
        }
    }
    return most;
}
