# The kit for servers in Rust, and how these are built: raftperf_rust_system(NAME [OTHER...]) makes
# raftperf-NAME-server of systems/NAME/server. The OTHER systems run the same program.
# Internal cache entries are also seen where the function is called.
set(RAFTPERF_CARGO_NEEDED 1.88 CACHE INTERNAL "")
find_program(RAFTPERF_CARGO cargo HINTS $ENV{HOME}/.cargo/bin)
if(RAFTPERF_CARGO)
  execute_process(COMMAND ${RAFTPERF_CARGO} --version OUTPUT_VARIABLE cargo_version ERROR_QUIET)
  string(REGEX MATCH "[0-9.]+" cargo_version "${cargo_version}")
endif()
if(NOT RAFTPERF_CARGO OR cargo_version VERSION_LESS RAFTPERF_CARGO_NEEDED)
  function(raftperf_rust_system)
    foreach(system ${ARGN})
      raftperf_system(${system}
        NEEDS "cargo ${RAFTPERF_CARGO_NEEDED} or newer: apt-get install cargo-web rustc-web")
    endforeach()
  endfunction()
  unset(RAFTPERF_CARGO CACHE)  # The next configuration may find a newer one.
  return()
endif()

# raftperf_cargo_test(NAME SYSTEM DIRECTORY): the tests of the package in DIRECTORY, which are built
# with SYSTEM's. They have the servers' settings, so that no dependency compiles again.
function(raftperf_cargo_test name system directory)
  set(test ${CMAKE_COMMAND} -E env CARGO=${RAFTPERF_CARGO} ${CMAKE_SOURCE_DIR}/wire/rust/cargo
    test --release --locked --quiet --target-dir ${CMAKE_BINARY_DIR}/cargo
    --manifest-path ${directory}/Cargo.toml ${ARGN})
  if(NOT TARGET ${name}-build)
    add_custom_target(${name}-build COMMAND ${test} --no-run USES_TERMINAL VERBATIM)
    raftperf_tool_test(${name} TIMEOUT 900 COMMAND ${test})
  endif()
  add_dependencies(system-${system}-tests ${name}-build)
endfunction()

function(raftperf_rust_system name)
  set(program raftperf-${name}-server)
  set(kit ${CMAKE_SOURCE_DIR}/wire/rust)
  set(source "")
  foreach(system ${ARGV})
    if(system IN_LIST RAFTPERF_SOURCE_SYSTEMS)
      set(source ${RAFTPERF_SOURCE})
    endif()
  endforeach()
  # Always asked: cargo knows best what has changed.
  add_custom_target(${program}
    COMMAND ${CMAKE_COMMAND} -E env CARGO=${RAFTPERF_CARGO} ${kit}/build
      ${CMAKE_CURRENT_SOURCE_DIR}/server ${CMAKE_BINARY_DIR}/${program} ${CMAKE_BINARY_DIR}/cargo
      ${source}
    USES_TERMINAL VERBATIM)
  foreach(system ${ARGV})
    raftperf_system(${system} TARGETS ${program})
  endforeach()
  # The kit's tests are small, and not worth optimising.
  raftperf_cargo_test(${name}.kit ${name} ${kit}
    --config profile.release.package.raftperf-wire.opt-level=0)
endfunction()
