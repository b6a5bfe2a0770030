// Package apptest provides whole to-do apps for tests. Each passes the exercise remove-list, and differs from the
// reference solution. Models wrote them: "second" and "third" from the tasks alone.
package apptest

import (
	"embed"
	"path"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

//go:embed testdata
var testdata embed.FS

// App is a learner's finished to-do app.
type App struct {
	Name   string
	Main   []byte
	Beside []exercises.File
}

// Files returns main.go, followed by the other files.
func (a App) Files() []exercises.File {
	return append([]exercises.File{{Name: "main.go", Text: a.Main}}, a.Beside...)
}

// All returns the apps, sorted by name.
func All(t testing.TB) []App {
	dirs, err := testdata.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	var apps []App
	for _, dir := range dirs {
		app := App{Name: dir.Name()}
		files, err := testdata.ReadDir(path.Join("testdata", app.Name))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			text, err := testdata.ReadFile(path.Join("testdata", app.Name, file.Name()))
			switch {
			case err != nil:
				t.Fatal(err)
			case file.Name() == "main.go":
				app.Main = text
			default:
				app.Beside = append(app.Beside, exercises.File{Name: file.Name(), Text: text})
			}
		}
		apps = append(apps, app)
	}
	return apps
}
