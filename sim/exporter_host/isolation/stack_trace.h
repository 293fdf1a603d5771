/* Finds the exception in what a program has printed. */
#ifndef SIM_EXPORTER_HOST_STACK_TRACE_H
#define SIM_EXPORTER_HOST_STACK_TRACE_H

#include "sim/base/text.h"

/* The line that names the cause of the last stack trace in `output`, in the formats of Python,
 * Java, Node.js and Go. Empty if there is none. */
text_view sim_exception_in(const char *output);
/* Whether the line has the name of an exception's class, as the first line of its message does. */
bool sim_names_exception(text_view line);
/* The innermost frame of that trace outside libraries, as in "audit.py:61, in flush". To be freed.
 * NULL if there is none, and for Java, whose libraries only the host can recognise. */
char *sim_place_in(const char *output);
/* Returns the cause in an error that an exporter has reported. That may be a stack trace, or end
 * with its place, as in "IOException: closed (Store.java:7)". *ret_place: as above. */
text_view sim_split_error(const char *error, char **ret_place);

#endif
