/* The files with fixed names in the --out folder of `test`, `fuzz` and `approve`. All return false
 * after a message. */
#ifndef SIM_KIT_OUT_FOLDER_H
#define SIM_KIT_OUT_FOLDER_H

#include "sim/kit/target/command.h"

/* A command that ends in an error writes no card, and an earlier one must not pass for it. `folder`
 * may be NULL or missing. */
bool kit_discard_earlier_card(const char *folder, bool with_shard);
/* Locks the command's folder, and claims what each of these commands writes. */
bool kit_out_folder_open(const struct kit_command *command);
/* Claims the reports of a card, and removes earlier coverage that this card would replace. */
bool kit_claim_card(const struct kit_command *command);

#endif
