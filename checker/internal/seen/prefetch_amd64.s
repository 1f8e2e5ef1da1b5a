//go:build !race

#include "textflag.h"

// func prefetch(slots *uint64, at []int)
TEXT ·prefetch(SB), NOSPLIT, $0-32
	MOVQ slots+0(FP), AX
	MOVQ at_base+8(FP), BX
	MOVQ at_len+16(FP), CX
	JMP  test

next:
	MOVQ (BX), DX
	PREFETCHT0 (AX)(DX*8)
	ADDQ $8, BX
	DECQ CX

test:
	TESTQ CX, CX
	JNZ   next
	RET
