/* Calls to one process of a program and its answers, live or from the tape. */
#ifndef SIM_WORLD_PROGRAM_TALK_H
#define SIM_WORLD_PROGRAM_TALK_H

#include "exporters/stdio/protocol.h"
#include "sim/exporter_host/isolation/program_pipe.h"
#include "sim/exporter_host/plugin_port.h"

struct sim_program_talk {
    const struct sim_plugin_port_options *port;
    struct sim_program_pipe pipe;
    int64_t calls; /* made so far */
    bool is_java;
};

/* `program`: as for wg_launch_init. False: `message` says why not. */
bool sim_program_talk_start(struct sim_program_talk *talk, const json_t *program, char *message,
                            size_t size);
/* With --debug, replaces a JVM that is about to export by one that waits for a debugger. Nobody
 * knows at its start whether a broker will lead, and a running JVM cannot load the debug agent.
 * False: as for sim_program_talk_ask. */
bool sim_program_talk_prepare(struct sim_program_talk *talk, const struct stdio_call *call);
/* Numbers the call and has it answered. If the program dies or breaks the protocol, the simulator
 * leaves word of it and ends, as with a plugin that crashes. False: the run has been stopped for a
 * reason that is not the program's, or its broker has died. */
bool sim_program_talk_ask(struct sim_program_talk *talk, struct stdio_call *call,
                          struct stdio_answer *ret_answer);

#endif
