/* Fills folders of inputs. */
#ifndef SIM_KIT_GUIDED_CORPUS_H
#define SIM_KIT_GUIDED_CORPUS_H

#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/command.h"

#define KIT_SEED_PREFIX "seed"

struct wg_phrase kit_life_file_name(const char *prefix, text_view bytes);
/* Writes the life into the folder, named after `prefix` and its hash. Returns the path, which the
 * caller frees, or NULL with errno set. */
char *kit_store_life(const char *folder, const char *prefix, const struct kit_life *life,
                     uint32_t replays);
/* Adds lives made of the histories and the user's records. false after a message. */
bool kit_seed_corpus(const struct kit_command *command, const char *folder);

#endif
