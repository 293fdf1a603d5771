# Run by cpack. With the prebuilt Java host, users of a package need neither Maven nor a network.
file(GLOB script ${CPACK_TEMPORARY_DIRECTORY}/share/waggle/java-host/build
                 ${CPACK_TEMPORARY_DIRECTORY}/usr/share/waggle/java-host/build)
cmake_path(GET script PARENT_PATH copy)
execute_process(COMMAND ${CPACK_WAGGLE_HOST_BUILDER} --prebuild ${copy} RESULT_VARIABLE failed)
if(failed)
  message(WARNING "The package has no prebuilt Java host, so the first JAR will need Maven")
endif()
