package exercises

// AppRole is the value of the directive "app", which states how an exercise uses the to-do app.
type AppRole string

const (
	EditsApp    AppRole = "edits"    // the exercise's file is the next version of the learner's app
	LaunchesApp AppRole = "launches" // the exercise deploys the file of the last exercise that has a Handler
	RunsApp     AppRole = "runs"     // the exercise uses the app in any other way
)

// App returns how the exercise uses the to-do app, or "" if it does not. Only the built-in course has that app.
func (e *Exercise) App() AppRole {
	if e.ThirdParty {
		return ""
	}
	return e.app
}
