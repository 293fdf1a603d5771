/* The corpus that a search leaves for the next one. It has the user's inputs, findings, and those
 * inputs of Waggle's that reach an edge of the plugin which no earlier input has reached. A search
 * only adds to it: an input that is useless with today's args may matter with others. */
#ifndef SIM_KIT_GUIDED_SAVED_CORPUS_H
#define SIM_KIT_GUIDED_SAVED_CORPUS_H

#include "sim/kit/target/target.h"

#include <jansson.h>
#include <limits.h>

/* All-zero: it has not been opened. */
struct kit_saved_corpus {
    char folder[PATH_MAX];
    json_t *known; /* a set: the hashes of the steps of the inputs that it had at first */
};

/* Reads `folder`, which is set. false after a message. */
bool kit_saved_corpus_open(struct kit_saved_corpus *corpus, const struct kit_target *target);
/* Saves the input in that file, unless the corpus has one with its steps. false after a message. */
bool kit_saved_corpus_keep(struct kit_saved_corpus *corpus, const char *path);
void kit_saved_corpus_close(struct kit_saved_corpus *corpus);

#endif
