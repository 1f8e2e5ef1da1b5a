//go:build vendor_yields

package modeltest

// This file is never compiled. Its import makes go mod vendor copy the command together with this package.
import _ "mc/modeltest/yields"
