//go:build !race

#include "textflag.h"

// func prefetch(slots *uint64, at []int)
TEXT ·prefetch(SB), NOSPLIT, $0-32
	MOVD slots+0(FP), R0
	MOVD at_base+8(FP), R1
	MOVD at_len+16(FP), R2
	B    test

next:
	MOVD.P 8(R1), R3
	ADD    R3<<3, R0, R3
	PRFM   (R3), PLDL1KEEP
	SUB    $1, R2

test:
	CBNZ R2, next
	RET
