//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Profiles maps each user to their profile.
var Profiles = MapSchema(String, FixedKeys{
	"name":  String,
	"age":   Long,
	"score": Double,
	"tags":  ListSchema(String),
	"city":  String,
})

// SetName stores a user's name.
func SetName(user, name string) []Nav {
	return Path(Key(user, "name"), TermVal(name))
}

// SetAge stores an age. The age was decoded from JSON, so it is a float64.
func SetAge(user string, age float64) []Nav {
	return Path(Key(user, "age"), TermVal(int(age)))
}

// SetScore stores a score between 0 and 1.
func SetScore(user string, score float64) []Nav {
	return Path(Key(user, "score"), TermVal(score))
}

// SetTags stores a user's tags.
func SetTags(user string, tags []string) []Nav {
	return Path(Key(user, "tags"), TermVal(tags))
}

// SetCity stores where a user lives.
func SetCity(user, city string) []Nav {
	return Path(Key(user, "city"), TermVal(city))
}

// What does a profile contain after a transform that sets a valid name and an invalid age?
const (
	NotAnswered = ""
	NameOnly    = "the new name and the old age"
	AsBefore    = "the same data as before, including the old name"
	Gone        = "nothing, because the profile is removed"
)

// 2. Choose one of the constants above.
var AfterRefusal = AsBefore

// Main runs the five writes, then the transform from question 2: ramaworkshop run main.go
func Main(ctx context.Context) error {
	p := NewTestPState(Profiles)
	defer p.Close()
	try := func(name string, path []Nav) {
		if err := p.Transform(path...); err != nil {
			fmt.Println(name, "was rejected:", err)
			return
		}
		fmt.Println(name, "was written")
	}
	try("name ", SetName("ada", "Ada"))
	try("age  ", SetAge("ada", 31))
	try("score", SetScore("ada", 0.75))
	try("tags ", SetTags("ada", []string{"go", "rama"}))
	try("city ", SetCity("ada", "London"))
	v, err := p.SelectOne(Stay)
	if err != nil {
		return err
	}
	fmt.Println("The PState contains", Value(v))

	try("name and age", Path(Key("ada"), MultiPath(
		Path(Key("name"), TermVal("Countess")),
		Path(Key("age"), TermVal("thirty-one")),
	)))
	return nil
}
