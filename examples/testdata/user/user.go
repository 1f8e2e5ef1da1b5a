// Package user is code that somebody tests with modeltest.Concurrent.
package user

import "sync/atomic"

// Lose adds 1, unless two calls overlap.
func Lose(n *atomic.Int32) { n.Store(n.Load() + 1) }

// Add adds 1.
func Add(n *atomic.Int32) { n.Add(1) }
