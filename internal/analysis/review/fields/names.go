package fields

import "regexp"

// The names of fields suggest their roles.
var (
	idField       = regexp.MustCompile(`^(?i:id|uuid|nonce|token|ref|req|request|tx|txn|idempotency.*)$|(ID|Id|_id|-id)$`)
	timeField     = regexp.MustCompile(`^(?i:at|ts|time|timestamp|millis|when|seq|version)$|(At|Millis|Time)$`)
	selectorField = regexp.MustCompile(`^(?i:type|kind|op|action|cmd|command|status|state|field)$`)
	categoryField = regexp.MustCompile(`^(?i:country|region|currency|level|severity|priority|plan|tier|day|date|month|` +
		`year|platform|os|browser|language|locale|role|method)$`)
)

// namesID reports whether the name of a field suggests an identifier, as "orderID" does.
func namesID(field string) bool { return idField.MatchString(field) }

// NamesTime reports whether the name of a field suggests a time or a version, as "createdAt" does.
func NamesTime(field string) bool { return timeField.MatchString(field) }

// NamesSelector reports whether the name of a field suggests that its value selects a branch, as "kind" does.
func NamesSelector(field string) bool { return selectorField.MatchString(field) }

// NamesCategory reports whether the name of a field suggests that it has few values, as "country" does.
func NamesCategory(field string) bool { return categoryField.MatchString(field) }
