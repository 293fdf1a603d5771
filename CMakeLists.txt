cmake_minimum_required(VERSION 3.25)
project(waggle VERSION 0.8.0 LANGUAGES C
        DESCRIPTION "deterministic chaos simulator for Zeebe-style record exporters")

set(CMAKE_C_STANDARD 11)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# CMake's own defaults are replaced; what a preset asks for stays. Assertions stay on everywhere.
if(CMAKE_C_FLAGS_RELEASE STREQUAL "-O3 -DNDEBUG")
  set(CMAKE_C_FLAGS_RELEASE "-O3 -g1")
endif()
if(CMAKE_C_FLAGS_DEBUG STREQUAL "-g")
  set(CMAKE_C_FLAGS_DEBUG "-O0 -g")
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
  # Fetched by somebody's project: built when asked for, and fast whatever that project is built for.
  set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
  foreach(config DEBUG RELEASE RELWITHDEBINFO MINSIZEREL)
    set(CMAKE_C_FLAGS_${config} "-O3 -g1")
  endforeach()
  # That project's warnings and linters are not for this code.
  add_compile_options(-w)
  set(CMAKE_C_CLANG_TIDY "")
endif()
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON) # for clang-tidy

set(WG_SANITIZE "" CACHE STRING "sanitizers, e.g. address,undefined")
option(WG_COVERAGE "count line and branch coverage" OFF)
option(WG_FUZZ "build libFuzzer targets (clang)" OFF)
option(WG_WERROR "treat the warnings of a tested compiler as errors, as script/test does" OFF)
option(WG_LTO "link-time optimisation" OFF)
option(WG_QUICK_BUILD "do not optimise the libraries in which tests spend little time" OFF)
# With link-time optimisation, each test program would optimise the libraries again.
include(CMakeDependentOption)
cmake_dependent_option(WG_UNIT_TESTS "build the C unit tests and the fuzz replays" ON "NOT WG_LTO" OFF)
string(COMPARE NOTEQUAL "${PROJECT_SOURCE_DIR}" "${CMAKE_SOURCE_DIR}" is_fetched)
option(WG_UNITY "compile several files at once, for a faster first build" ${is_fetched})
set(WG_PROFILE "" CACHE STRING "generate or use: the two passes of `script/build tuned` (gcc)")

if(PROJECT_IS_TOP_LEVEL)
  add_compile_options(-Wall -Wextra -Wconversion -Wshadow -Wstrict-prototypes -Wmissing-prototypes)
  include(packaging/compilers.cmake)
  if(WG_WERROR AND WG_COMPILER_IS_TESTED)
    add_compile_options(-Werror)
  endif()
endif()
add_compile_options(-fno-strict-aliasing -fvisibility=hidden)
if(WG_SANITIZE)
  add_compile_options(-fsanitize=${WG_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${WG_SANITIZE})
endif()
if(WG_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(WG_COVERAGE)
  add_compile_options(--coverage)
  add_link_options(--coverage)
endif()
if(WG_LTO AND NOT WG_LTO_WORKS)
  # clang needs llvm-ar and a linker plugin for it, which distributions package separately.
  include(CheckIPOSupported)
  check_ipo_supported(RESULT supported LANGUAGES C)
  set(WG_LTO_WORKS ${supported} CACHE INTERNAL "")
  if(NOT supported)
    message(STATUS "This toolchain lacks link-time optimisation: building without it")
    set(WG_LTO OFF)
  endif()
endif()
if(WG_LTO)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION ON)
endif()

find_program(WG_LLD ld.lld) # links the many test programs faster
find_program(WG_CCACHE ccache)
if(PROJECT_IS_TOP_LEVEL AND WG_CCACHE AND NOT CMAKE_C_COMPILER_LAUNCHER AND NOT WG_PROFILE)
  set(CMAKE_C_COMPILER_LAUNCHER ${WG_CCACHE})
endif()

if(WG_PROFILE STREQUAL "generate")
  add_compile_options(-fprofile-generate -Wno-error)
  add_link_options(-fprofile-generate)
elseif(WG_PROFILE STREQUAL "use")
  # What the training did not reach is optimised as usual. Warnings would depend on the profile.
  add_compile_options(-fprofile-use -fprofile-partial-training -w)
endif()

find_package(PkgConfig REQUIRED)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(XML REQUIRED IMPORTED_TARGET libxml-2.0)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
# Headers only: these are loaded when a store on S3 first needs them (sim/os/late.h).
pkg_check_modules(CURL REQUIRED libcurl>=7.85)
pkg_check_modules(CRYPTO REQUIRED libcrypto>=3)
pkg_check_modules(ZSTD REQUIRED libzstd)
pkg_check_modules(ZLIB REQUIRED zlib)
pkg_check_modules(MICROHTTPD libmicrohttpd>=0.9.75) # `waggle live-api`; also loaded when needed
if(PROJECT_IS_TOP_LEVEL)
  pkg_check_modules(CMOCKA IMPORTED_TARGET cmocka)
  # Suites import what script/bootstrap installs, which another Python on the path would lack.
  find_program(Python3_EXECUTABLE python3 HINTS /usr/bin)
  pkg_search_module(MSGPACK IMPORTED_TARGET msgpack-c msgpack) # tests and benchmarks compare with it
  if(MSGPACK_FOUND) # Debian 13's msgpack-c.pc has a relative path, which CMake rejects
    list(FILTER MSGPACK_INCLUDE_DIRS INCLUDE REGEX "^/")
    set_property(TARGET PkgConfig::MSGPACK PROPERTY INTERFACE_INCLUDE_DIRECTORIES ${MSGPACK_INCLUDE_DIRS})
  endif()
  pkg_check_modules(SQLITE IMPORTED_TARGET sqlite3) # an example exporter stores in it
endif()

# wg_library(name [SOURCES f.c ...] [DEPS target ...]): one stage or folder of the house.
function(wg_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/engine/include)
  target_link_libraries(${name} PUBLIC ${ARG_DEPS})
  set_property(GLOBAL APPEND PROPERTY WG_LIBRARIES ${name})
endfunction()

# wg_folder_library(name [SUBFOLDERS f ...] [EXCEPT f.c ...] [DEPS target ...]): all sources of this folder.
function(wg_folder_library name)
  cmake_parse_arguments(ARG "" "" "SUBFOLDERS;EXCEPT;DEPS" ${ARGN})
  list(TRANSFORM ARG_SUBFOLDERS APPEND "/*.c")
  file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.c ${ARG_SUBFOLDERS})
  list(REMOVE_ITEM sources "" ${ARG_EXCEPT})
  wg_library(${name} SOURCES ${sources} DEPS ${ARG_DEPS})
endfunction()

# wg_link_as_is(target): no link-time optimisation of its own code. For tests, whose speed does not matter.
function(wg_link_as_is target)
  set_target_properties(${target} PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
  get_target_property(type ${target} TYPE)
  if(WG_LTO AND type STREQUAL "EXECUTABLE") # the libraries still need it
    target_link_options(${target} PRIVATE $<IF:$<C_COMPILER_ID:GNU>,-flto=auto,-flto>)
  elseif(WG_LLD AND CMAKE_C_COMPILER_ID STREQUAL "Clang" AND type STREQUAL "EXECUTABLE")
    target_link_options(${target} PRIVATE -fuse-ld=lld LINKER:--as-needed)
  endif()
endfunction()

# wg_unit_test(name target argument...): a C test program. Without WG_UNIT_TESTS it is only built on request.
function(wg_unit_test name target)
  add_test(NAME ${name} COMMAND ${target} ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES TIMEOUT 120 LABELS unit)
  add_dependencies(unit_tests ${target})
  if(NOT WG_UNIT_TESTS)
    set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    set_tests_properties(${name} PROPERTIES DISABLED ON)
  endif()
endfunction()

# wg_test_sources(variable f.c ...): the sources of a test program. Harnesses, which dozens of programs have in
# common, are compiled once. Optimising the rest takes longer than running it.
function(wg_test_sources variable)
  set(sources "")
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE relative)
    if(NOT relative MATCHES "^tests/(lib/.*|.*/(harness|judge_world|models|fake_log))[.]c$")
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS $<$<NOT:$<BOOL:${WG_FUZZ}>>:-O0>)
      list(APPEND sources ${source})
      continue()
    endif()
    string(MAKE_C_IDENTIFIER ${relative} harness)
    if(NOT TARGET ${harness})
      add_library(${harness} OBJECT ${source})
      target_include_directories(${harness} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
      target_link_libraries(${harness} PRIVATE wg_base PkgConfig::CMOCKA)
      set_target_properties(${harness} PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    endif()
    list(APPEND sources $<TARGET_OBJECTS:${harness}>)
  endforeach()
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# wg_test(name SOURCES f.c ... DEPS target ...): one cmocka program, one ctest entry.
function(wg_test name)
  cmake_parse_arguments(ARG "" "TIMEOUT" "SOURCES;DEPS" ${ARGN})
  wg_test_sources(sources ${ARG_SOURCES})
  add_executable(test_${name} ${sources})
  target_include_directories(test_${name} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(test_${name} PRIVATE ${ARG_DEPS} PkgConfig::CMOCKA)
  wg_link_as_is(test_${name})
  wg_unit_test(${name} test_${name})
  if(ARG_TIMEOUT)
    set_tests_properties(${name} PROPERTIES TIMEOUT ${ARG_TIMEOUT})
  endif()
endfunction()

add_subdirectory(engine)
add_subdirectory(sim/base) # exporters and reports use it too
add_subdirectory(exporters)
add_subdirectory(reports)
add_subdirectory(sim)
get_property(libraries GLOBAL PROPERTY WG_LIBRARIES)
if(WG_QUICK_BUILD)
  # Tests spend their time in these. The others compile two to five times as fast without optimisation.
  set(busy sim_base sim_cluster sim_judges sim_sink_model sim_story sim_world wg_base wg_codec wg_engine
           wg_exporter_common wg_exporting wg_journal wg_logstream wg_processing wg_raft wg_state wg_stream)
  foreach(library ${libraries} sim_search_engine)
    if(NOT library IN_LIST busy)
      target_compile_options(${library} PRIVATE -O0)
    endif()
  endforeach()
  wg_link_as_is(waggle)
endif()
if(WG_LTO AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT WG_PROFILE)
  # The first build is a user's first wait, so only the inner loops of a run get -O3.
  foreach(library sim_exporter_host sim_faults sim_judges sim_observers sim_operator sim_run sim_search_checks
                  sim_services sim_storage_checks sim_story sim_tools_formats sim_workload wg_audit wg_backup wg_dumps
                  wg_exporter_camunda wg_exporter_elasticsearch wg_exporter_rdbms wg_feel wg_import wg_processing
                  wg_snapshot)
    target_compile_options(${library} PRIVATE -O2)
  endforeach()
  file(GLOB inner_loops sim/judges/*.c sim/judges/models/*.c)
  set_source_files_properties(${inner_loops} TARGET_DIRECTORY sim_judges PROPERTIES COMPILE_OPTIONS -O3)
  # These work before and after a run, or mostly wait for other processes.
  foreach(library sim_capacity sim_cli sim_cli_reference sim_database sim_deployment sim_file_faults sim_live
                  sim_kit_target sim_kit_cases sim_kit_findings sim_kit_summary sim_kit_card sim_kit_fuzzer
                  sim_os sim_real_sink sim_scenario sim_scenario_bpmn sim_secrets sim_shrink sim_spring sim_store
                  sim_swarm sim_sweep sim_tcp_proxy sim_tools_backup sim_wire wg_exporter_loader wg_exporter_process
                  wg_html wg_reports)
    target_compile_options(${library} PRIVATE -O1)
    set_target_properties(${library} PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
  endforeach()
endif()
if(WG_UNITY)
  include(packaging/unity.cmake)
  set(grouped ${libraries} sim_search_engine)
  if(WG_UNIT_TESTS AND PROJECT_IS_TOP_LEVEL) # some link only a part of these, and replace the rest
    list(REMOVE_ITEM grouped sim_run wg_backup wg_logstream wg_snapshot)
  endif()
  wg_unity(${grouped})
endif()
list(TRANSFORM libraries REPLACE ".+" "$<TARGET_FILE:\\0>")
set_property(GLOBAL PROPERTY WG_PRODUCT_LIBRARIES ${libraries})
add_subdirectory(packaging)
if(PROJECT_IS_TOP_LEVEL AND NOT (CMOCKA_FOUND AND Python3_EXECUTABLE))
  message(STATUS "The tests need cmocka and Python 3 (see script/bootstrap): building only the program")
elseif(PROJECT_IS_TOP_LEVEL)
  enable_testing()
  add_custom_target(unit_tests)
  include_directories(engine) # tests may use internal headers
  add_subdirectory(tests)
  add_subdirectory(bench EXCLUDE_FROM_ALL)
  add_subdirectory(fuzz)
endif()
