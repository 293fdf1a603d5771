/* Prints a backtrace when a process with a user's plugin gets a fatal signal. It has the format of
 * a sanitizer's report without symbols, which sim/exporter_host/evidence/native_report.h reads. */
#ifndef WG_EXPORTERS_CRASH_REPORT_H
#define WG_EXPORTERS_CRASH_REPORT_H

#define WG_BORROWED_ERROR "use of borrowed memory after its call returned"

/* Call it before the plugin is loaded, so that the plugin's own signal handlers take precedence.
 * The process still dies of the signal. */
void wg_crash_reports_enable(void);
/* From now on, a thread that crashes waits silently until the process is killed. */
void wg_crash_reports_suspend(void);

#endif
