# The Terraform module of deploy/, planned and applied with a stand-in for the AWS provider.
# Debian has no terraform, so this test belongs to `make test-all`.
find_program(TERRAFORM NAMES $ENV{RAFTPERF_TEST_TERRAFORM} terraform tofu)
if(TERRAFORM AND RAFTPERF_GO_ENV)
  raftperf_go_test(deploy BUILT_BY e2e-tests GO ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/tools/go)
else()
  raftperf_skipped(deploy "needs Go 1.21 or newer, and terraform or tofu")
endif()
