# The checker behind --check linearizable. wire/go finds the Go toolchain.
if(NOT RAFTPERF_GO_COMMAND)
  raftperf_skipped(linearizability.go "needs Go ${RAFTPERF_GO_NEEDED} or newer" unit)
  return()
endif()

add_custom_target(raftperf-linearizability ALL
  COMMAND ${RAFTPERF_GO_COMMAND} build -ldflags=-s -o ${CMAKE_BINARY_DIR}/raftperf-linearizability
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)
add_dependencies(e2e-tests raftperf-linearizability)
raftperf_go_test(linearizability.go LABEL unit BUILT_BY unit-tests core-tests GO ${RAFTPERF_GO_COMMAND})

# Porcupine is linked statically, so the package carries its licence.
install(CODE "
  execute_process(COMMAND \"${RAFTPERF_GO}\" list -m -f {{.Dir}} github.com/anishathalye/porcupine
    WORKING_DIRECTORY \"${CMAKE_CURRENT_SOURCE_DIR}\"
    OUTPUT_VARIABLE porcupine OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(INSTALL DESTINATION \"\${CMAKE_INSTALL_PREFIX}/share/doc/raftperf\" TYPE FILE OPTIONAL
    RENAME Porcupine.licence FILES \"\${porcupine}/LICENSE.md\")")
