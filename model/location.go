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

// isOutside reports whether pc belongs to another package or to a test.
func isOutside(pc uintptr) bool {
	if known, ok := outside.Load(pc); ok {
		return known.(bool)
	}
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	is := machine.Site(pc).Package() != reflect.TypeFor[Config]().PkgPath() || strings.HasSuffix(f.File, "_test.go")
	outside.Store(pc, is)
	return is
}
