package model

import (
	"reflect"
	"runtime"
	"strings"
	"sync"

	"mc/internal/machine"
)

// outsideCaller returns the site of the nearest caller outside this package, or 0 if there is none.
func outsideCaller() machine.Site {
	var pcs [8]uintptr                                    // few functions of this package call each other
	for _, pc := range pcs[:runtime.Callers(2, pcs[:])] { // 2 skips runtime.Callers and this function
		if isOutside(pc) {
			return machine.Site(pc)
		}
	}
	return 0
}

// outside contains results of isOutside. Finding the function of a program counter takes a
// large part of the time to build a machine.
var outside sync.Map

// isOutside reports whether the program counter pc is outside package model. The tests of this package count as
// outside. The results are cached.
func isOutside(pc uintptr) bool {
	if known, ok := outside.Load(pc); ok {
		return known.(bool)
	}
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	thisPackage := reflect.TypeFor[Config]().PkgPath()
	result := machine.Site(pc).Package() != thisPackage || strings.HasSuffix(frame.File, "_test.go")
	outside.Store(pc, result)
	return result
}
