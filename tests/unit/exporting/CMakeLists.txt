# The director runs over a fake log reader (harness.c) and the real state.
foreach(name director director_pending director_random enabling opening pause container distribution)
  wg_test(exporting_${name} SOURCES test_${name}.c harness.c DEPS wg_exporting wg_state wg_codec)
endforeach()

# Shared objects that tests load: exporting_fixture(name file definitions...)
set(fixture_dir ${CMAKE_CURRENT_BINARY_DIR}/fixtures)
function(exporting_fixture name file)
  add_library(fixture_${name} MODULE fixtures/${file}.c)
  target_include_directories(fixture_${name} PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
  target_compile_definitions(fixture_${name} PRIVATE ${ARGN})
  set_target_properties(fixture_${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${fixture_dir}
                        INTERPROCEDURAL_OPTIMIZATION OFF)
endfunction()
exporting_fixture(good fixture)
exporting_fixture(twin fixture)
exporting_fixture(wrong_abi fixture FIXTURE_MAJOR=99)
exporting_fixture(small_table fixture FIXTURE_SIZE=88 FIXTURE_MINOR=4)
exporting_fixture(newer fixture FIXTURE_SIZE=4096 FIXTURE_MINOR=99)
exporting_fixture(no_export fixture FIXTURE_EXPORT=NULL FIXTURE_NO_EXPORT)
exporting_fixture(refuses fixture FIXTURE_REFUSES)
exporting_fixture(create_fails fixture FIXTURE_CREATE_FAILS)
exporting_fixture(configure_fails fixture FIXTURE_CONFIGURE=WG_EXPORTER_FATAL)
exporting_fixture(configure_crashes fixture "FIXTURE_CONFIGURE=(__builtin_trap(),WG_EXPORTER_OK)")
exporting_fixture(bad_memory bad_so BAD_MEMORY)
exporting_fixture(reserves bad_so RESERVES=3200 _DEFAULT_SOURCE)
exporting_fixture(reserves_more bad_so RESERVES=10000 _DEFAULT_SOURCE)
exporting_fixture(bad_static bad_so BAD_STATIC)
exporting_fixture(bad_fork bad_so BAD_FORK)
exporting_fixture(prober prober)
exporting_fixture(skips skips)
exporting_fixture(scripted scripted)
exporting_fixture(no_symbol no_symbol)
file(WRITE ${fixture_dir}/text.so "not a shared object\n")
add_custom_command(OUTPUT ${fixture_dir}/torn.so
                   COMMAND head -c 1000 ${fixture_dir}/libfixture_good.so > ${fixture_dir}/torn.so
                   DEPENDS fixture_good VERBATIM)
add_custom_target(fixture_torn DEPENDS ${fixture_dir}/torn.so)

foreach(name loader plugin_port plugin_contract host_director)
  wg_test(exporting_${name} SOURCES test_${name}.c port_harness.c DEPS sim_exporter_host)
  target_compile_definitions(test_exporting_${name} PRIVATE FIXTURE_DIR="${fixture_dir}")
  add_dependencies(test_exporting_${name} fixture_good fixture_twin fixture_wrong_abi
                   fixture_small_table fixture_newer fixture_no_export fixture_refuses fixture_create_fails
                   fixture_configure_fails fixture_prober fixture_no_symbol fixture_torn
                   fixture_skips fixture_scripted)
endforeach()
wg_test(exporting_children SOURCES test_children.c DEPS sim_exporter_host)
