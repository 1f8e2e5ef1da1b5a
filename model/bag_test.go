package model_test

import (
	"context"
	"testing"

	"mc/checker"
	"mc/model"
)

const room = 8

type letter struct{ From, To, Hops uint8 }

type bagPost struct {
	Sent [3]uint8
	Net  model.Bag[letter, [room]letter]
}

// arrayPost is bagPost with a sorted array that is written by hand.
type arrayPost struct {
	Sent [3]uint8
	N    uint8
	Net  [room]letter
}

func (l letter) key() int { return int(l.From)<<16 | int(l.To)<<8 | int(l.Hops) }

func (s *arrayPost) include(l letter) {
	at := uint8(0)
	for at < s.N && s.Net[at].key() < l.key() {
		at++
	}
	if at == s.N || s.Net[at] != l {
		copy(s.Net[at+1:], s.Net[at:s.N])
		s.Net[at] = l
		s.N++
	}
}

func (s *arrayPost) remove(at uint8) {
	copy(s.Net[at:], s.Net[at+1:s.N])
	s.N--
	s.Net[s.N] = letter{}
}

// BenchmarkBag searches the same protocol with a Bag and with an array.
func BenchmarkBag(b *testing.B) {
	from, to := model.Below[uint8]("from", 3), model.Below[uint8]("to", 3)
	for _, def := range []*model.Definition{
		model.Define("bag", "", func(*model.Config) *model.Spec[bagPost] {
			return &model.Spec[bagPost]{Init: []bagPost{{}}, Terminal: func(*bagPost) bool {
				return true
			}, Actions: []model.Action[bagPost]{
				model.Act2("Send", from, to,
					func(s *bagPost, from, _ uint8) bool { return s.Sent[from] < 2 },
					func(s *bagPost, from, to uint8) { s.Sent[from]++; s.Net.Include(letter{from, to, 0}) }),
				model.ActOn("Forward", func(s *bagPost) *model.Bag[letter, [room]letter] {
					return &s.Net
				}, nil, func(s *bagPost, l letter) {
					s.Net.Remove(l)
					if l.Hops < 4 {
						s.Net.Include(letter{l.To, (l.To + 1) % 3, l.Hops + 1})
					}
				}),
			}}
		}),
		model.Define("array", "", func(*model.Config) *model.Spec[arrayPost] {
			return &model.Spec[arrayPost]{Init: []arrayPost{{}}, Terminal: func(*arrayPost) bool {
				return true
			}, Actions: []model.Action[arrayPost]{
				model.Act2("Send", from, to,
					func(s *arrayPost, from, _ uint8) bool { return s.Sent[from] < 2 },
					func(s *arrayPost, from, to uint8) { s.Sent[from]++; s.include(letter{from, to, 0}) }),
				model.Act1("Forward", model.Below[uint8]("place", room),
					func(s *arrayPost, at uint8) bool { return at < s.N },
					func(s *arrayPost, at uint8) {
						l := s.Net[at]
						s.remove(at)
						if l.Hops < 4 {
							s.include(letter{l.To, (l.To + 1) % 3, l.Hops + 1})
						}
					}),
			}}
		}),
	} {
		b.Run(def.Name, func(b *testing.B) {
			m, err := def.Machine(model.Selection{})
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				search, err := checker.Check(context.Background(), m, checker.Options{Workers: 1})
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(search.Generated), "steps")
			}
		})
	}
}
