package cli

import (
	"testing"
	"testing/fstest"

	"github.com/spf13/pflag"
)

func TestMemoryIn(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct {
		files map[string]string
		want  uint64
	}{
		"a machine alone": {nil, 8 * gib},
		"version 2": {map[string]string{"proc/self/cgroup": "0::/ci/job\n",
			"sys/fs/cgroup/ci/job/memory.max": "2147483648\n"}, 2 * gib},
		"a group around it": {map[string]string{"proc/self/cgroup": "0::/ci/job\n",
			"sys/fs/cgroup/ci/job/memory.max": "max\n", "sys/fs/cgroup/ci/memory.max": "3221225472\n"}, 3 * gib},
		"a container": {map[string]string{"proc/self/cgroup": "0::/\n",
			"sys/fs/cgroup/memory.max": "1073741824\n"}, gib},
		"a container with the host's path": {map[string]string{"proc/self/cgroup": "5:cpu,memory:/docker/1f\n0::/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1073741824\n"}, gib},
		"a path out of the namespace": {map[string]string{"proc/self/cgroup": "0::/../../x\n",
			"sys/fs/cgroup/x/memory.max": "1073741824\n"}, gib},
		"version 1 without a limit": {map[string]string{"proc/self/cgroup": "4:memory:/user\n",
			"sys/fs/cgroup/memory/user/memory.limit_in_bytes": "9223372036854771712\n"}, 8 * gib},
		"another controller": {map[string]string{"proc/self/cgroup": "4:memory_x:/user\n3:cpu:/user\n",
			"sys/fs/cgroup/memory/user/memory.limit_in_bytes": "1\n"}, 8 * gib},
		"a group alone": {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "1073741824"}, gib},
		"nonsense": {map[string]string{"proc/self/cgroup": "x\n::\n0::\n\n:::::",
			"sys/fs/cgroup/memory.max": "-3\n"}, 8 * gib},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := memoryIn(root, 8*gib); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
	if got, want := shareOf(10*gib), int64(8*gib); got != want {
		t.Errorf("share: got %d, want %d", got, want)
	}
}

// TestDefaultMemory checks that searches have a memory limit by default.
func TestDefaultMemory(t *testing.T) {
	fs := &pflag.FlagSet{}
	s := newSearcher(&app{}, fs)
	got := s.options.MaxMemory
	if got != DefaultMemory() || got < 1<<20 {
		t.Errorf("by default: got %d, want %d", got, DefaultMemory())
	}
	_ = fs.Set("max-memory", "1KiB")
	if got := s.options.MaxMemory; got != 1024 {
		t.Errorf("given: got %d, want 1024", got)
	}
}
