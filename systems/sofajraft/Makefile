SYSTEM := sofajraft
include ../../common.mk
