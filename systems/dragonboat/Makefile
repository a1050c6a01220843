SYSTEM := dragonboat
include ../../common.mk
