/* The text of an output folder's list of Waggle's files (own_files.h). Each line has a checksum of
 * 16 digits, a space and a name. Dashes in place of the digits mark a claim that has not ended. */
#ifndef SIM_OS_OWN_LIST_H
#define SIM_OS_OWN_LIST_H

#include "sim/base/text.h"

struct sim_own_line {
    text_view name; /* a path below the folder, without a line break */
    uint64_t sum;   /* 0 if it is unfinished */
    bool is_unfinished;
};

/* Takes the next valid line from `rest`, whose bytes the name borrows; false at the end. A line
 * that is damaged, is cut off or names a path outside the folder is skipped. */
bool sim_own_list_next(text_view *rest, struct sim_own_line *ret_line);
void sim_own_list_add(struct text *list, struct sim_own_line line);

#endif
