//go:build exercise

package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// field is one of the five, stored in a profile that holds something else already.
type field struct {
	name         string
	path         []Nav
	before, want M
}

func Grade(t *grade.T) {
	n := int(t.Seed())
	user, age, score := "user"+strconv.Itoa(n), 20+n%50, 0.25+0.5/float64(n+1)
	tags := []string{"go", "tag" + strconv.Itoa(n), "a, b"}
	name := M{"name": "Ada"}
	fields := []field{
		{"name", SetName(user, "Grace"), M{"tags": tags}, M{"tags": tags, "name": "Grace"}},
		{"age", SetAge(user, float64(age)), name, M{"name": "Ada", "age": age}},
		{"score", SetScore(user, score), name, M{"name": "Ada", "score": score}},
		{"tags", SetTags(user, tags), name, M{"name": "Ada", "tags": tags}},
		{"city", SetCity(user, "London"), name, M{"name": "Ada", "city": "London"}},
	}
	first := ""
	for _, f := range fields {
		p := t.TestPState(Profiles)
		var got any
		var err error
		span := t.Span(func() { got, err = store(p, user, f) })
		code, why := explainField(f, user, got, err)
		if first == "" {
			first = code
		}
		t.Check(f.check(), func(k *grade.C) {
			k.During(span)
			if code != "" {
				k.Fail(code, "%s", why)
			}
			k.NoError(err)
			k.Equal(got, f.want, "The transform did not produce the expected profile.")
			if first == "" {
				overwrites(t, k, p, user, f.name)
			}
		})
		p.Close()
	}
	alreadyReported := first == "two-spellings" || first == "age-as-double" || first == "tags-as-text"
	if !alreadyReported {
		t.Check("invalid data is still rejected", func(k *grade.C) { stillRefuses(k, user) })
	}
	t.Check("the profile after a rejected transform", func(k *grade.C) {
		k.Choose("AfterRefusal", AfterRefusal, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "AfterRefusal is not set yet. Consider both writes in the transform, then choose an answer."},
			{Name: "NameOnly", Text: NameOnly, Code: "half-written",
				Why: "You answered that the new name is stored. The name is valid, and the transform sets it before the age. " +
					"However, a transform is atomic: if any part is rejected, nothing is written. Readers never see a partial " +
					"transform."},
			{Name: "AsBefore", Text: AsBefore},
			{Name: "Gone", Text: Gone, Code: "profile-removed",
				Why: "You answered that the profile is removed. When a transform is rejected, only its own writes are rolled " +
					"back. The existing data is unchanged."},
		})
	})
}

func (f field) check() string {
	if f.name == "tags" {
		return "the tags are stored"
	}
	return "the " + f.name + " is stored"
}

// store returns the profile after a field was set.
func store(p *TestPState, user string, f field) (any, error) {
	if err := p.Transform(Key(user), TermVal(f.before)); err != nil {
		// What readers rely on is refused elsewhere, and explained there.
		var se *SchemaError
		if errors.As(err, &se) && Equal(se.Path, L{user, "tags"}) {
			return f.want, nil
		}
		return nil, err
	}
	if err := p.Transform(f.path...); err != nil {
		return nil, err
	}
	return p.SelectOne(Key(user))
}

// overwrites sets a field that already has a value. The new values are zero values and a score with many digits.
func overwrites(t *grade.T, k *grade.C, p *TestPState, user, name string) {
	for _, w := range []struct {
		field string
		path  []Nav
		want  any
	}{
		{"name", SetName(user, ""), ""},
		{"name", SetName(user, " van Dyke "), " van Dyke "},
		{"age", SetAge(user, 130), 130},
		{"age", SetAge(user, 0), 0},
		{"score", SetScore(user, 1), 1.0},
		{"tags", SetTags(user, []string{"b", "A", "b", ""}), L{"b", "A", "b", ""}},
		{"city", SetCity(user, " de Bilt "), " de Bilt "},
		{"score", SetScore(user, 0.123456789012), 0.123456789012},
		{"score", SetScore(user, 0), 0.0},
		{"tags", SetTags(user, []string{}), L{}},
		{"city", SetCity(user, ""), ""},
	} {
		if w.field != name {
			continue
		}
		var err error
		k.During(t.Span(func() { err = p.Transform(w.path...) }))
		k.NoError(err)
		got, err := p.SelectOne(Key(user, name))
		if k.NoError(err); !Equal(got, w.want) {
			k.Fail(name+"-not-replaced", "The grader set the field %q again, but the stored value differs from the value "+
				"that was passed to the function.", name)
			k.Equal(got, w.want, "")
			return
		}
	}
}

func explainField(f field, user string, got any, err error) (code, why string) {
	var se *SchemaError
	switch {
	case errors.As(err, &se):
		code, why = explainRefusal(f.name, user, se)
		return code, why + " Error: " + err.Error()
	case err != nil || Equal(got, f.want):
		return "", ""
	}
	if Equal(got, f.before) && strings.Contains(fmt.Sprint(f.path), strconv.Quote(user)) {
		return "field-not-written", "The user's profile did not change."
	}
	if Equal(got, f.before) {
		return "another-user", "The user's profile did not change. The path does not contain the user that was passed to " +
			"the function."
	}
	for _, k := range slices.SortedFunc(maps.Keys(f.before), Compare) {
		v := f.before[k]
		if now := grade.Field(got, k.(string)); now != nil && !Equal(now, v) {
			return "another-field", fmt.Sprintf("Your function changed the wrong field, %q.", k)
		}
		if !Equal(grade.Field(got, k.(string)), v) {
			return "profile-replaced", "The profile's other fields were lost. Navigate to the field and write only its " +
				"value."
		}
	}
	return explainStored(f.name, got)
}

// explainRefusal describes a schema error that occurred in the test of a field.
func explainRefusal(name, user string, e *SchemaError) (code, why string) {
	isDouble, isString := strings.HasPrefix(e.Got, "a Double"), strings.HasPrefix(e.Got, "a String")
	switch {
	case name == "name" && e.Got == `the key "Name"`:
		return "name-misspelled", `Your function writes the key "Name", but the schema has "name", and keys are ` +
			`case-sensitive. Readers look for "name".`
	case name == "city" && e.Got == `the key "city"`:
		return "no-such-key", `FixedKeys lists every allowed key, and "city" is not listed. Add it to the schema, ` +
			"because readers expect a profile to have a city."
	case !Equal(e.Path, L{user, name}): // the cases below are about the field's own value
	case name == "age" && e.Want == "Long" && isDouble:
		return "double-is-not-long", "Your function writes the age as a float64, which is stored as a Double even if it " +
			"has no fractional part. The schema requires a Long, because readers expect an integer."
	case name == "age" && e.Want == "Long" && isString:
		return "age-as-text", "Your function writes the age as a string, but the schema requires a Long."
	case name == "score" && e.Want == "Long" && isDouble:
		return "score-wants-long", "The schema requires a Long for the score, but the function writes a Double. Readers " +
			"expect a number between 0 and 1. Can a Long store such a number, or should the schema require a Double?"
	case name == "tags" && e.Want == "ListSchema(String)" && isString:
		return "string-is-not-list", "Your function writes a single string, but the schema requires a list of strings. You " +
			"can write a []string directly."
	}
	return "refused", "The schema rejected a write."
}

// explainStored describes a profile in which a field has the wrong value.
func explainStored(name string, profile any) (code, why string) {
	v := grade.Field(profile, name)
	_, isDouble := v.(float64)
	_, isLong := v.(int64)
	_, isString := v.(string)
	list, _ := v.([]any)
	switch {
	case name == "name" && grade.Field(profile, "Name") != nil:
		return "two-spellings", `Your code stores the name under "Name", which your schema now allows. Readers look for ` +
			`"name". Fix the write instead of the schema.`
	case name == "age" && isDouble:
		return "age-as-double", "Your code stores the age as a Double, which your schema now allows. Readers expect an " +
			"integer. For example, PredEq(31) does not match the Double 31.0. The original schema was correct."
	case name == "score" && isLong:
		return "score-cut", "Your code stores the score as an integer, but readers expect a number between 0 and 1, with " +
			"its fractional part."
	case name == "tags" && isString:
		return "tags-as-text", "Your code stores the tags as a single string, which your schema now allows. Readers expect " +
			"a list, so every reader would have to split the string. The original schema was correct."
	case name == "tags" && len(list) == 1:
		return "one-tag", "Your list has a single element, but it must have one for each tag."
	}
	return "other-value", fmt.Sprintf("The transform must store its argument at %q, and change nothing else.", name)
}

// stillRefuses tries what the schema has to refuse.
func stillRefuses(k *grade.C, user string) {
	accepts := func(ns ...Nav) bool {
		p := NewTestPState(Profiles)
		defer p.Close()
		return p.Transform(ns...) == nil
	}
	if accepts(Key(user, "nmae"), TermVal("Ada")) {
		k.Fail("any-key", `Your schema accepts the misspelled key "nmae". Profiles can now have any key, so typos would go `+
			"unnoticed. Use FixedKeys to list the allowed keys.")
	}
	if accepts(Key(user, "Name"), TermVal("Ada")) {
		k.Fail("spare-key", `Your schema accepts the key "Name". A write to "Name" would succeed, but readers would `+
			"never see the value.")
	}
	if accepts(Key(7, "name"), TermVal("Ada")) {
		k.Fail("any-user", "Your schema accepts the number 7 as a user's key, but users are identified by strings. Change "+
			"the class of the map's keys back to String.")
	}
	for _, bad := range []L{
		{"name", 7}, {"age", "31"}, {"age", 31.5}, {"score", "high"}, {"tags", L{7}}, {"tags", "go"}, {"city", 7},
	} {
		if accepts(Key(user, bad[0]), TermVal(bad[1])) {
			k.Fail("refuses-nothing", "Your schema accepts the invalid value %v for %q.", Value(bad[1]), bad[0])
		}
	}
}
