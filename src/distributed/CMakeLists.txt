raftperf_layer(distributed USES cereal::cereal raftperf_loadgen raftperf_check)

# For --client-hosts.
pkg_check_modules(MPI IMPORTED_TARGET ompi-c)
if(MPI_FOUND)
  add_library(raftperf-mpi MODULE mpi_plugin.cc)
  target_link_libraries(raftperf-mpi PRIVATE PkgConfig::MPI)
  target_include_directories(raftperf-mpi PRIVATE ${CMAKE_SOURCE_DIR}/src)
  target_compile_definitions(raftperf-mpi PRIVATE OMPI_SKIP_MPICXX)  # Its old C++ interface.
  add_library(raftperf-mpi-bind MODULE bind_plugin.cc)
  target_include_directories(raftperf-mpi-bind PRIVATE ${CMAKE_SOURCE_DIR}/src)
  # It is loaded into the machine's own programs, so it must need only the C library.
  target_compile_options(raftperf-mpi-bind PRIVATE -fno-exceptions -fno-sanitize=all)
  target_link_options(raftperf-mpi-bind PRIVATE -Wl,--as-needed -fno-sanitize=all)
  add_dependencies(raftperf-mpi raftperf-mpi-bind)
  set_target_properties(raftperf-mpi raftperf-mpi-bind PROPERTIES
    PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endif()
