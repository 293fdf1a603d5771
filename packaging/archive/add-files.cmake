# Run by cpack. A .deb declares its dependencies; the archive needs files that explain them.
if(CPACK_GENERATOR STREQUAL "TGZ")
  file(COPY ${CPACK_WAGGLE_ARCHIVE_FILES} DESTINATION ${CPACK_TEMPORARY_DIRECTORY})
endif()
