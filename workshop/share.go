package workshop

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// shareTarget specifies where the progress is shared: in a directory, or with the ClassServer at a URL.
type shareTarget struct {
	Dir string `json:"dir"`
	URL string `json:"url,omitempty"`
	// Seed is a random string from which the name of the shared file and the upload token are derived.
	Seed string `json:"seed"`
	// Machine is the machineID at the time of joining, and Path is the folder's path at its last export. Both are empty
	// if an earlier release turned sharing on.
	Machine string `json:"machine,omitempty"`
	Path    string `json:"path,omitempty"`
}

var (
	// typedJoinCode matches a join code at the end of a path, in either case, and with any dash or none.
	typedJoinCode = regexp.MustCompile(`(?i)/([a-z0-9]{4})[\p{Pd} ]?([a-z0-9]{4})$`)
	// urlStart matches a scheme with mistyped punctuation, or a host and a port.
	urlStart = regexp.MustCompile(`^(https?([:;]|//)|[\w.-]+:\d{4,5}(/|$))`)
)

// IsShareURL reports whether Share treats where as a URL, possibly a mistyped one, rather than as a directory.
func IsShareURL(where string) bool {
	lower := strings.ToLower(where)
	host, _, _ := strings.Cut(lower, "/")
	mistyped := urlStart.MatchString(lower) ||
		joinCodeFormat.MatchString(path.Base(lower)) && strings.ContainsAny(strings.Trim(host, ".:"), ".:")
	return strings.Contains(where, "://") || mistyped && !exists(where)
}

// newShareTarget returns a target with a new seed. where is a directory or a URL.
func newShareTarget(where string) (t shareTarget, err error) {
	t.Seed, t.Machine = rand.Text(), machineID()
	switch {
	case where == "":
		return t, errors.New("the directory name is empty: specify the directory or URL that your teacher gave you")
	case !IsShareURL(where):
		t.Dir, err = filepath.Abs(where)
		return t, err
	}
	u, err := ParseClassURL(where)
	if err == nil && u.Path == "" {
		err = errors.New("the URL does not end with a join code")
	}
	if err != nil {
		return t, joinError(where, err)
	}
	if m := typedJoinCode.FindStringSubmatch(u.Path); m != nil {
		u = u.JoinPath("..", strings.ToLower(m[1]+"-"+m[2]))
	}
	t.URL = u.String()
	return t, nil
}

func joinError(url string, err error) error {
	return errors.New(value.Escape(fmt.Sprintf("cannot share your progress at %s: %v; check the URL with your teacher",
		url, err)))
}

func (t shareTarget) on() bool { return t.Dir != "" || t.URL != "" }

func (t shareTarget) timeoutError() error {
	if t.URL != "" {
		return errNoResponse
	}
	return errUnresponsive
}

// If sharing the learner's progress fails, shareProblemFile holds the reason. The first process to warn the learner
// creates shareReportedFile, so that the warning is not repeated. Both files are in the state directory.
const (
	shareProblemFile  = "share-problem"
	shareReportedFile = "share-reported"
)

func (t shareTarget) file() string { return filepath.Join(t.Dir, learnerFile(t.id())) }

func learnerFile(shareID string) string { return "learner-" + shareID + ".json" }

// Sharing tells whether the learner's progress is being sent to the teacher, in a file or to a URL. The zero value
// means that it is not.
type Sharing struct {
	File string `json:"file"`
	URL  string `json:"url,omitempty"`
	Name string `json:"name,omitempty"`
	// Problem is the reason why the last export failed, or "".
	Problem string `json:"problem,omitempty"`
}

// Sharing reports whether and where the learner's progress is shared. It does not access the shared directory.
func (f *Folder) Sharing() Sharing {
	s, _ := f.settings() // ignore the error, which Open has already reported
	if !s.Share.on() {
		return Sharing{}
	}
	// Ignore the error, because the file exists only after a failed export.
	problem, _ := f.Kept(shareProblemFile)
	out := Sharing{URL: s.Share.URL, Name: s.Name, Problem: string(problem)}
	if out.URL == "" {
		out.File = f.here(s.Share).file()
	}
	return out
}

// On reports whether the progress is shared.
func (s Sharing) On() bool { return s.File != "" || s.URL != "" }

// String tells the learner whether progress is being shared. Control characters in the result are escaped.
func (s Sharing) String() string {
	who, where, target, warning := "without a name", "in "+s.File, "in "+filepath.Dir(s.File), ""
	if s.Name != "" {
		who = "as " + s.Name
	}
	if s.URL != "" {
		where, target = "at "+s.URL, "at "+s.URL
	}
	if strings.HasPrefix(s.URL, "http:") {
		warning = " Traffic is not encrypted."
	}
	switch {
	case !s.On():
		return "Your progress is not shared."
	case s.Problem != "":
		return value.Escape(fmt.Sprintf("Cannot share your progress %s: %s. Your work is saved, and sharing is "+
			"retried automatically.", target, s.Problem))
	}
	return value.Escape(fmt.Sprintf("Your progress is shared %s %s.%s", who, where, warning))
}

// Share turns sharing on. where is a directory, or the URL of a ClassServer. Share exports the progress to a new file
// there, and updates that file after every change. Any previously shared file is removed. If the first export fails,
// the sharing settings are unchanged. Call FlushSharing before the process exits.
func (f *Folder) Share(where string) error {
	target, err := newShareTarget(where)
	if err != nil {
		return err
	}
	s, _ := f.settings() // ignore the error, which Open has already reported
	previous := s.Share
	s.Share, s.FolderID = f.resumeJoin(f.here(target)), cmp.Or(s.FolderID, rand.Text())
	if sameClass(previous.URL, target.URL) {
		previous.URL = target.URL // the old URL may no longer work
	}
	if target.URL != "" {
		if err := f.writeShared(s); err != nil {
			return joinError(target.URL, err)
		}
	} else if err := withShareTimeout(func() error { return f.writeShared(s) }); err != nil {
		return fmt.Errorf("cannot share your progress in %s: %s; specify an existing directory that you can write to",
			target.Dir, shareProblem(err))
	}
	f.setShareProblem(nil)
	_ = os.Remove(f.state(pendingJoinFile))
	err = f.changeSettings(func(stored *settings) { stored.Share, stored.FolderID = s.Share, s.FolderID })
	if err != nil {
		previous = s.Share
	}
	if err := f.removeShared(previous); err != nil {
		f.note(value.Escape(fmt.Sprintf("Warning: %v.", err)))
	}
	return err
}

// StopSharing stops sharing the learner's progress. The caller must then call remove, from any goroutine, to delete the
// progress file from the shared directory. This is a separate step because it can block for several seconds.
func (f *Folder) StopSharing() (remove func() error, err error) {
	var previous shareTarget
	err = f.changeSettings(func(s *settings) { previous, s.Share = s.Share, shareTarget{} })
	return func() error { return f.removeShared(previous) }, err
}

func (f *Folder) removeShared(t shareTarget) error {
	if err := f.here(t).remove(); err != nil {
		return err
	}
	return f.removeIfMoved(t)
}

func (t shareTarget) remove() error {
	if t.URL != "" {
		if err := t.request(http.MethodDelete, nil); err != nil {
			return fmt.Errorf("your progress at %s is no longer updated, but could not be removed: %w; your teacher "+
				"can delete it", t.URL, err)
		}
	}
	if t.Dir == "" {
		return nil
	}
	err := withShareTimeout(func() error {
		err := os.Remove(t.file())
		if errors.Is(err, fs.ErrNotExist) {
			// The file may only seem to be gone because its drive is not mounted. Check that the shared directory still
			// exists.
			_, err = os.Stat(t.Dir)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("%s is no longer updated, but could not be removed: %s", t.file(), shareProblem(err))
	}
	return nil
}

// shareTimeout is the time after which the shared directory or the server counts as unresponsive.
const shareTimeout = 10 * time.Second

var errUnresponsive = errors.New("the directory is not responding")

// withShareTimeout runs an operation on the shared directory, and stops waiting for it after shareTimeout.
func withShareTimeout(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-time.After(shareTimeout):
		return errUnresponsive
	}
}

// shareProblem returns a short message that tells the learner why the shared progress file could not be written. It
// leaves out the path in err, which may be that of a temporary file.
func shareProblem(err error) string {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "the directory does not exist"
	case notWritable(err):
		return "the directory is not writable"
	case isFull(err):
		return "the disk is full"
	}
	return cmp.Or(errors.Unwrap(err), err).Error()
}

// setShareProblem saves the reason why the latest export to the shared directory failed. If err is nil, it deletes the
// saved reason. File errors are ignored, so that the learner is not interrupted.
func (f *Folder) setShareProblem(err error) {
	if err != nil {
		_ = os.WriteFile(f.state(shareProblemFile), []byte(shareProblem(err)), 0o644)
		return
	}
	_ = os.Remove(f.state(shareProblemFile))
	_ = os.Remove(f.state(shareReportedFile))
}

// ShareWarning returns a warning if the learner's progress cannot be shared. It returns "" if there is no problem, or
// if the current outage has already been reported.
func (f *Folder) ShareWarning() string {
	s := f.Sharing()
	if s.Problem == "" {
		return ""
	}
	marker, err := os.OpenFile(f.state(shareReportedFile), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return ""
	}
	marker.Close()
	return s.String()
}
