SYSTEM := consul
include ../../common.mk
