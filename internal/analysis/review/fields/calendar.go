package fields

import "time"

// dateLayouts are the forms in which a string is taken for a date.
var dateLayouts = []string{time.DateOnly, time.RFC3339, time.DateTime, "2006-01-02T15:04:05", "2006/01/02", "2006-01"}

// A number is taken for a time if it denotes one from 2001 to 2096, in seconds or milliseconds.
const minSeconds, maxSeconds = 1_000_000_000, 4_000_000_000

// Boundaries returns the first and last moments of the day, month and year of v, and those next to them, in the form of
// v. It returns nil unless v is a time: "2025-04-15" and 1744675200000 are times, but "v1" and 1500 are not.
func Boundaries(v any) (out []any) {
	t, format := asTime(v)
	if format == nil {
		return nil
	}
	y, m, d := t.Date()
	start := func(y int, m time.Month, d int) time.Time { return time.Date(y, m, d, 0, 0, 0, 0, t.Location()) }
	afterLeapDay := start(y+(4-y%4)%4, time.March, 1)
	for _, b := range []time.Time{
		start(y, m, 1), start(y, m+1, 1), start(y, m, d), start(y, m, d+1), start(y, 1, 1), start(y+1, 1, 1), afterLeapDay,
	} {
		out = append(out, format(b), format(b.Add(-time.Millisecond)))
	}
	return out
}

// asTime parses v. format is nil if v is not a time.
func asTime(v any) (t time.Time, format func(time.Time) any) {
	switch v := v.(type) {
	case string:
		for _, layout := range dateLayouts {
			if t, err := time.Parse(layout, v); err == nil {
				return t, func(t time.Time) any { return t.Format(layout) }
			}
		}
	case int64:
		for _, millis := range []int64{1, 1000} {
			if seconds := v / (1000 / millis); seconds >= minSeconds && seconds < maxSeconds {
				return time.UnixMilli(v * millis).UTC(), func(t time.Time) any { return t.UnixMilli() / millis }
			}
		}
	}
	return t, nil
}
