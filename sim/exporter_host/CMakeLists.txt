wg_folder_library(sim_exporter_host SUBFOLDERS isolation sink_access
                  DEPS sim_os sim_secrets sim_services wg_exporter_process wg_exporter_stdio
                  sim_file_faults sim_tcp_proxy sim_database wg_reports wg_dumps)
wg_embed_files(sim_exporter_host sim_hook_file sim/exporter_host/isolation/side_channel.h
               python:sitecustomize.py:exporters/python-hook/waggle_hook.py)
