SYSTEM := ratis
include ../../common.mk
