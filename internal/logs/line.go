package logs

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	colour = regexp.MustCompile(`\x1b\[[0-9;]*m`)
	// stamp finds the time of a line, wherever its prefix ends.
	stamp = regexp.MustCompile(`(\d{4})[-/](\d\d)[-/](\d\d)[ T](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d:?\d\d)?`)
	epoch = regexp.MustCompile(`^\[?(\d{13})\b`)
	// short is the time of journalctl, without a year, or of logback, without a date.
	short = regexp.MustCompile(`^(?:[A-Z][a-z]{2} [ \d]\d )?\d\d:\d\d:\d\d(?:\.\d{3})?\b`)
)

// furthest is where the time of a line must begin at the latest.
const furthest = 120

// parse returns the time of a line, or none, and the text before and after it.
func parse(line string) (at time.Time, prefix, text string) {
	if strings.Contains(line, "\x1b") {
		line = colour.ReplaceAllString(line, "")
	}
	if strings.HasPrefix(line, "{") {
		at, text = parseJSON(line)
		return at, "", text
	}
	head := line[:min(len(line), furthest)]
	if m := stamp.FindStringSubmatchIndex(head); m != nil {
		part := func(i int) string { return head[max(m[2*i], 0):max(m[2*i+1], 0)] }
		layout, text := time.DateTime, part(1)+"-"+part(2)+"-"+part(3)+" "+part(4)
		if zone := strings.Replace(part(6), ":", "", 1); zone != "" {
			layout, text = layout+"Z0700", text+zone
		}
		if at, err := time.Parse(layout, text); err == nil {
			fraction, _ := time.ParseDuration("0." + part(5) + "s") // the pattern has digits there
			return at.Add(fraction).UTC(), line[:m[0]], line[m[1]:]
		}
		return time.Time{}, "", line
	}
	if m := epoch.FindStringSubmatch(line); m != nil {
		ms, _ := strconv.ParseInt(m[1], 10, 64) // the pattern has 13 digits
		return time.UnixMilli(ms).UTC(), "", line[len(m[0]):]
	}
	if m := short.FindString(line); m != "" {
		for _, layout := range []string{time.Stamp, time.TimeOnly} {
			if at, err := time.Parse(layout, m); err == nil {
				return at.AddDate(time.Now().Year(), 0, 0), "", line[len(m):]
			}
		}
	}
	return time.Time{}, "", line
}

// parseJSON reads a line of docker, logstash, journald or a log collector.
func parseJSON(line string) (time.Time, string) {
	var fields map[string]any
	if json.Unmarshal([]byte(line), &fields) != nil {
		return time.Time{}, line
	}
	first := func(names ...string) string {
		for _, name := range names {
			if v, ok := fields[name]; ok {
				return strings.TrimRight(fmt.Sprint(v), "\n")
			}
		}
		return ""
	}
	text := first("log", "message", "msg", "MESSAGE")
	if stack := first("stack_trace", "exception", "thrown"); stack != "" {
		text += "\n" + stack
	}
	when := first("time", "@timestamp", "timestamp", "ts", "timeMillis", "__REALTIME_TIMESTAMP")
	if at, _, _ := parse(when + " "); !at.IsZero() {
		return at, text
	}
	unix, err := strconv.ParseFloat(when, 64)
	if err != nil {
		return time.Time{}, text
	}
	for unix > 1e11 { // milliseconds or less
		unix /= 1000
	}
	return time.UnixMicro(int64(unix * 1e6)).UTC(), text
}
