// A producer sends on a channel while it holds the lock that the consumer needs before it receives.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type State struct {
	ProducerHasLock, ConsumerHasLock, ChannelFull bool
}

func build(c *model.Config) *model.Spec[State] {
	timeout := c.Fix("timeout", "a blocked send gives up, and unlocks")
	free := func(s *State) bool { return !s.ProducerHasLock && !s.ConsumerHasLock }
	return &model.Spec[State]{
		Init: []State{{}},
		Actions: []model.Action[State]{
			model.Act("LockToSend", free, func(s *State) { s.ProducerHasLock = true }).By("producer"),
			model.Act("SendAndUnlock", func(s *State) bool { return s.ProducerHasLock && !s.ChannelFull },
				func(s *State) { s.ChannelFull, s.ProducerHasLock = true, false }).By("producer"),
			model.Act("SendTimesOut", func(s *State) bool { return timeout && s.ProducerHasLock && s.ChannelFull },
				func(s *State) { s.ProducerHasLock = false }).By("producer"),
			model.Do("TryLockToReceive", func(s *State) { s.ConsumerHasLock = !s.ProducerHasLock }).By("consumer"),
			model.Act("ReceiveAndUnlock", func(s *State) bool { return s.ConsumerHasLock },
				func(s *State) { s.ChannelFull, s.ConsumerHasLock = false, false }).By("consumer"),
		},
	}
}

func main() {
	os.Exit(cli.Main([]*model.Definition{model.Define("full-channel", "two goroutines, a lock and a channel", build)}))
}
