# Each folder has a target system-<name>, which builds all that a run of it needs, or says what
# is missing here. Servers in other languages are built by that target only.
include(AsyncProfiler)
add_subdirectory(common)
raftperf_subdirectories(. EXCEPT common)
