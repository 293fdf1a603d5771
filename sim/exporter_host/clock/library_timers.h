/* The timers of a client library follow real time, in which virtual minutes pass at once. So an
 * exporter may only seem stuck, because its library's next flush or retry is not due yet. */
#ifndef SIM_EXPORTER_HOST_LIBRARY_TIMERS_H
#define SIM_EXPORTER_HOST_LIBRARY_TIMERS_H

struct sim_plugin_port;

/* Between calls, for exporters without a proxy: moves the clocks, further each time, and lets the
 * threads work. Where that is impossible, it waits in real time, up to `sink.reconnectLimit` in
 * all. If it returns true, the exporter needs more calls to show their results. */
bool sim_library_timers_run(struct sim_plugin_port *port);
/* In a wait whose end is a figure of the run. Clocks that follow virtual time get that instead, so
 * each call stands for SIM_AFTER_REAL_TIME; others get sim_proxies_grant_time. */
bool sim_library_timers_await(struct sim_plugin_port *port);
/* Only moves the clocks, until a request waits for the next call. It is not recorded. Returns
 * whether a jump has brought one. */
bool sim_library_timers_hurry(struct sim_plugin_port *port);

#endif
