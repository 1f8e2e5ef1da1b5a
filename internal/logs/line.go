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
	// dateTime matches a full time stamp. Its groups are year, month, day, time, fraction and zone.
	dateTime = regexp.MustCompile(`(\d{4})[-/](\d\d)[-/](\d\d)[ T](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d:?\d\d)?`)
	// unixMillis matches milliseconds since 1970.
	unixMillis = regexp.MustCompile(`^\[?(\d{13})\b`)
	// shortTime matches the time of journalctl, without a year, or of logback, without a date.
	shortTime = regexp.MustCompile(`^(?:[A-Z][a-z]{2} [ \d]\d )?\d\d:\d\d:\d\d(?:\.\d{3})?\b`)
)

// maxHeadBytes is the part of a line in which a time stamp counts as the time of the line.
const maxHeadBytes = 120

// parse returns the time of a line, and the text before and after it. If the line has no time, at is zero and text is
// the whole line. It accepts JSON, a date and time, Unix milliseconds, and a time without a year, in this order, and
// ignores terminal colours.
func parse(line string) (at time.Time, prefix, text string) {
	if strings.Contains(line, "\x1b") {
		line = colour.ReplaceAllString(line, "")
	}
	if strings.HasPrefix(line, "{") {
		at, text = parseJSON(line)
		return at, "", text
	}
	head := line[:min(len(line), maxHeadBytes)]
	if m := dateTime.FindStringSubmatch(head); m != nil {
		at, err := parseDateTime(m)
		if err != nil {
			return time.Time{}, "", line
		}
		prefix, text, _ = strings.Cut(line, m[0])
		return at, prefix, text
	}
	if m := unixMillis.FindStringSubmatch(line); m != nil {
		ms, _ := strconv.ParseInt(m[1], 10, 64) // the pattern has 13 digits
		return time.UnixMilli(ms).UTC(), "", line[len(m[0]):]
	}
	if m := shortTime.FindString(line); m != "" {
		for _, layout := range []string{time.Stamp, time.TimeOnly} {
			if at, err := time.Parse(layout, m); err == nil {
				// These layouts have no year, so Parse returns the year 0. Assume the current one.
				return at.AddDate(time.Now().Year(), 0, 0), "", line[len(m):]
			}
		}
	}
	return time.Time{}, "", line
}

// parseDateTime returns the time, in UTC, for the submatches of dateTime. A time without a zone is taken as UTC.
func parseDateTime(m []string) (time.Time, error) {
	year, month, day, clock, fractionDigits, zone := m[1], m[2], m[3], m[4], m[5], m[6]
	layout, text := time.DateTime, year+"-"+month+"-"+day+" "+clock
	if zone != "" {
		layout += "Z0700"
		text += strings.Replace(zone, ":", "", 1) // +02:00 becomes +0200, as the layout wants it
	}
	at, err := time.Parse(layout, text)
	fraction, _ := time.ParseDuration("0." + fractionDigits + "s") // cannot fail; without digits it is 0
	return at.Add(fraction).UTC(), err
}

// parseJSON returns the time and the message in a line of docker, logstash, journald or a log collector. Each of them
// names the fields differently. The time is zero if the line has none.
func parseJSON(line string) (time.Time, string) {
	var fields map[string]any
	if json.Unmarshal([]byte(line), &fields) != nil {
		return time.Time{}, line
	}
	firstField := func(names ...string) string {
		for _, name := range names {
			if v, ok := fields[name]; ok {
				return strings.TrimRight(fmt.Sprint(v), "\n")
			}
		}
		return ""
	}
	text := firstField("log", "message", "msg", "MESSAGE")
	if stack := firstField("stack_trace", "exception", "thrown"); stack != "" {
		text += "\n" + stack
	}
	when := firstField("time", "@timestamp", "timestamp", "ts", "timeMillis", "__REALTIME_TIMESTAMP")
	// The time is either a text, like that at the start of a line, or a number since 1970.
	if at, _, _ := parse(when); !at.IsZero() {
		return at, text
	}
	unix, err := strconv.ParseFloat(when, 64)
	const maxUnix = 1e20                             // in nanoseconds, the year 5000
	if err != nil || !(0 < unix && unix < maxUnix) { // also NaN
		return time.Time{}, text
	}
	for unix > 1e11 { // as seconds this would be after the year 5000, so the unit is smaller
		unix /= 1000
	}
	return time.UnixMicro(int64(unix * 1e6)).UTC(), text
}
