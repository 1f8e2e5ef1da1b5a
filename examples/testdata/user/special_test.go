//go:build special

package user

import "testing"

func TestSpecial(t *testing.T) { test(t, Add) }
