# `make package`: a Debian package of the tool and of every server that is built here. All of it is
# in one folder, since the tool looks for its files beside itself (src/commands/cli/command.cc); /usr/bin has
# a link. CMake runs this file twice: as part of the build's description, and as CPack's
# configuration, when the servers have been built.
if(CPACK_GENERATOR)
  # Packages that the servers need and no library tells of, as a Java runtime. Not those that only
  # provide another project's program, as etcd: Debian starts a service with them.
  execute_process(COMMAND ${CPACK_RAFTPERF_BUILD}/raftperf systems --json OUTPUT_VARIABLE systems
    COMMAND_ERROR_IS_FATAL ANY)
  string(JSON count LENGTH "${systems}")
  set(needed iproute2 nftables)  # for network faults
  foreach(i RANGE 1 ${count})
    math(EXPR i "${i} - 1")
    string(JSON built GET "${systems}" ${i} built)
    string(JSON packages GET "${systems}" ${i} packages)
    string(JSON executable GET "${systems}" ${i} executable)
    string(REGEX MATCHALL "[a-z0-9][a-z0-9.+| -]*" packages "${packages}")
    string(FIND "${executable}" "${CPACK_RAFTPERF_BUILD}/raftperf-" ours_at)
    if(built AND ours_at EQUAL 0)
      list(APPEND needed ${packages})
    endif()
  endforeach()
  if(EXISTS ${CPACK_RAFTPERF_BUILD}/raftperf-mpi.so)
    list(APPEND needed openmpi-bin)  # for --client-hosts
  endif()
  list(REMOVE_DUPLICATES needed)
  list(JOIN needed ", " CPACK_DEBIAN_PACKAGE_RECOMMENDS)
  return()
endif()

set(home lib/raftperf)
install(CODE "set(build ${CMAKE_BINARY_DIR})\nset(home ${home})")
install(CODE [[
  set(usr ${CMAKE_INSTALL_PREFIX})
  file(GLOB programs ${build}/raftperf ${build}/raftperf-* ${build}/etcd ${build}/etcd.version)
  list(FILTER programs EXCLUDE REGEX microbench)
  if(EXISTS ${build}/aeron/lib)
    file(INSTALL ${build}/aeron/lib DESTINATION ${usr}/${home}/aeron)
  else()
    list(FILTER programs EXCLUDE REGEX aeron)
  endif()
  file(INSTALL ${programs} DESTINATION ${usr}/${home} USE_SOURCE_PERMISSIONS)

  set(root $ENV{DESTDIR}${usr})
  file(MAKE_DIRECTORY ${root}/bin ${root}/share/man/man1 ${root}/share/bash-completion/completions)
  file(CREATE_LINK ../${home}/raftperf ${root}/bin/raftperf SYMBOLIC)
  file(MAKE_DIRECTORY ${root}/share/doc/raftperf)
  foreach(name README.md CHANGELOG.md CONTRIBUTING.md LICENSE .env.example docs examples sweep systems wire)
    file(CREATE_LINK ../../../${home}/${name} ${root}/share/doc/raftperf/${name} SYMBOLIC)
  endforeach()
  execute_process(COMMAND ${build}/raftperf manual COMMAND gzip -9n
    OUTPUT_FILE ${root}/share/man/man1/raftperf.1.gz COMMAND_ERROR_IS_FATAL ANY)
  # The tool itself says what can follow: it has the table of options.
  file(WRITE ${root}/share/bash-completion/completions/raftperf
    "complete -o default -C 'raftperf complete' raftperf\n")
]])
install(DIRECTORY ${CMAKE_BINARY_DIR}/report-page DESTINATION ${home})
install(DIRECTORY sweep DESTINATION ${home} FILES_MATCHING PATTERN *.toml PATTERN *.csv)
# The documentation keeps the source tree's layout, so that its relative links work.
file(GLOB pages RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS *.md LICENSE .env.example
  wire/*.md wire/*/*.md systems/*.md systems/*/*.md systems/*/*.toml)
foreach(file IN LISTS pages)
  cmake_path(GET file PARENT_PATH folder)
  install(FILES ${file} DESTINATION ${home}/${folder})
endforeach()
install(DIRECTORY docs DESTINATION ${home})
file(GLOB scripts RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS systems/*/start)
foreach(file IN LISTS scripts)
  cmake_path(GET file PARENT_PATH folder)
  install(PROGRAMS ${file} DESTINATION ${home}/${folder})
endforeach()
install(PROGRAMS tools/dotenv tools/node-rtt DESTINATION ${home}/tools)
# The package has no source code, so links to it become plain text.
install(CODE "set(source ${CMAKE_SOURCE_DIR})")
install(CODE [[
  file(GLOB_RECURSE pages RELATIVE ${root}/${home} ${root}/${home}/*.md)
  foreach(page IN LISTS pages)
    get_filename_component(folder ${page} DIRECTORY)
    file(READ ${root}/${home}/${page} text)
    string(REGEX MATCHALL "\\([A-Za-z0-9_./-]+\\)" targets "${text}")
    list(TRANSFORM targets REPLACE "[()]" "")
    foreach(target IN LISTS targets)
      if(EXISTS ${source}/${folder}/${target} AND NOT EXISTS ${root}/${home}/${folder}/${target})
        string(REGEX REPLACE "\\[([^[]*)\\]\\(${target}\\)" "\\1" text "${text}")
      endif()
    endforeach()
    file(WRITE ${root}/${home}/${page} "${text}")
  endforeach()
]])
install(FILES LICENSE DESTINATION share/doc/raftperf RENAME copyright)
# Of what is linked statically.
install(FILES ${CMAKE_BINARY_DIR}/_deps/hdr_histogram/package/HdrHistogram_c/LICENSE.txt
  DESTINATION share/doc/raftperf RENAME HdrHistogram.licence OPTIONAL)
install(FILES /usr/share/doc/node-llhttp/copyright
  DESTINATION share/doc/raftperf RENAME llhttp.licence OPTIONAL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME raftperf)
set(CPACK_PACKAGE_CONTACT "The raftperf authors")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "measure how much load Raft clusters sustain")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION utils)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_LIST_FILE})
set(CPACK_RAFTPERF_BUILD ${CMAKE_BINARY_DIR})
include(CPack)
