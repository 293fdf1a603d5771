wg_folder_library(sim_cli EXCEPT main.c DEPS sim_cli_reference sim_kit sim_live sim_tools_backup sim_tools_formats)

add_executable(waggle main.c)
target_link_libraries(waggle PRIVATE sim_cli)
set_target_properties(waggle PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
# Manual page and completion say what the program knows of its commands.
add_custom_command(TARGET waggle POST_BUILD
                   COMMAND waggle __pages man > ${PROJECT_BINARY_DIR}/waggle.1
                   COMMAND waggle completion bash > ${PROJECT_BINARY_DIR}/waggle.bash VERBATIM)
