/* See saved_corpus.h. A file is Waggle's own if its name is derived from its bytes, so one that was
 * edited or renamed is the user's. */
#include "sim/kit/fuzzer/libfuzzer/saved_corpus.h"

#include "sim/base/exit_codes.h"
#include "sim/kit/fuzzer/libfuzzer/corpus.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/os/files.h"
#include "sim/os/late.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#define OWN_PREFIX "covers"

static struct wg_phrase key_of(const struct kit_life *life) {
    struct text text = {0};
    kit_life_write(life, &text);
    struct wg_phrase key = wg_phrase("%" PRIx64, wg_digest_bytes(text.ptr, text.len, 0));
    text_free(&text);
    return key;
}

static bool is_named_by_libfuzzer(const char *name, text_view input) {
    enum { SHA1_BYTES = 20 };
    unsigned char digest[EVP_MAX_MD_SIZE];
    const char *why;
    if (strlen(name) != 2 * (size_t)SHA1_BYTES || !kit_is_life(input) || !late_load(&why) ||
        late.EVP_Digest(input.ptr, input.len, digest, NULL, late.EVP_sha1(), NULL) != 1) {
        return false;
    }
    struct wg_phrase hex = {""};
    for (size_t i = 0; i < SHA1_BYTES; i++) {
        wg_phrase_add(&hex, "%02x", digest[i]);
    }
    return strcmp(name, hex.text) == 0;
}

/* Release 0.8.0 saved its seeds, and all that libFuzzer kept. */
static bool is_own(const char *path, text_view input) {
    return strcmp(basename(path), kit_life_file_name(OWN_PREFIX, input).text) == 0 ||
           strcmp(basename(path), kit_life_file_name(KIT_SEED_PREFIX, input).text) == 0 ||
           is_named_by_libfuzzer(basename(path), input);
}

struct reader {
    struct kit_saved_corpus *corpus;
    const struct kit_target *target;
};

static bool note_input(void *ctx, const char *path, text_view input) {
    const struct reader *reader = ctx;
    struct kit_saved_corpus *corpus = reader->corpus;
    struct text converted = {0};
    struct kit_life life;
    char why[KIT_LIFE_WHY_BYTES];
    kit_life_read(reader->target, input, &life, &converted, why);
    struct wg_phrase key = key_of(&life);
    bool is_removable = is_own(path, input);
    if (is_removable) {
        json_object_set_new_nocheck(corpus->unneeded, path, json_true());
    }
    if (!is_removable || json_object_get(corpus->paths, key.text) == NULL) {
        json_object_set_new(corpus->paths, key.text, json_string_nocheck(path));
    }
    text_free(&converted);
    return true;
}

static bool cannot_write(const struct kit_saved_corpus *corpus) {
    cli_usage_error("cannot write to %s: %s", corpus->folder, strerror(errno));
    return false;
}

bool kit_saved_corpus_open(struct kit_saved_corpus *corpus, const struct kit_target *target) {
    corpus->paths = json_object();
    corpus->unneeded = json_object();
    if (!cli_make_folders(corpus->folder) || access(corpus->folder, W_OK) != 0) {
        return cannot_write(corpus);
    }
    return kit_visit_inputs(corpus->folder, note_input, &(struct reader){corpus, target});
}

static bool keep_life(struct kit_saved_corpus *corpus, const struct kit_life *life) {
    const char *known = json_string_value(json_object_get(corpus->paths, key_of(life).text));
    if (known != NULL) {
        json_object_del(corpus->unneeded, known);
        return true;
    }
    char *path = kit_store_life(corpus->folder, OWN_PREFIX, life);
    bool is_stored = path != NULL || cannot_write(corpus);
    free(path);
    return is_stored;
}

bool kit_saved_corpus_keep(struct kit_saved_corpus *corpus, const char *path) {
    char why[KIT_LIFE_WHY_BYTES];
    struct kit_life life;
    size_t len = 0;
    char *text = cli_file_bytes(path, &len);
    bool is_read = text != NULL && kit_life_parse((text_view){text, len}, &life, why);
    bool is_good = !is_read || keep_life(corpus, &life);
    if (!is_read) { /* it may have been any of them */
        json_object_clear(corpus->unneeded);
    }
    free(text);
    return is_good;
}

void kit_saved_corpus_prune(struct kit_saved_corpus *corpus) {
    const char *path;
    json_t *member;
    json_object_foreach(corpus->unneeded, path, member) {
        size_t len = 0;
        char *bytes = cli_file_bytes(path, &len); /* the user may have edited it meanwhile */
        if (bytes != NULL && is_own(path, (text_view){bytes, len})) {
            remove(path);
        }
        free(bytes);
    }
    json_object_clear(corpus->unneeded);
}

void kit_saved_corpus_close(struct kit_saved_corpus *corpus) {
    json_decref(corpus->paths);
    json_decref(corpus->unneeded);
    *corpus = (struct kit_saved_corpus){0};
}
