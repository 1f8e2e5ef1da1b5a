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
	var pcs [8]uintptr // few functions of this package call each other
	for _, pc := range pcs[:runtime.Callers(2, pcs[:])] {
		if isOutside(pc) {
			return machine.Site(pc)
		}
	}
	return 0
}

// outside caches isOutside, which would otherwise take a large part of the time to build a machine.
var outside sync.Map

// isOutside reports whether pc is outside this package. Its tests count as outside.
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
