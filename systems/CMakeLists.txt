# Each folder has a target system-<name>, which builds all that a run of it needs, or says what
# is missing here. Servers in other languages are built by that target only.
add_subdirectory(common)
file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
list(FILTER lists EXCLUDE REGEX "/common/CMakeLists.txt$")
foreach(list IN LISTS lists)
  cmake_path(GET list PARENT_PATH directory)
  add_subdirectory(${directory})
endforeach()
