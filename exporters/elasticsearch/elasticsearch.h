#ifndef WG_EXPORTERS_ELASTICSEARCH_H
#define WG_EXPORTERS_ELASTICSEARCH_H
#include "waggle/exporter.h"
/* Entry of the built-in type "elasticsearch". */
const struct wg_exporter_plugin *wg_elasticsearch_exporter(uint32_t host_abi_major,
                                                           uint32_t host_abi_minor);
#endif
