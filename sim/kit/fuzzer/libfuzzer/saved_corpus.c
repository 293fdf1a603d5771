/* See saved_corpus.h. */
#include "sim/kit/fuzzer/libfuzzer/saved_corpus.h"

#include "sim/base/exit_codes.h"
#include "sim/kit/fuzzer/libfuzzer/corpus.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/os/files.h"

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
    (void)path;
    json_object_set_new(corpus->known, key_of(&life).text, json_true());
    text_free(&converted);
    return true;
}

static bool cannot_write(const struct kit_saved_corpus *corpus) {
    cli_usage_error("cannot write to %s: %s", corpus->folder, strerror(errno));
    return false;
}

bool kit_saved_corpus_open(struct kit_saved_corpus *corpus, const struct kit_target *target) {
    corpus->known = json_object();
    if (!cli_make_folders(corpus->folder) || access(corpus->folder, W_OK) != 0) {
        return cannot_write(corpus);
    }
    return kit_visit_inputs(corpus->folder, note_input, &(struct reader){corpus, target});
}

static bool keep_life(struct kit_saved_corpus *corpus, const struct kit_life *life) {
    if (json_object_get(corpus->known, key_of(life).text) != NULL) {
        return true;
    }
    char *path = kit_store_life(corpus->folder, OWN_PREFIX, life, 1);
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
    free(text);
    return is_good;
}

void kit_saved_corpus_close(struct kit_saved_corpus *corpus) {
    json_decref(corpus->known);
    *corpus = (struct kit_saved_corpus){0};
}
