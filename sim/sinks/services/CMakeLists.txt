wg_folder_library(sim_services OPTIMIZE 1 DEPS sim_judges sim_os sim_secrets sim_spec wg_codec
                  wg_exporter_common wg_exporter_rdbms wg_reports)
