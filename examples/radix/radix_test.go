// Package radix finds hashicorp/go-immutable-radix#107 in v2.1.0: a transaction that inserts a key
// and then deletes its prefix does not wake those who watch another key with this prefix.
package radix

import (
	"testing"
	"time"

	iradix "github.com/hashicorp/go-immutable-radix/v2"

	"mc/model"
	"mc/modeltest"
)

const keys = 2

type Key uint8

func (k Key) path() []byte { return []byte{'/', 'a' + byte(k)} }

type Keys = model.Set[Key, uint8]

// State is a tree, a transaction, and who watches a key.
type State struct {
	Tree    Keys
	Next    Keys // the tree after the transaction
	Changed Keys // by the transaction
	Watched Keys
}

func spec(*model.Config) *model.Spec[State] {
	key := model.Below[Key]("key", keys)
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act1("Watch", key, func(s *State, k Key) bool { return s.Tree.Has(k) },
				func(s *State, k Key) { s.Watched.Add(k) }).By("watcher"),
			model.Act1("Insert", key, func(*State, Key) bool { return true }, func(s *State, k Key) {
				s.Next.Add(k)
				s.Changed.Add(k)
			}).By("writer"),
			model.Act("DeletePrefix", func(s *State) bool { return !s.Next.Empty() },
				func(s *State) { s.Changed, s.Next = s.Changed.Union(s.Next), Keys{} }).By("writer"),
			model.Act("Commit", func(*State) bool { return true },
				func(s *State) {
					s.Tree = s.Next
					s.Watched = s.Watched.Minus(s.Changed)
					s.Changed = Keys{}
				}).By("writer"),
		},
	}
}

type system struct {
	*iradix.Tree[int]
	txn     *iradix.Txn[int]
	watched [keys]<-chan struct{}
}

func (s *system) begin() {
	s.txn = s.Txn()
	s.txn.TrackMutate(true)
}

func (s *system) read() (r State) {
	for k, woken := range s.watched {
		select {
		case <-woken:
		default:
			if woken != nil {
				r.Watched.Add(Key(k))
			}
		}
	}
	return r
}

func TestTree(t *testing.T) {
	def := model.Define("tree", "a tree whose keys can be watched", spec)
	modeltest.Drive(t, def, modeltest.Adapter[*system, State]{
		Timeout: 5 * time.Minute, // only a hang reaches it
		New:     func(testing.TB, State) *system { s := &system{Tree: iradix.New[int]()}; s.begin(); return s },
		Do: modeltest.Steps{
			"Watch":        func(s *system, k Key) { s.watched[k], _, _ = s.Root().GetWatch(k.path()) },
			"Insert":       func(s *system, k Key) { s.txn.Insert(k.path(), 1) },
			"DeletePrefix": func(s *system) { s.txn.DeletePrefix([]byte("/")) },
			"Commit":       func(s *system) { s.Tree = s.txn.Commit(); s.begin() },
		},
		Read: (*system).read,
		View: func(s State) State { return State{Watched: s.Watched} },
	})
}
