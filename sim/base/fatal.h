/* Ends the process at a bug of Waggle, so that the report can show the message. */
#ifndef SIM_BASE_FATAL_H
#define SIM_BASE_FATAL_H

#include <stddef.h>

/* Prints the message, copies it to the buffer given to sim_fatal_report_to, and aborts. */
__attribute__((cold, noreturn, format(printf, 1, 2))) void sim_fatal(const char *format, ...);
/* A worker passes memory that it shares with its parent. */
void sim_fatal_report_to(char *message, size_t size);

#endif
