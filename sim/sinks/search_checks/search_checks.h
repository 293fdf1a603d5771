/* The checkers search-layout, operator-view and record-sequence, for sim_services_ports. */
#ifndef SIM_SEARCH_CHECKS_SEARCH_CHECKS_H
#define SIM_SEARCH_CHECKS_SEARCH_CHECKS_H

struct search_hooks;
extern const struct search_hooks sim_search_checks;

#endif
