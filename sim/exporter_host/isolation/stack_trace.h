/* Finds the exception in what a program has printed. */
#ifndef SIM_EXPORTER_HOST_STACK_TRACE_H
#define SIM_EXPORTER_HOST_STACK_TRACE_H

#include "sim/base/text.h"

/* The line that names the cause of the last stack trace in `output`, in the formats of Python,
 * Java, Node.js and Go. Empty if there is none. */
text_view sim_exception_in(const char *output);
/* Whether the line has the name of an exception's class, as the first line of its message does. */
bool sim_names_exception(text_view line);

#endif
