# The report's page in headless Chromium. playwright-core drives the installed browser; it
# brings none of its own. Newer versions than this one need Node 20; Debian 12 has 18.
find_program(NODE node)
find_program(CHROMIUM NAMES chromium chromium-browser google-chrome)
if(NOT NODE)
  raftperf_skipped(browser "node is missing: apt-get install nodejs")
  return()
elseif(NOT CHROMIUM)
  raftperf_skipped(browser "no browser: apt-get install chromium")
  return()
elseif(RAFTPERF_SANITIZE)
  return()  # nothing of it is ours to sanitize
endif()

set(playwright ${CMAKE_BINARY_DIR}/_deps/playwright)
add_custom_target(playwright
  COMMAND ${CMAKE_COMMAND} -DDIR=${playwright} -P ${CMAKE_CURRENT_SOURCE_DIR}/playwright.cmake)
add_dependencies(e2e-tests playwright)
raftperf_tool_test(browser
  COMMAND ${CMAKE_COMMAND} -E env RAFTPERF=$<TARGET_FILE:raftperf> CHROMIUM=${CHROMIUM}
    PLAYWRIGHT=${playwright}/package ${NODE} --test failure_page_test.mjs report_test.mjs run_page_test.mjs)
set_tests_properties(browser PROPERTIES PROCESSORS 3)  # a core, as in tests/e2e/scheduling.cmake
