/* Responds to the HTTP requests of a plugin that is fuzzed, at once and without checkers. A
 * simulated service tells the worker's ledger what it has stored, and a real address is asked. */
#ifndef SIM_KIT_GUIDED_WEB_H
#define SIM_KIT_GUIDED_WEB_H

#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"
#include "sim/sinks/services/services.h"

struct kit_web;

/* NULL if the target has no such sink. It starts empty. */
struct kit_web *kit_web_new(const struct kit_target *target, struct kit_worker *worker);
void kit_web_free(struct kit_web *web); /* NULL is allowed */
struct sim_http_response kit_web_respond(struct kit_web *web,
                                         const struct sim_http_request *request);

/* Ports that ignore all that services report. The caller adds `now`, and may replace the rest. */
struct sim_services_ports kit_unchecked_ports(const struct sim_scenario *scenario,
                                              struct sim_choices *choices);

#endif
