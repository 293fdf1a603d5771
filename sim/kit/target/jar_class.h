/* Chooses the exporter's class if the target is a JAR and --class is missing. */
#ifndef SIM_KIT_TARGET_JAR_CLASS_H
#define SIM_KIT_TARGET_JAR_CLASS_H

#include "sim/kit/target/target.h"

/* Sets `class_name` to the JAR's only exporter; does nothing for any other target. False after a
 * message that lists the candidates. */
bool kit_choose_class(struct kit_target_words *given);

#endif
