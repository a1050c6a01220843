find_package(tomlplusplus REQUIRED)
raftperf_src_library(USES loadgen LINKS OpenSSL::Crypto ZLIB::ZLIB tomlplusplus::tomlplusplus)
target_compile_definitions(raftperf_nodes PUBLIC TOML_HEADER_ONLY=0)
raftperf_glob(sources tests host config cluster)
raftperf_cold(${sources})
include(AptInstall)

add_executable(description-reference EXCLUDE_FROM_ALL config/main.cc)
target_link_libraries(description-reference PRIVATE raftperf_nodes raftperf_nodes_private)

raftperf_test(nodes SOURCES ${tests} USES raftperf_nodes raftperf_cluster_fixture)
