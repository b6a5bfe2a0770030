package workshop

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// The limits of a ClassServer. None applies to an IP address, because a whole class can be behind one.
const (
	maxUploadBytes = 256 << 10
	maxLearners    = 500
	learnerRate    = 20   // requests per second of one learner
	classRate      = 2000 // requests per second of all learners
	// maxUploadValues limits the memory for parsing one upload.
	maxUploadValues = 20_000
	// maxBufferedBytes limits the uploads that are in memory at the same time.
	maxBufferedBytes = 16 << 20
)

const (
	// classHeader marks the responses of a ClassServer, as opposed to those of a proxy or a captive portal.
	classHeader = "Ramaworkshop-Class"
	// classIDHeader has the classState.ID.
	classIDHeader = "Ramaworkshop-Class-Id"
	// sequenceHeader has the sequence number of a request. In a response with status 409, it has the number that
	// superseded the request.
	sequenceHeader = "Ramaworkshop-Sequence"
	sequenceBits   = 53 // JSON tools can represent such numbers exactly
	// joinCodeFile is hidden, so that a ClassReader ignores it.
	joinCodeFile = ".join-code"
)

var joinCodeFormat = regexp.MustCompile(`^[a-z0-9]{4}-[a-z0-9]{4}$`)

// ClassServer receives learners' exports over HTTP, and stores them in a directory for a ClassReader.
//
// The last element of a request's path is the join code, so a reverse proxy may keep or remove its path prefix. PUT
// stores an export, and DELETE removes it; nothing can be read. Each learner chooses a secret bearer token, whose hash
// names the learner's file. The directory is therefore the server's only durable state.
type ClassServer struct {
	// Code is the join code.
	Code string

	store   *classStore
	catalog *exercises.Catalog

	buffered atomic.Int64 // the bytes of the uploads in progress
	parsing  sync.Mutex   // until it is trimmed, a parsed upload can take many times its size

	mu       sync.Mutex
	window   time.Time      // the start of the second that requests and total count
	requests map[string]int // by learner
	total    int            // the sum of requests
	problem  error          // why an export was last refused for a cause that the teacher can fix
	failedAt time.Time
}

// NewClassServer returns a server for dir. It creates the directory and the join code if they do not exist.
func NewClassServer(catalog *exercises.Catalog, dir string) (*ClassServer, error) {
	file := filepath.Join(dir, joinCodeFile)
	b, err := os.ReadFile(file)
	code := strings.ToLower(strings.TrimSpace(string(textfile.Text(b))))
	if errors.Is(err, fs.ErrNotExist) {
		code, err = newJoinCode(), os.MkdirAll(dir, 0o700)
	}
	if err == nil && !joinCodeFormat.MatchString(code) {
		return nil, fmt.Errorf("%s does not contain a join code: delete the file to generate a new code", file)
	}
	if err == nil {
		err = durable.WriteFile(file, []byte(code+"\n"), 0o600)
	}
	var store *classStore
	if err == nil {
		store, err = openClassStore(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot store exports in %s: %s; specify a directory that you can write to",
			dir, shareProblem(err))
	}
	return &ClassServer{Code: code, store: store, catalog: catalog}, nil
}

// newJoinCode returns a random code without the letters that resemble 0 and 1.
func newJoinCode() string {
	for {
		if s := strings.ToLower(rand.Text()[:8]); !strings.ContainsAny(s, "ilo") {
			return s[:4] + "-" + s[4:]
		}
	}
}

// Serve handles the connections of l in the background, until stop is called.
func (s *ClassServer) Serve(l net.Listener) (stop func()) {
	server := &http.Server{
		Handler: s, ReadTimeout: shareTimeout, WriteTimeout: 2 * shareTimeout, MaxHeaderBytes: 16 << 10,
		ErrorLog: log.New(io.Discard, "", 0), // log lines would corrupt the class view
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.report(server.Serve(l))
	}()
	return func() {
		server.Close()
		<-done
	}
}

// Problem returns the reason why the server recently could not accept a valid export, or nil.
func (s *ClassServer) Problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.failedAt) > heartbeatInterval {
		return nil
	}
	return s.problem
}

func (s *ClassServer) report(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.problem, s.failedAt = err, time.Now()
}

// ServeHTTP implements http.Handler.
func (s *ClassServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(classHeader, "1")
	w.Header().Set(classIDHeader, s.store.state.ID)
	status, err := s.handle(r)
	if newer, ok := errors.AsType[superseded](err); ok {
		w.Header().Set(sequenceHeader, strconv.FormatInt(newer.sequence, 10))
	}
	switch status {
	case http.StatusNoContent:
		w.WriteHeader(status)
		return
	case http.StatusMethodNotAllowed:
		w.Header().Set("Allow", "PUT, DELETE")
	case http.StatusTooManyRequests:
		w.Header().Set("Retry-After", "1")
	case http.StatusInsufficientStorage:
		s.report(err)
	}
	w.Header().Set("Connection", "close") // respond without waiting for the rest of the body
	http.Error(w, err.Error(), status)
}

var (
	errUploadSize = fmt.Errorf("the export exceeds the limit of %d KiB", maxUploadBytes>>10)
	errBusy       = errors.New("the server is receiving too many uploads at once")
)

func (s *ClassServer) handle(r *http.Request) (status int, err error) {
	token, bearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	sum := sha256.Sum256([]byte(token))
	id := fmt.Sprintf("%x", sum[:10])
	sequence, valid := requestSequence(r)
	switch {
	case r.Method != http.MethodPut && r.Method != http.MethodDelete:
		return http.StatusMethodNotAllowed, errors.New(`to join this class, run "ramaworkshop progress share URL"`)
	case subtle.ConstantTimeCompare([]byte(strings.ToLower(path.Base(r.URL.Path))), []byte(s.Code)) != 1:
		return http.StatusForbidden, errors.New("the join code at the end of the URL is wrong")
	case !bearer || len(token) < 32:
		return http.StatusBadRequest, errors.New("the Authorization header is missing or invalid; a proxy must forward it")
	case !valid:
		return http.StatusBadRequest, fmt.Errorf("the %s header is not a valid number", sequenceHeader)
	case r.ContentLength > maxUploadBytes:
		return http.StatusRequestEntityTooLarge, errUploadSize
	case !s.allow(id):
		return http.StatusTooManyRequests, fmt.Errorf("too many uploads: the limit per second is %d for a learner and %d "+
			"for the class", learnerRate, classRate)
	case r.Method == http.MethodPut:
		return s.receive(id, sequence, r.Body)
	}
	return storeStatus(s.store.remove(id, sequence))
}

func requestSequence(r *http.Request) (sequence int64, valid bool) {
	text := r.Header.Get(sequenceHeader)
	if text == "" {
		return unnumbered, true
	}
	n, err := strconv.ParseUint(text, 10, sequenceBits)
	return int64(n), err == nil
}

// storeStatus converts the result of a classStore to a response.
func storeStatus(err error) (int, error) {
	switch {
	case err == nil:
		return http.StatusNoContent, nil
	case errors.As(err, new(superseded)), errors.Is(err, errJustRemoved):
		return http.StatusConflict, err
	case errors.Is(err, errClassFull):
		return http.StatusInsufficientStorage, err
	}
	return http.StatusInsufficientStorage, errors.New("on the teacher's machine, " + shareProblem(err))
}

// allow applies the rate limits. Refused requests are not counted, so one learner cannot use up the class's limit.
func (s *ClassServer) allow(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.window) >= time.Second {
		s.window, s.requests, s.total = time.Now(), map[string]int{}, 0
	}
	if s.requests[id] >= learnerRate || s.total >= classRate {
		return false
	}
	s.requests[id]++
	s.total++
	return true
}

// upload is a request's body. It adds the bytes that it reads to a total, and fails if that exceeds maxBufferedBytes.
type upload struct {
	body  io.Reader
	size  int64
	total *atomic.Int64
}

func (u *upload) Read(b []byte) (int, error) {
	n, err := u.body.Read(b)
	u.size += int64(n)
	if u.total.Add(int64(n)) > maxBufferedBytes {
		return n, errBusy
	}
	return n, err
}

func (s *ClassServer) receive(id string, sequence int64, body io.Reader) (status int, err error) {
	u := &upload{body: io.LimitReader(body, maxUploadBytes+1), total: &s.buffered}
	defer func() { s.buffered.Add(-u.size) }()
	b, err := io.ReadAll(u)
	switch {
	case errors.Is(err, errBusy):
		return http.StatusTooManyRequests, err
	case err != nil:
		return http.StatusBadRequest, errors.New("the upload was interrupted")
	case len(b) > maxUploadBytes:
		return http.StatusRequestEntityTooLarge, errUploadSize
	case bytes.Count(b, []byte(",")) >= maxUploadValues:
		return http.StatusRequestEntityTooLarge, fmt.Errorf("the export exceeds the limit of %d values", maxUploadValues)
	}
	s.parsing.Lock()
	x, err := parseExport(b, s.catalog)
	if err == nil {
		err = checkName(x.Name)
		x.trim(s.catalog)
	}
	s.parsing.Unlock()
	if errors.Is(err, errOtherCourse) {
		return http.StatusBadRequest, errors.New("the class is taking a different course")
	} else if err != nil {
		return http.StatusBadRequest, fmt.Errorf("the export was refused: %w", err)
	}
	// Only the token identifies the learner, so an upload cannot claim to supersede another learner's file.
	x.ShareID, x.Imported = id, nil
	x.useLocalClock()
	return storeStatus(s.store.put(id, sequence, x))
}
