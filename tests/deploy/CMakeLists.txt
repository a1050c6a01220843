# The Terraform module of deploy/. The Makefile's targets run with the real AWS provider against moto,
# and the other tests with a stand-in. Debian has no terraform, so this test belongs to `make test-all`.
find_program(TERRAFORM NAMES $ENV{RAFTPERF_TEST_TERRAFORM} terraform tofu)
if(TERRAFORM AND RAFTPERF_GO_ENV)
  raftperf_go_test(deploy BUILT_BY e2e-tests TIMEOUT 900 GO ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/tools/go)
else()
  raftperf_skipped(deploy "needs Go 1.21 or newer, and terraform or tofu")
endif()
if(NOT EXISTS "$ENV{RAFTPERF_TEST_SERVERS}/plugins/registry.terraform.io/hashicorp/aws/5.100.0")
  raftperf_skipped(deploy.provider "needs conda-forge's terraform-provider-aws=5.100 and moto in $RAFTPERF_TEST_SERVERS")
endif()
