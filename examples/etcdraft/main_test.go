package main

import (
	"os/exec"
	"testing"
)

func TestClaims(t *testing.T) {
	if out, err := exec.Command("go", "run", ".", "claims").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
