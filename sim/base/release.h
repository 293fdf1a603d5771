/* Releases of Waggle, as stored files name them. Only the code that opens such files may compare
 * them; the test `tidy` has its list. */
#ifndef SIM_BASE_RELEASE_H
#define SIM_BASE_RELEASE_H

#include <stdint.h>

/* As a number that ascends with the releases. */
#define SIM_RELEASE(major, minor, patch) ((major) * 1'000'000u + (minor) * 1'000u + (patch))
#define SIM_RELEASE_0_9 SIM_RELEASE(0, 9, 0)
#define SIM_RELEASE_0_10 SIM_RELEASE(0, 10, 0)
#define SIM_RELEASE_0_11 SIM_RELEASE(0, 11, 0)
#define SIM_RELEASE_0_12 SIM_RELEASE(0, 12, 0)

struct sim_release_name {
    char text[16];
};

/* The number of "0.11.0"; 0 for any text of another form. */
uint32_t sim_release_parse(const char *text);
struct sim_release_name sim_release_name(uint32_t release);
/* For the headers of recordings: this build's version, or the coming release if runs have changed
 * since then. */
struct sim_release_name sim_simulator_name();

#endif
