# The Terraform module of deploy/, planned and applied with a stand-in for the AWS provider.
# Debian has no terraform, so this test belongs to `make test-deep`.
find_program(TERRAFORM NAMES $ENV{RAFTPERF_TEST_TERRAFORM} terraform tofu)
if(TERRAFORM AND RAFTPERF_GO_ENV)
  raftperf_tool_test(deploy LABEL deep COMMAND ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/tools/go test -count=1 .)
  set_tests_properties(deploy PROPERTIES COST 60)  # The longest of its suite starts first.
else()
  raftperf_skipped(deploy "needs Go 1.21 or newer, and terraform or tofu" deep)
endif()
