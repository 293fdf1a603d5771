/* Recognises duplicates that no ID can prevent, because they are in different indices. */
#ifndef SIM_SEARCH_SECOND_COPY_H
#define SIM_SEARCH_SECOND_COPY_H

#include "sim/sinks/search/engine.h"

/* The write is about to add a new document. */
void search_explain_second_copy(const struct search_call *call, const struct search_write *write);

#endif
