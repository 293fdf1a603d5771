wg_folder_library(sim_exporter_host OPTIMIZE 1 SUBFOLDERS clock evidence isolation outage sink_access
                  DEPS sim_os sim_secrets sim_search wg_exporter_process wg_exporter_stdio wg_guard_hook
                  sim_file_faults sim_tcp_proxy sim_database wg_reports wg_dumps)
wg_embed_files(sim_exporter_host sim_hook_file sim/exporter_host/isolation/side_channel.h
               python:sitecustomize.py:exporters/python-hook/waggle_hook.py)
wg_embed_library(sim_exporter_host sim_clock_library sim/exporter_host/clock/program_clock.h wg_clock_hook)
