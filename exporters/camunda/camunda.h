#ifndef WG_EXPORTERS_CAMUNDA_H
#define WG_EXPORTERS_CAMUNDA_H
#include "waggle/exporter.h"
/* Entry of the built-in type "camunda". */
const struct wg_exporter_plugin *wg_camunda_exporter(uint32_t host_abi_major,
                                                     uint32_t host_abi_minor);
#endif
