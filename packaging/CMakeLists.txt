# What an exporter's author needs: the command, the header, a template to copy, the manual.
# In a project that fetches Waggle the targets and the functions are all there is.
configure_file(../engine/include/waggle/exporter.h include/waggle/exporter.h COPYONLY)
add_library(waggle_exporter INTERFACE)
target_include_directories(waggle_exporter INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_BINARY_DIR}/include>)
add_library(waggle::exporter ALIAS waggle_exporter)
add_executable(waggle::waggle ALIAS waggle)
# Users link this library with their own compiler, so it must be plain object code.
set(sources child.c failures.c harness.c seeded_test.c texts.c)
list(TRANSFORM sources PREPEND ../exporters/harness/)
add_library(waggle_harness STATIC ${sources})
target_compile_definitions(waggle_harness PRIVATE _GNU_SOURCE)
set_target_properties(waggle_harness PROPERTIES OUTPUT_NAME waggle-harness EXPORT_NAME harness)
get_target_property(options waggle_harness COMPILE_OPTIONS)
list(FILTER options EXCLUDE REGEX "sanitize|coverage|profile")
set_target_properties(waggle_harness PROPERTIES COMPILE_OPTIONS "${options};-fexceptions")
target_include_directories(waggle_harness PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/exporters/harness>)
target_compile_definitions(waggle_harness INTERFACE "WG_HARNESS_PROGRAM=\"$<TARGET_FILE:$<TARGET_NAME:waggle>>\"")
add_library(waggle::harness ALIAS waggle_harness)
add_dependencies(waggle waggle_harness) # the package needs both
include(waggle-add-exporter.cmake)
include(waggle-add-test.cmake)
if(NOT PROJECT_IS_TOP_LEVEL)
  # That project may also name the program in a plain add_test.
  function(_waggle_build_program_if_testing)
    if(CMAKE_TESTING_ENABLED)
      _waggle_build_program()
    endif()
  endfunction()
  cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL _waggle_build_program_if_testing)
  return()
endif()

include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

install(FILES ${PROJECT_BINARY_DIR}/waggle.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${PROJECT_BINARY_DIR}/waggle.bash RENAME waggle
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)

# For CMake and for pkg-config. From lib/pkgconfig up to the prefix, so that the installed tree may be moved.
file(RELATIVE_PATH WG_PC_UP /${CMAKE_INSTALL_LIBDIR}/pkgconfig /)
configure_file(waggle-exporter.pc.in waggle-exporter.pc @ONLY)
configure_file(waggle-harness.pc.in waggle-harness.pc @ONLY)
include(clang-runtimes.cmake)
wg_clang_runtimes(WG_CLANG_RUNTIMES)
configure_file(waggle-fuzz.pc.in waggle-fuzz.pc @ONLY)
set(config ${CMAKE_INSTALL_LIBDIR}/cmake/waggle)
configure_package_config_file(waggle-config.cmake.in waggle-config.cmake INSTALL_DESTINATION ${config}
                              NO_SET_AND_CHECK_MACRO NO_CHECK_REQUIRED_COMPONENTS_MACRO)
write_basic_package_version_file(waggle-config-version.cmake COMPATIBILITY SameMajorVersion)
set_target_properties(waggle_exporter PROPERTIES EXPORT_NAME exporter)
install(TARGETS waggle waggle_exporter waggle_harness EXPORT waggle-targets ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}
        RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
install(EXPORT waggle-targets NAMESPACE waggle:: DESTINATION ${config})
set(package_files waggle-add-exporter.cmake waggle-add-test.cmake ${CMAKE_CURRENT_BINARY_DIR}/waggle-config.cmake
                  ${CMAKE_CURRENT_BINARY_DIR}/waggle-config-version.cmake)
install(FILES ${package_files} DESTINATION ${config})
# find_package searches the folders on PATH, so it also finds a build that is not installed.
export(EXPORT waggle-targets NAMESPACE waggle:: FILE ${PROJECT_BINARY_DIR}/waggle-targets.cmake)
foreach(file ${package_files})
  configure_file(${file} ${PROJECT_BINARY_DIR} COPYONLY)
endforeach()
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/waggle-exporter.pc ${CMAKE_CURRENT_BINARY_DIR}/waggle-fuzz.pc
              ${CMAKE_CURRENT_BINARY_DIR}/waggle-harness.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)

set(top ${PROJECT_SOURCE_DIR})
install(FILES ${top}/engine/include/waggle/exporter.h ${top}/exporters/harness/waggle/harness.h
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/waggle)
# Each language beside the template in C, so that `cp FOLDER/* .` copies one.
install(DIRECTORY ${top}/exporters/template DESTINATION ${CMAKE_INSTALL_DATADIR}/waggle
        REGEX "/template/(python|python-sqlite|javascript|go|java|java-postgresql|c|c-sqlite)$" EXCLUDE)
foreach(language python javascript go)
  install(DIRECTORY ${top}/exporters/template/${language} DESTINATION ${CMAKE_INSTALL_DATADIR}/waggle)
endforeach()
install(DIRECTORY ${top}/exporters/java-host DESTINATION ${CMAKE_INSTALL_DATADIR}/waggle
        USE_SOURCE_PERMISSIONS PATTERN target EXCLUDE)
install(DIRECTORY ${top}/scenarios sample-backup DESTINATION ${CMAKE_INSTALL_DATADIR}/waggle)
install(DIRECTORY sweeps DESTINATION ${CMAKE_INSTALL_DATADIR}/waggle USE_SOURCE_PERMISSIONS)
install(FILES ${top}/README.md ${top}/CHANGELOG.md ${top}/CONTRIBUTING.md ${top}/LICENSE copyright
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
# The notices of the libraries that are linked into the program, where Debian keeps them.
install(FILES /usr/share/doc/libyaml-dev/copyright RENAME libyaml.copyright DESTINATION ${CMAKE_INSTALL_DOCDIR} OPTIONAL)
install(FILES /usr/share/doc/libmd-dev/copyright RENAME libmd.copyright DESTINATION ${CMAKE_INSTALL_DOCDIR} OPTIONAL)
install(FILES /usr/share/doc/libjansson-dev/copyright RENAME jansson.copyright DESTINATION ${CMAKE_INSTALL_DOCDIR}
        OPTIONAL)
install(DIRECTORY ${top}/docs DESTINATION ${CMAKE_INSTALL_DOCDIR}
        FILES_MATCHING PATTERN "*.md" PATTERN "*.png" PATTERN "*.yaml")

# `cpack` in the build folder makes a .deb and a .tar.gz.
set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PACKAGE_CONTACT "Waggle maintainers")
set(CPACK_PACKAGE_DESCRIPTION "Waggle simulates a cluster in virtual time, injects faults, and checks what exporters
received and what the log kept. It includes the header, templates and scenarios for
exporter authors.")
set(CPACK_RESOURCE_FILE_LICENSE ${top}/LICENSE)
set(CPACK_STRIP_FILES ON)
string(TOLOWER waggle-${PROJECT_VERSION}-${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR} CPACK_PACKAGE_FILE_NAME)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# Loaded when a command first needs them, so no tool can see them.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "libxml2 | libxml2-16")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "libcurl4, libssl3, libzstd1, zlib1g, libmicrohttpd12, liblsan0, libsqlite3-0")
# For Java exporters, and for `sink.database`.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "java${WG_NEEDS_JAVA}-sdk-headless, libpq5, libmariadb3, \
libhiredis0.14 | libhiredis1.1.0, libmongoc-1.0-0 | libmongoc2-2, librdkafka1")
configure_file(archive/README.txt.in README.txt @ONLY)
set(CPACK_WAGGLE_ARCHIVE_FILES ${CMAKE_CURRENT_BINARY_DIR}/README.txt
                               ${CMAKE_CURRENT_SOURCE_DIR}/archive/check-requirements)
set(CPACK_WAGGLE_HOST_BUILDER ${top}/exporters/java-host/build)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/archive/add-files.cmake
                            ${CMAKE_CURRENT_SOURCE_DIR}/add-java-host.cmake)
include(CPack)
