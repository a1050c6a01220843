// SPDX-License-Identifier: Apache-2.0
//
// std::string for the ASan build, whose other code is not optimised. Tests spend up to two fifths
// of their time in its members otherwise.
#include <string>

template class std::basic_string<char>;
