package memory

import "testing"

// TestReuse checks that released words are zero when they are used again, and that
// nobody else gets them meanwhile.
func TestReuse(t *testing.T) {
	const words = 1000
	for range 3 {
		a, b := Allocate(words), Allocate(words)
		for i := range words {
			if a[i] != 0 || b[i] != 0 {
				t.Fatalf("word %d: got %d and %d, want 0", i, a[i], b[i])
			}
			a[i], b[i] = 1, 2
		}
		for i := range words {
			if a[i] != 1 || b[i] != 2 {
				t.Fatalf("word %d: got %d and %d, want 1 and 2", i, a[i], b[i])
			}
		}
		Release(a)
		Release(b)
	}
}
