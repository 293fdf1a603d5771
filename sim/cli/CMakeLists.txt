wg_folder_library(sim_cli OPTIMIZE 0
                  EXCEPT main.c minimal_ubsan.c
                  DEPS sim_capacity sim_cli_reference sim_kit_fuzzer sim_live sim_swarm sim_tools_backup sim_tools_formats)
# Rows of option tables leave out the subject and the subcommands where they have none.
target_compile_options(sim_cli PRIVATE -Wno-missing-field-initializers)

# The projects of `waggle init --language`, as LANGUAGE:NAME:SOURCE.
set(projects c:include/waggle/exporter.h:engine/include/waggle/exporter.h
             c:exporter.c:exporters/template/exporter.c
             python-sqlite:exporter.py:exporters/template/python-sqlite/jobs_exporter.py
             c:scenario.yaml:exporters/template/scenario.yaml
             c-sqlite:include/waggle/exporter.h:engine/include/waggle/exporter.h
             c-sqlite:corpus/batches.life:exporters/template/c/corpus/batches.life)
foreach(file c/CMakeLists.txt c/Makefile c/corpus/batches.life c/cluster_test.c c/orders.yaml
             c-sqlite/CMakeLists.txt c-sqlite/Makefile c-sqlite/cluster_test.c c-sqlite/orders.yaml
             c-sqlite/exporter.c c-sqlite/schema.sql c-sqlite/scenario.yaml
             go/exporter.go go/go.mod go/scenario.yaml
             javascript/exporter.mjs javascript/scenario.yaml python/exporter.py python/scenario.yaml
             python-sqlite/schema.sql python-sqlite/scenario.yaml
             java/pom.xml java/scenario.yaml java/src/main/java/example/MyExporter.java
             java/src/main/java/example/Store.java java/src/test/java/example/ReportCardTest.java
             java/.devcontainer/devcontainer.json)
  string(REGEX REPLACE "^([a-z-]+)/(.*)$" "\\1:\\2:exporters/template/${file}" entry ${file})
  list(APPEND projects ${entry})
endforeach()
foreach(file pom.xml src/main/java/example/MyExporter.java src/main/java/example/Store.java
             src/main/resources/schema.sql src/test/java/example/ReportCardTest.java
             .devcontainer/devcontainer.json)
  list(APPEND projects java-postgresql:${file}:exporters/template/java-postgresql/${file})
endforeach()
wg_embed_files(sim_cli cli_project_file sim/cli/project_files.h ${projects})

add_executable(waggle main.c minimal_ubsan.c)
target_link_options(waggle PRIVATE LINKER:--export-dynamic-symbol=__ubsan_handle_*_minimal)
# The symbols of a shared library would take the place of a plugin's own, and the other way round.
find_library(WG_STATIC_YAML libyaml.a HINTS ${YAML_LIBDIR})
find_library(WG_STATIC_JANSSON libjansson.a HINTS ${JANSSON_LIBDIR})
if(WG_STATIC_YAML AND WG_STATIC_JANSSON)
  target_link_libraries(waggle PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,${WG_STATIC_YAML},${WG_STATIC_JANSSON}>")
  target_link_options(waggle PRIVATE LINKER:--as-needed LINKER:--exclude-libs=libyaml.a:libjansson.a)
else()
  message(STATUS "libyaml.a or libjansson.a is missing: plugins must hide symbols with their names")
endif()
set_target_properties(waggle PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
# Manual page and completion say what the program knows of its commands.
add_custom_command(TARGET waggle POST_BUILD
                   COMMAND waggle __pages man > ${PROJECT_BINARY_DIR}/waggle.1
                   COMMAND waggle completion bash > ${PROJECT_BINARY_DIR}/waggle.bash VERBATIM)
