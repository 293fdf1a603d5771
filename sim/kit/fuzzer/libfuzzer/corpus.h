/* Folders of inputs. */
#ifndef SIM_KIT_GUIDED_CORPUS_H
#define SIM_KIT_GUIDED_CORPUS_H

#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/command.h"

/* A corpus may also have findings of the cluster, which are scenarios. */
/* Visits the file, or the inputs in the folder by their names; saved scenarios and notes may be
 * beside them. Stops at the first false, and returns whether there was none. */
bool kit_visit_inputs(const char *path, bool (*visit)(void *ctx, const char *path, text_view input),
                      void *ctx);
/* Whether all inputs there are valid. false after a message. */
bool kit_check_inputs(const struct kit_target *target, const char *path);
/* Writes the life into the folder, named after `prefix` and its hash. Returns the path, which the
 * caller frees, or NULL with errno set. */
char *kit_store_life(const char *folder, const char *prefix, const struct kit_life *life);
/* Adds lives made of the histories and the user's records. false after a message. */
bool kit_seed_corpus(const struct kit_command *command, const char *folder);

#endif
