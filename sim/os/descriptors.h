/* Passes an open descriptor to another process, over a Unix socket. */
#ifndef SIM_OS_DESCRIPTORS_H
#define SIM_OS_DESCRIPTORS_H

/* Makes only a system call, so a child may use it before its exec. */
void sim_descriptor_send(int socket, int fd);
/* Returns -1 if the sender has closed the socket instead. The result is closed on exec. */
int sim_descriptor_receive(int socket);

#endif
