include(${PROJECT_SOURCE_DIR}/packaging/embed.cmake)
wg_folder_library(wg_html OPTIMIZE 0 DEPS wg_reports)
wg_embeds(html.c)
