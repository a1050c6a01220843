# Read by CTest: which end-to-end tests need more than their share of the machine.
foreach(test IN LISTS e2e_test_TESTS fleet_e2e_test_TESTS)
  # A core has room for three tests of libraft or the stub. Other servers and a fleet's ssh need more,
  # and three JVMs that start need more than a core. Starved clusters hold elections that no test expects.
  if(test MATCHES "[Zz]ookeeper|[Aa]eron|sofajraft|ratis|SizesEtcd")
    set_tests_properties("${test}" PROPERTIES PROCESSORS 4)
  elseif(test MATCHES "^fleet_e2e|[Ee]tcd|[Cc]onsul|[Oo]penraft|hashicorp|dragonboat|raft_rs")
    set_tests_properties("${test}" PROPERTIES PROCESSORS 2)
  endif()
  # On a starved machine the admission checks lengthen their runs.
  if(test MATCHES "Of/Conformance")
    set_tests_properties("${test}" PROPERTIES TIMEOUT 900)
  endif()
endforeach()
