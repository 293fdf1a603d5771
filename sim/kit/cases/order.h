/* The order of the test cases: those that fail most often come first, and make up `--quick`. */
#ifndef SIM_KIT_ORDER_H
#define SIM_KIT_ORDER_H

#include "sim/kit/cases/fault_points.h"

/* One of the pointers is NULL. */
struct kit_entry {
    const struct kit_case *single;
    const struct kit_family *family;
    uint32_t rank;
    uint32_t index; /* in its tables, where cases of similar cost are neighbours */
};

/* All but the fault-free case, up to an entry that is all-zero. To be freed. */
struct kit_entry *kit_order(void);
bool kit_is_quick(uint32_t rank);
/* Whether the quick card has this case: "Yes", "No" or a condition. `single` may be NULL. */
struct wg_phrase kit_quick_text(const struct kit_case *single, uint32_t rank);
/* Whether a list as for --only has this name. */
bool kit_is_listed(const char *list, const char *name);

#endif
