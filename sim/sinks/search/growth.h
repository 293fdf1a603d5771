/* Reports the search engine's documents, retention and archiver to the exporters' meters. */
#ifndef SIM_SERVICES_SEARCH_GROWTH_H
#define SIM_SERVICES_SEARCH_GROWTH_H

#include "sim/sinks/search/engine.h"

/* The handler of search_engine.measures. */
void search_growth_write(const struct search_call *call, const struct search_write *write,
                         const struct search_version *before, text_view source);
/* After a fault or a restore has removed documents or brought them back. */
void search_growth_recount(struct search_engine *engine);
/* At the end of the run. */
void search_growth_finish(struct search_engine *engine);
/* Retention is about to delete the index. */
void search_growth_expire(const struct search_engine *engine, const struct search_index *index);

#endif
