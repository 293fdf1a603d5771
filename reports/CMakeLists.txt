wg_library(wg_reports
  SOURCES failure.c text.c result.c result_json.c result_parse.c result_file.c result_diff.c report_json.c report_junit.c
          reached.c report_coverage.c report_human.c report_table.c report_markdown.c report_github.c logs.c sinks.c tolerated.c
          figures.c finding.c headline.c latency.c not_checked.c phrase.c replay_line.c sort.c story_file.c summary.c wording.c
  DEPS PkgConfig::JANSSON)
# Reading real dumps: JSON back to records, by the codec's tables.
wg_library(wg_import SOURCES import_exact.c import_record.c import_value.c import_zdb.c
           DEPS wg_codec PkgConfig::JANSSON)
add_subdirectory(html)
add_subdirectory(audit)
