package workshop_test

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

func newServer(t *testing.T, dir string) *class.Server {
	s, err := class.NewServer(exercises.All(), dir)
	must(t, err)
	return s
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestClassResumesBehindHTTPSProxy(t *testing.T) {
	for _, stripped := range []string{"", "/school/rama"} {
		s := sharer{bareFolder(t), t, t.TempDir()}
		var backend atomic.Pointer[url.URL]
		start := func() (code string, stop func()) {
			l := suite.Listen(t)
			backend.Store(&url.URL{Scheme: "http", Host: l.Addr().String()})
			server := newServer(t, s.shared)
			return server.Code, server.Serve(l)
		}
		quiet, mux := log.New(io.Discard, "", 0), http.NewServeMux()
		mux.Handle("/school/rama/", http.StripPrefix(stripped, &httputil.ReverseProxy{
			ErrorLog: quiet, Rewrite: func(r *httputil.ProxyRequest) {
				b, _ := io.ReadAll(r.In.Body)
				if bytes.Contains(b, []byte("secret")) {
					t.Errorf("source code was sent: %s", b)
				}
				r.Out.Body = io.NopCloser(bytes.NewReader(b))
				r.SetURL(backend.Load())
			},
		}))
		proxy := httptest.NewUnstartedServer(mux)
		proxy.Config.ErrorLog = quiet
		proxy.StartTLS()
		t.Cleanup(proxy.Close)
		code, stop := start()
		link := proxy.URL + "/school/rama/" + code
		workshop.SetClassTransport(t, nil)
		wantError(t, s.Share(link), "certificate is not trusted")
		workshop.SetClassTransport(t, proxy.Client().Transport)
		must(t, s.Share(link))
		if s.flush(); strings.Contains(s.Sharing().String(), "not encrypted") {
			t.Error(s.Sharing())
		}

		stop()
		s.fail("secret", "offline", 0)
		if s.flush(); !strings.Contains(s.ShareWarning(), "from the server (HTTP status 502)") {
			t.Errorf("during the outage: %v", s.Sharing())
		}
		_, stop = start()
		t.Cleanup(stop)
		s.Folder = &workshop.Folder{Dir: s.Dir, Catalog: s.Catalog} // the learner restarts too
		s.Publish()
		if s.flush(); s.wantLearners(1)[0].Current.Finding.Label() != "offline" || s.Sharing().Problem != "" {
			t.Errorf("after the restarts: %v", s.Sharing())
		}

		// Joining at the teacher's new address leaves no second entry.
		proxy.Close()
		must(t, s.Share(backend.Load().String()+"/"+strings.ToUpper(code)+"/\r"))
		s.flush()
		s.wantLearners(1)
		remove, err := s.StopSharing()
		must(t, err)
		must(t, remove())
		s.wantLearners(0)
	}
}

// slowNetwork passes requests to a handler after a delay, without sockets.
type slowNetwork struct {
	http.Handler
	seconds atomic.Int64
}

func (n *slowNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	httptrace.ContextClientTrace(r.Context()).WroteHeaders()
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case <-time.After(time.Duration(n.seconds.Load()) * time.Second):
		w := httptest.NewRecorder()
		n.ServeHTTP(w, r)
		return w.Result(), nil
	}
}

func TestSlowTeacherDelaysNoVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := sharer{bareFolder(t), t, t.TempDir()}
		server := newServer(t, s.shared)
		network := &slowNetwork{Handler: server}
		workshop.SetClassTransport(t, network)
		must(t, s.Share("http://127.0.0.1/"+server.Code))
		defer s.flush()
		for _, seconds := range []int64{4, 3600} {
			network.seconds.Store(seconds)
			start, code := time.Now(), fmt.Sprint(seconds)
			s.fail("a", "first", 0)
			synctest.Wait()
			if s.fail("b", code, 0); time.Since(start) > 0 {
				t.Error("a verdict waited for the teacher")
			}
			time.Sleep(25 * time.Second)
			if warning := s.ShareWarning(); strings.Contains(warning, "server is not responding") != (seconds > 10) {
				t.Errorf("with a delay of %d s, the warning is %q", seconds, warning)
			}
			network.seconds.Store(0)
			time.Sleep(15 * time.Second)
			if s.wantLearners(1)[0].Current.Finding.Label() != code || s.Sharing().Problem != "" {
				t.Errorf("after a delay of %d s, the last verdict is missing: %v", seconds, s.Sharing())
			}
		}
	})
}

func TestShareExplainsBadURLs(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("/", newServer(t, t.TempDir()))
	mux.Handle("/moved", http.RedirectHandler("/new", http.StatusPermanentRedirect))
	mux.HandleFunc("/portal", func(http.ResponseWriter, *http.Request) {})
	server := httptest.NewServer(mux)
	defer server.Close()
	f := bareFolder(t)
	for link, want := range map[string]string{
		"http://%s": "does not end with a join code", "http://%s/0000-0000": "join code at the end of the URL is wrong",
		"%s/0000-0000": "must start with http", "http:/%s/a": "must start with http", "https://%s/a": "not https",
		"http://%s/moved": "redirects to", "http://%s/portal": "is not from", "http://me@%s/a": "user name",
		"http//%s/a": "must start with http", "%s": "must start with http", `http://%s\a`: "backslash",
	} {
		if wantError(t, f.Share(fmt.Sprintf(link, server.Listener.Addr())), want); f.Sharing().On() {
			t.Fatalf("%s turned sharing on", link)
		}
	}
}

// lastSequence numbers the requests of classRequest.
var lastSequence atomic.Int64

// classRequest returns a request with the token of the given learner, and a new sequence number.
func classRequest(s *class.Server, method string, learner int, body io.Reader) *http.Request {
	r := httptest.NewRequest(method, "/"+s.Code, body)
	r.Header.Set("Authorization", fmt.Sprintf("Bearer ../%032d", learner))
	r.Header.Set(protocol.SequenceHeader, fmt.Sprint(lastSequence.Add(1)))
	return r
}

// wantStatus sends a request of unknown length with the token of the given learner.
func wantStatus(t *testing.T, s *class.Server, method string, learner int, body string, want int) {
	t.Helper()
	w, r := httptest.NewRecorder(), classRequest(s, method, learner, io.MultiReader(strings.NewReader(body)))
	if s.ServeHTTP(w, r); w.Code != want {
		t.Fatalf("%s by learner %d: got %d %s, want %d", method, learner, w.Code, w.Body, want)
	}
}

func TestClassServerSeparatesLearners(t *testing.T) {
	s := sharer{bareFolder(t), t, t.TempDir()}
	server, start := newServer(t, s.shared), time.Now().Truncate(time.Second)
	wantStatus(t, server, "PUT", 1, exportOf("../Ada", "../A", 20, ""), 204)
	ada := s.wantLearners(1)[0]
	if ada.Name != "../Ada" || ada.Minutes != 20 || ada.ExportedAt.Before(start) || ada.ExportedAt.After(time.Now()) {
		t.Errorf("got %+v, want the name as sent, and times by the teacher's clock", ada)
	}
	stored := readFile(t, ada.File)
	id := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(ada.File), "learner-"), ".json")
	wantStatus(t, server, "PUT", 2, fmt.Sprintf(`{"imported": [%q], %s`, id, stored[1:]), 204)
	s.wantLearners(2)
	wantStatus(t, server, "GET", 2, "", 405)
	wantStatus(t, server, "DELETE", 2, "", 204)
	if s.wantLearners(1); readFile(t, ada.File) != stored {
		t.Error("another learner changed the file")
	}
}

func TestClassServerLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, valid := t.TempDir(), exportOf("Ada", "A", 0, "")
		for i := range 499 {
			must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("learner-%d.json", i)), nil, 0o600))
		}
		s := newServer(t, dir)
		wantStatus(t, s, "PUT", 0, valid+strings.Repeat(" ", 256<<10), 413)
		checks := `"fib": {"checks": [` + strings.Repeat("{},", 20_000) + "{}]}"
		wantStatus(t, s, "PUT", 0, exportOf("Ada", "A", 0, checks), 413)
		for _, bad := range []string{
			"", "null", valid[:50], exportOf("a\nb", "A", 0, ""), `{"version": 1, "exercises": {"knitting": {}}}`,
		} {
			wantStatus(t, s, "PUT", 0, bad, 400)
		}
		for range 20 {
			wantStatus(t, s, "PUT", 1, valid, 204)
		}
		wantStatus(t, s, "PUT", 1, valid, 429)
		wantStatus(t, s, "PUT", 2, valid, 507)
		wantError(t, s.Problem(), "500 learners")
		must(t, os.Remove(filepath.Join(dir, "learner-0.json")))
		time.Sleep(time.Second)
		wantStatus(t, s, "PUT", 2, valid, 204)
		wantStatus(t, s, "PUT", 1, valid, 204)
		for i := range 1998 {
			wantStatus(t, s, "PUT", 3+i, "", 400)
		}
		wantStatus(t, s, "PUT", 1, valid, 429)
	})
}

func TestShareAcceptsPastedURLs(t *testing.T) {
	s := sharer{bareFolder(t), t, t.TempDir()}
	server := newServer(t, s.shared)
	workshop.SetClassTransport(t, &slowNetwork{Handler: server})
	const base = "http://127.0.0.1/Rama/"
	for _, format := range []string{"%s%s%s", "%s%s–%s", "<%s%s-%s>", "`%s%s-%s`."} {
		must(t, s.Share(fmt.Sprintf(format, base, strings.ToUpper(server.Code[:4]), server.Code[5:])))
		if s.flush(); s.Sharing().URL != base+server.Code {
			t.Errorf("%s: %v", format, s.Sharing())
		}
	}
	s.wantLearners(1)
}

func TestJoinRetriedAfterLostResponse(t *testing.T) {
	s := sharer{bareFolder(t), t, t.TempDir()}
	server := newServer(t, s.shared)
	network := &slowNetwork{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		server.ServeHTTP(httptest.NewRecorder(), r)
		w.WriteHeader(http.StatusGatewayTimeout)
	})}
	workshop.SetClassTransport(t, network)
	wantError(t, s.Share("http://127.0.0.1/"+server.Code), "504")
	s.wantLearners(1)
	network.Handler = server
	must(t, s.Share("http://127.0.0.1/"+server.Code))
	s.flush()
	s.wantLearners(1)
}

func TestMovedAndClonedFolders(t *testing.T) {
	for _, overHTTP := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := sharer{bareFolder(t), t, t.TempDir()}
			where := s.shared
			if overHTTP {
				server := newServer(t, s.shared)
				workshop.SetClassTransport(t, &slowNetwork{Handler: server})
				where = "http://127.0.0.1/" + server.Code
			}
			move := func() (old string) {
				old, s.Folder = s.Dir, &workshop.Folder{Dir: filepath.Join(t.TempDir(), "moved"), Catalog: s.Catalog}
				must(t, os.Rename(old, s.Dir))
				return old
			}
			want := func(learners int) {
				t.Helper()
				s.Publish()
				synctest.Wait()
				s.flush()
				s.wantLearners(learners)
			}
			must(t, s.Share(where))
			want(1)
			move()
			want(1)
			link := move()
			_ = os.Symlink(s.Dir, link) // Windows may refuse, which leaves a plain move
			want(1)
			move()
			must(t, s.Share(where))
			want(1)

			original := move() // leave a copy behind
			must(t, os.CopyFS(original, os.DirFS(s.Dir)))
			want(2)
			workshop.SetMachine(t, "renamed", "first")
			want(2)
			file := s.wantLearners(2)[0].File + s.wantLearners(2)[1].File
			workshop.SetMachine(t, "renamed again", "first")
			if want(2); file != s.wantLearners(2)[0].File+s.wantLearners(2)[1].File {
				t.Error("a new host name changed the learner's file")
			}
			must(t, s.SetName("Ada"))
			want(2)
			workshop.SetMachine(t, "clone", "first")
			must(t, s.SetName("Bob"))
			want(3)
			move()
			remove, err := s.StopSharing()
			must(t, err)
			must(t, remove())
			want(2)
		})
	}
}

func TestMemberKeepsPlaceInFullClass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := sharer{bareFolder(t), t, t.TempDir()}
		network := &slowNetwork{Handler: newServer(t, s.shared)}
		workshop.SetClassTransport(t, network)
		join := func(host, name string) {
			time.Sleep(time.Second)
			must(t, s.SetName(name))
			s.flush()
			must(t, s.Share("http://"+host+"/"+network.Handler.(*class.Server).Code))
			s.flush()
		}
		join("first.test", "Ada")
		for i := range 499 {
			must(t, os.WriteFile(filepath.Join(s.shared, fmt.Sprintf("learner-%d.json", i)), nil, 0o600))
		}
		join("first.test", "Ada L")
		must(t, os.Remove(filepath.Join(s.shared, ".join-code")))
		network.Handler = newServer(t, s.shared)
		join("second.test", "Ada Lovelace")
		if c := class.Read(s.Catalog, []string{s.shared}, 0); len(c.Learners) != 1 {
			t.Errorf("got %d learners", len(c.Learners))
		}
	})
}

func TestLeavingAClass(t *testing.T) {
	s := sharer{bareFolder(t), t, t.TempDir()}
	first, second := newServer(t, s.shared), newServer(t, t.TempDir())
	network := &slowNetwork{Handler: first}
	workshop.SetClassTransport(t, network)
	must(t, s.SetName("Ada"))
	must(t, s.Share("http://teacher.test/"+first.Code))
	s.flush()
	settings := filepath.Join(s.Dir, ".ramaworkshop", "settings.json")
	backup := readFile(t, settings)
	s.Publish()
	s.flush()

	// The folder is restored from a backup, and another class takes over the address.
	must(t, os.WriteFile(settings, []byte(backup), 0o600))
	network.Handler = second
	must(t, s.Share("http://teacher.test/"+second.Code))
	if s.flush(); len(s.Notes) != 1 || !strings.Contains(s.Notes[0], first.Code+" is no longer updated, but could not") {
		t.Errorf("the notes are %q", s.Notes)
	}
	remove, err := s.StopSharing()
	must(t, err)
	wantError(t, remove(), "could not be removed")
	network.Handler = first
	must(t, remove())
	s.wantLearners(0)
}

func TestRequestsWithoutSequenceChangeNothing(t *testing.T) {
	dir := t.TempDir()
	s := newServer(t, dir)
	wantStatus(t, s, "PUT", 1, exportOf("Ada", "A", 0, ""), 204)
	contents := func() (all string) {
		files, err := os.ReadDir(dir)
		must(t, err)
		for _, file := range files {
			all += file.Name() + "\n" + readFile(t, filepath.Join(dir, file.Name()))
		}
		return all
	}
	before := contents()
	for header, want := range map[string]string{"": "upgrade ramaworkshop", "-1": "not a valid number"} {
		for _, method := range []string{"PUT", "DELETE"} {
			for _, learner := range []int{1, 2} {
				r := classRequest(s, method, learner, strings.NewReader(exportOf("Bob", "B", 0, "")))
				r.Header.Del(protocol.SequenceHeader)
				if header != "" {
					r.Header.Set(protocol.SequenceHeader, header)
				}
				w := httptest.NewRecorder()
				s.ServeHTTP(w, r)
				if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
					t.Errorf("%s with the number %q: got %d %s, want %q", method, header, w.Code, w.Body, want)
				}
			}
		}
	}
	if after := contents(); after != before {
		t.Errorf("the directory had:\n%s\nand now has:\n%s", before, after)
	}
}

func TestUploadThatArrivesAfterItsRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := sharer{bareFolder(t), t, t.TempDir()}
		server := newServer(t, s.shared)
		network := &slowNetwork{Handler: server}
		workshop.SetClassTransport(t, network)
		must(t, s.Share("http://teacher.test/"+server.Code))
		s.flush()

		network.seconds.Store(5)
		s.Publish()
		synctest.Wait()
		network.seconds.Store(0)
		remove, err := s.StopSharing()
		must(t, err)
		must(t, remove())
		s.flush()
		s.wantLearners(0)
	})
}

func TestErrorsNameTheProxy(t *testing.T) {
	for _, status := range []int{0, 200, 302, 403, 407, 502, 503} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if status == http.StatusFound {
				w.Header().Set("Location", "http://login.test/")
			}
			w.WriteHeader(status)
		}))
		defer proxy.Close()
		address := &url.URL{Scheme: "http", Host: proxy.Listener.Addr().String()}
		if status == 0 { // the proxy is not running
			address.Host = suite.ReserveAddress(t)
		}
		address.User = url.UserPassword("me", "hunter2")
		workshop.SetClassTransport(t, &http.Transport{Proxy: http.ProxyURL(address)})
		for _, scheme := range []string{"http", "https"} {
			err := bareFolder(t).Share(scheme + "://teacher.test:7070/k7mp-x3qa")
			wantError(t, err, "the proxy http://"+address.Host+",")
			wantError(t, err, "add teacher.test to the environment variable NO_PROXY")
			if text := fmt.Sprint(err); strings.Contains(text, "hunter2") || strings.Contains(text, "check the URL") {
				t.Error(err)
			}
		}
	}
}

func TestUploadsAreTrimmed(t *testing.T) {
	s := sharer{bareFolder(t), t, t.TempDir()}
	server := newServer(t, s.shared)
	var unknown strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&unknown, `,"%x":{}`, i)
	}
	many := func(element string) string { return "[" + strings.Repeat(element+",", 5000) + element + "]" }
	long := strings.Repeat("x", 50_000)
	for _, rest := range []string{
		`{}` + unknown.String() + `}`, `{"checks": ` + many(`{"status": "not-yet"}`) + `}}`,
		`{"undo": ` + many(`""`) + `, "hint_order": ` + many("0") + `, "plateau": {"tried": ` + many(`""`) + `}}}`,
		`{"graded": "` + long + `", "checks": [{"status": "not-yet", "name": "` + long + `", "got": "` + long + `"}]}}`,
		`{}}, "route": "` + long + `", "current": {"exercise": "` + long + `", "finding": {"text": "` + long + `"}}`,
	} {
		wantStatus(t, server, "PUT", 1, `{"version": 1, "exercises": {"fib": `+rest+`}`, 204)
		if stored := readFile(t, s.wantLearners(1)[0].File); len(stored) > 2000 {
			t.Errorf("%.40s takes %d bytes", rest, len(stored))
		}
	}
}

func TestUnfinishedUploadsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, export := newServer(t, t.TempDir()), exportOf("Ada", "A", 0, "")
		stalled, resume := io.Pipe()
		for i := range 64 {
			r := classRequest(s, "PUT", 100+i, io.MultiReader(bytes.NewReader(make([]byte, 256<<10)), stalled))
			go s.ServeHTTP(httptest.NewRecorder(), r)
		}
		synctest.Wait()
		wantStatus(t, s, "PUT", 1, export, 429)
		resume.CloseWithError(io.ErrUnexpectedEOF)
		synctest.Wait()
		wantStatus(t, s, "PUT", 1, export, 204)
	})
}
