/* A signal handler can report a stack overflow only if its thread has a second stack for it. */
#ifndef WG_EXPORTERS_SIGNAL_STACK_H
#define WG_EXPORTERS_SIGNAL_STACK_H

/* Gives one to this thread, and to each that pthread_create or thrd_create starts from now on. */
void wg_signal_stacks_enable(void);

#endif
