package memorylimit

import (
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestShareOfSmallest(t *testing.T) {
	const gib = 1 << 30
	unknown := func() (uint64, error) { return 0, memlimit.ErrNoLimit }
	for name, c := range map[string]struct {
		system, container memlimit.Provider
		want              int64
	}{
		"no container":    {memlimit.Limit(10 * gib), unknown, 8 * gib},
		"small container": {memlimit.Limit(10 * gib), memlimit.Limit(5 * gib), 4 * gib},
		"large container": {memlimit.Limit(10 * gib), memlimit.Limit(20 * gib), 8 * gib},
		"container only":  {unknown, memlimit.Limit(5 * gib), 4 * gib},
		"both unknown":    {unknown, unknown, 0},
	} {
		if got := shareOfSmallest(c.system, c.container); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
