package workshop

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

// shareTarget specifies where the progress is shared, and as whom.
type shareTarget struct {
	// Dir is a shared directory, and URL is that of a class.Server. At most one is set.
	Dir string `json:"dir"`
	URL string `json:"url,omitempty"`
	// Class is the ID that the server at URL has reported. It is empty until the server has responded, and in settings
	// that v0.5.0 wrote.
	Class string `json:"class,omitempty"`

	// Seed is a random string from which the name of the shared file and the upload token are derived.
	Seed string `json:"seed"`
	// Sequence is the number of the last export.
	Sequence int64 `json:"sequence,omitempty"`
	// Name, Path and On are the learner's name, the folder's path and its machine at the last export.
	Name string  `json:"name,omitempty"`
	Path string  `json:"path,omitempty"`
	On   machine `json:"on,omitzero"`
	// JoinedOn is the machine.Host at the time of joining. Only v0.5.0 sets it.
	JoinedOn string `json:"machine,omitempty"`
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
		protocol.JoinCodeFormat.MatchString(path.Base(lower)) && strings.ContainsAny(strings.Trim(host, ".:"), ".:")
	return strings.Contains(where, "://") || mistyped && !exists(where)
}

// parseShareTarget returns a target without an identity. where is a directory or a URL.
func parseShareTarget(where string) (t shareTarget, err error) {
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
	advice := "; check the URL with your teacher"
	if errors.As(err, new(proxyError)) { // it has its own advice
		advice = ""
	}
	return errors.New(value.Escape(fmt.Sprintf("cannot share your progress at %s: %v%s", url, err, advice)))
}

func (t shareTarget) on() bool { return t.place() != "" }

func (t shareTarget) place() string { return cmp.Or(t.URL, t.Dir) }

// at returns t with the destination of other.
func (t shareTarget) at(other shareTarget) shareTarget {
	t.Dir, t.URL, t.Class = other.Dir, other.URL, other.Class
	return t
}

// sameClass reports whether the export of old is now found at the destination of t. Without a class ID, it assumes so
// if the URLs differ only in the join code, or only in the server's address.
func sameClass(old, t shareTarget) bool {
	switch {
	case old.URL == "" || t.URL == "" || old.URL == t.URL:
		return old.place() == t.place()
	case old.Class != "":
		return old.Class == t.Class
	}
	return path.Dir(old.URL) == path.Dir(t.URL) || strings.EqualFold(path.Base(old.URL), path.Base(t.URL))
}

func (t shareTarget) timeoutError() error {
	if t.URL != "" {
		return t.nameProxy(errNoResponse)
	}
	return errUnresponsive
}

// If sharing the learner's progress fails, shareProblemFile holds the reason. The first process to warn the learner
// creates shareReportedFile, so that the warning is not repeated. Both files are in the state directory.
const (
	shareProblemFile  = "share-problem"
	shareReportedFile = "share-reported"
)

func (t shareTarget) file() string { return filepath.Join(t.Dir, protocol.LearnerFile(t.id())) }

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
		f.upgradeSharing(&s)
		out.File = s.Share.file()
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
	rejoin := ""
	if s.URL != "" {
		where, target = "at "+s.URL, "at "+s.URL
		rejoin = " If your teacher now shows another URL, join with that one."
	}
	if strings.HasPrefix(s.URL, "http:") {
		warning = " Traffic is not encrypted."
	}
	switch {
	case !s.On():
		return "Your progress is not shared."
	case s.Problem != "":
		return value.Escape(fmt.Sprintf("Cannot share your progress %s: %s. Your work is saved, and sharing is "+
			"retried automatically.%s", target, s.Problem, rejoin))
	}
	return value.Escape(fmt.Sprintf("Your progress is shared %s %s.%s", who, where, warning))
}

// Share turns sharing on. where is a directory, or the URL of a class.Server. Share exports the progress there, and
// updates the export after every change. If the folder was sharing with another class, that export is removed. If the
// first export fails, the folder keeps sharing as before. Call FlushSharing before the process exits.
func (f *Folder) Share(where string) error {
	target, err := parseShareTarget(where)
	if err != nil {
		return err
	}
	t, err := f.exportTo(target)
	switch {
	case err == nil:
	case !t.on(): // the problem is in the learner's folder
		return err
	case t.URL != "":
		return joinError(t.URL, err)
	default:
		return fmt.Errorf("cannot share your progress in %s: %s; specify an existing directory that you can write to",
			t.Dir, ShareProblem(err))
	}
	f.setShareProblem(nil)
	defer f.Publish()
	var previous shareTarget
	err = f.updateSettings(func(s *settings) {
		previous = s.Share
		if previous.on() {
			s.Leftovers = append(s.Leftovers, previous)
		}
		s.Share = s.Share.at(t)
		for i, old := range s.Leftovers {
			if sameClass(old, t) {
				s.Leftovers[i] = old.at(t) // the old URL may no longer work
			} else if old.URL != "" && old.Class == "" && t.URL != "" {
				s.Leftovers = append(s.Leftovers, old.at(t)) // it may be this class, with a new address and a new code
			}
		}
		s.Leftovers = slices.DeleteFunc(s.Leftovers, func(old shareTarget) bool {
			return old.place() == t.place() && old.secret() == s.Share.secret()
		})
	})
	if err != nil {
		return err
	}
	err = f.removeLeftovers(func(old shareTarget) shareTarget {
		if old.place() != t.place() && old.place() != previous.place() {
			return shareTarget{}
		}
		return old
	})
	if err != nil {
		f.note(value.Escape(fmt.Sprintf("Warning: %v.", err)))
	}
	return nil
}

var errUnresponsive = errors.New("the directory is not responding")

// withShareTimeout runs an operation on the shared directory, and stops waiting for it after protocol.ShareTimeout.
func withShareTimeout(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-time.After(protocol.ShareTimeout):
		return errUnresponsive
	}
}

// ShareProblem returns a short message that tells the learner why the shared progress file could not be written. It
// leaves out the path in err, which may be that of a temporary file.
func ShareProblem(err error) string {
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
		// The write must be atomic, because a reader takes an empty file for success.
		_ = durable.WriteFile(f.state(shareProblemFile), []byte(ShareProblem(err)), 0o644)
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
