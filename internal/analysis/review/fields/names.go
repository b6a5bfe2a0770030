package fields

import (
	"regexp"
	"sync"
)

// The names of fields suggest their roles.
var (
	idField       = matcher(`^(?i:id|uuid|nonce|token|ref|req|request|tx|txn|idempotency.*)$|(ID|Id|_id|-id)$`)
	timeField     = matcher(`^(?i:at|ts|time|timestamp|millis|when|seq|version)$|(At|Millis|Time)$`)
	selectorField = matcher(`^(?i:type|kind|op|action|cmd|command|status|state|field)$`)
	categoryField = matcher(`(?i)^(country|region|currency|level|severity|priority|plan|tier|day|date|month|year|` +
		`platform|os|browser|language|locale|role|method)[_-]?(code|name)?$`)
	// categoryValue matches the codes of countries, currencies, locales and cloud regions, dates, and common enumerations.
	categoryValue = regexp.MustCompile(`^([A-Z]{2,3}|[a-z]{2}[_-][A-Z]{2}|(us|eu|ap)-[a-z]+(-?\d)?|\d{4}-\d\d(-\d\d)?|` +
		`(?i:debug|info|warn|warning|error|free|pro|premium|enterprise|low|medium|high|ios|android|chrome|firefox))$`)
)

// namesID reports whether the name of a field suggests an identifier, as "orderID" does.
func namesID(field string) bool { return idField(field) }

// NamesTime reports whether the name of a field suggests a time or a version, as "createdAt" does.
func NamesTime(field string) bool { return timeField(field) }

// NamesSelector reports whether the name of a field suggests that its value selects a branch, as "kind" does.
func NamesSelector(field string) bool { return selectorField(field) }

// Category returns the evidence that a field has only a few values at a time, or "". That is either its repetition in
// Main, a value such as "US" but not "ann", or a name such as "planName" but not "planet".
func (r *Roles) Category(field string, v any) string {
	switch text, _ := v.(string); {
	case r.fewValues[field]:
		return "its few values in Main"
	case categoryValue.MatchString(text):
		return "its value " + Show(v)
	case categoryField(field):
		return "its name"
	}
	return ""
}

// matcher returns a test for a regular expression. It remembers its results, because a program has few field names.
func matcher(expr string) func(name string) bool {
	re := regexp.MustCompile(expr)
	var results sync.Map
	return func(name string) bool {
		matches, known := results.Load(name)
		if !known {
			matches = re.MatchString(name)
			results.Store(name, matches)
		}
		return matches.(bool)
	}
}
