package webui

import (
	"errors"
	"net/http"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

var errNoPage = errors.New("page not found")

// movedTo is the route of the page that has the requested object. It is returned as an error, and causes a redirect.
type movedTo string

func (m movedTo) Error() string { return "the page is at " + string(m) }

// rejectedOption is the error of an option's form with a bad value. The form is shown again with these fields.
type rejectedOption struct {
	error
	Of, Option, Value string
}

// problem is the template data of the error page.
type problem struct {
	What string
	Code int
	Back string // the module to link back to, or ""
}

// problem returns the error page's data for err.
func (a *pageRequest) problem(err error) problem {
	p := problem{What: err.Error(), Code: codeOf(err)}
	name := a.r.PathValue("module")
	if a.snapshot != nil && a.snapshot.State.Modules[name] != nil && a.r.URL.Path != "/modules/"+name {
		p.Back = name
	}
	return p
}

func codeOf(err error) int {
	switch {
	case errors.Is(err, meta.ErrNotFound), errors.Is(err, engine.ErrModuleNotFound), errors.Is(err, errNoPage),
		errors.Is(err, engine.ErrObjectNotFound):
		return http.StatusNotFound
	case errors.Is(err, errBadRequest), errors.Is(err, task.ErrOption):
		return http.StatusBadRequest
	case errors.Is(err, task.ErrNotFailing):
		return http.StatusConflict
	}
	return http.StatusServiceUnavailable
}
