/* The names of the capabilities in waggle/exporter.h, as programs and users know them. */
#ifndef SIM_BASE_CAPABILITIES_H
#define SIM_BASE_CAPABILITIES_H

#define SIM_CAPABILITY_COUNT 7

/* Index n names the WG_EXPORTER_CAN_ constant 1 << n. */
extern const char *const sim_capability_names[SIM_CAPABILITY_COUNT];

#endif
