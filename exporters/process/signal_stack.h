/* A signal handler can report a stack overflow only if its thread has a second stack for it. */
#ifndef WG_EXPORTERS_SIGNAL_STACK_H
#define WG_EXPORTERS_SIGNAL_STACK_H

#include <stdatomic.h>

/* Gives one to this thread, and to each that pthread_create or thrd_create starts from now on. */
void wg_signal_stacks_enable(void);
/* Sets `*flag` if this process has started a thread, or as soon as it does. */
void wg_flag_threads(atomic_bool *flag);

#endif
