# The simulated cluster and the run around it are one library: their parts call each other.
wg_library(sim_run
  SOURCES assembly.c ../cluster/broker_clock.c convergence.c coverage.c history.c memory_watch.c overload.c phases.c plugin_guard.c result.c run.c run_folder.c situations.c timeline.c trace_text.c
          expectations.c exporter_log.c refusals.c repeats.c sanitizer.c stand_ins.c until.c
          ../cluster/actor.c ../cluster/broker.c ../cluster/client_view.c ../cluster/cluster.c ../cluster/held_items.c
          ../cluster/general_processes.c ../cluster/judge_inputs.c ../cluster/listeners.c ../cluster/loop.c ../cluster/memory.c ../cluster/plugins.c
          ../cluster/second_process.c ../cluster/service_line.c ../cluster/store_line.c ../cluster/transport.c ../cluster/triggers.c
          ../operator/api.c ../operator/backups.c ../operator/exporters.c ../operator/operator.c ../operator/outside.c ../operator/repair.c ../operator/requests.c
          ../operator/dumps.c ../operator/points.c ../operator/restore.c ../operator/schedule.c
          ../story/bursts.c ../story/close_up.c ../story/curves.c ../story/delays.c ../story/export_lag.c ../story/log_sizes.c
          ../story/moments.c ../story/sentences.c ../story/story.c ../story/surroundings.c ../story/trail.c
  DEPS sim_os sim_workload sim_judges sim_world sim_kernel sim_scenario_data sim_plugin_port sim_store wg_engine wg_reports)
