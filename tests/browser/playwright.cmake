# Fetches playwright-core into DIR when the tests are built, so that other builds do not need it.
cmake_minimum_required(VERSION 3.22)
include(${CMAKE_CURRENT_LIST_DIR}/../../cmake/NpmPackage.cmake)
npm_package(${DIR} NAME playwright-core VERSION 1.61.1 FILES *
  SHA256 3740bba3a3e93b4c7bd7c0f6e3c0e5f8cdce498bef13511e4d534cc99a8ce198)
