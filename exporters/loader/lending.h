/* Enforces "valid until the call returns" (exporter.h) for a user's plugin. Each call gets copies
 * of its record and of all that host functions return. When it returns, they are freed under
 * AddressSanitizer, and otherwise made inaccessible, so that the first use of a kept pointer ends
 * the process. */
#ifndef WG_EXPORTERS_LENDING_H
#define WG_EXPORTERS_LENDING_H

#include "waggle/exporter.h"

/* Replaces (*plugin)->create(host, ctx). On success, *plugin becomes the table with which to call
 * the instance; it is valid until `destroy`. Living instances must all have the same `host`. */
void *wg_lending_create(const struct wg_exporter_plugin **plugin,
                        const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx);

#endif
