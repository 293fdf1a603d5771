/* Prepares a card or a search: its exporter, folder, baselines and variants. */
#ifndef SIM_KIT_CARD_OPEN_COMMAND_H
#define SIM_KIT_CARD_OPEN_COMMAND_H

#include "sim/kit/target/command.h"

/* Loads and checks the target, and makes the folder. An exit code. */
int kit_command_open(struct kit_command *command);

#endif
