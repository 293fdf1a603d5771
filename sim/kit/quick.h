/* The fixed selection of `waggle plugin test --quick`. */
#ifndef SIM_KIT_QUICK_H
#define SIM_KIT_QUICK_H

#include <stdbool.h>

#define KIT_QUICK_POINTS 60u /* fault points */

bool kit_is_quick_case(const char *name);

#endif
