#ifndef WG_EXPORTERS_RDBMS_H
#define WG_EXPORTERS_RDBMS_H
#include "waggle/exporter.h"
/* Entry of the built-in type "rdbms". */
const struct wg_exporter_plugin *wg_rdbms_exporter(uint32_t host_abi_major,
                                                   uint32_t host_abi_minor);
#endif
