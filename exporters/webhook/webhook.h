#ifndef WG_EXPORTERS_WEBHOOK_H
#define WG_EXPORTERS_WEBHOOK_H
#include "waggle/exporter.h"
/* Entry of the built-in type "webhook". */
const struct wg_exporter_plugin *wg_webhook_exporter(uint32_t host_abi_major,
                                                     uint32_t host_abi_minor);
#endif
