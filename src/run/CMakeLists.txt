find_package(cereal REQUIRED)
raftperf_src_library(USES loadgen nodes LINKS cereal::cereal)
raftperf_glob(sources tests observe fault groups diagnose check distributed plan measure)
list(REMOVE_ITEM sources fault/relay.cc)
raftperf_cold(${sources})
raftperf_hot(fault/relay.cc)  # It handles every packet between nodes.
add_subdirectory(check/porcupine)

raftperf_test(run SOURCES ${tests} USES raftperf_run PkgConfig::HTTPLIB)

# For --client-hosts.
pkg_check_modules(MPI IMPORTED_TARGET ompi-c)
if(MPI_FOUND)
  add_library(raftperf-mpi MODULE distributed/mpi_plugin.cc)
  target_link_libraries(raftperf-mpi PRIVATE PkgConfig::MPI)
  target_include_directories(raftperf-mpi PRIVATE . include ../common/include)
  target_compile_definitions(raftperf-mpi PRIVATE OMPI_SKIP_MPICXX)  # Its old C++ interface.
  add_library(raftperf-mpi-bind MODULE distributed/bind_plugin.cc)
  target_include_directories(raftperf-mpi-bind PRIVATE . include ../common/include)
  # It is loaded into the machine's own programs, so it must need only the C library.
  target_compile_options(raftperf-mpi-bind PRIVATE -fno-exceptions -fno-sanitize=all)
  target_link_options(raftperf-mpi-bind PRIVATE -Wl,--as-needed -fno-sanitize=all)
  add_dependencies(raftperf-mpi raftperf-mpi-bind)
  set_target_properties(raftperf-mpi raftperf-mpi-bind PROPERTIES
    PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endif()
