package record_test

import (
	"os"

	"mc/model/record"
)

type client uint8

func (c client) String() string { return string(rune('A' + c)) }

func ExampleWriter() {
	events := record.NewWriter(os.Stdout) // usually a file
	_ = events.Write(record.Event{Action: "Ask", Args: record.Values{"client": client(1)}})
	_ = events.Write(record.Event{Action: "Grant", State: record.Values{"Granted": true}})

	var off *record.Writer // for production
	_ = off.Write(record.Event{Action: "Release"})
	// Output:
	// {"action":"Ask","args":{"client":"B"}}
	// {"action":"Grant","state":{"Granted":"true"}}
}
