package class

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
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

// The limits of a Server. None applies to an IP address, because a whole class can be behind one.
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

// joinCodeFile is hidden, so that a Reader ignores it.
const joinCodeFile = ".join-code"

// Server receives learners' exports over HTTP, and stores them in a directory for a Reader.
//
// The last element of a request's path is the join code, so a reverse proxy may keep or remove its path prefix. PUT
// stores an export, and DELETE removes it; nothing can be read. Each learner chooses a secret bearer token, whose hash
// names the learner's file. The directory is therefore the server's only durable state.
type Server struct {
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

// NewServer returns a server for dir. It creates the directory and the join code if they do not exist.
func NewServer(catalog *exercises.Catalog, dir string) (*Server, error) {
	file := filepath.Join(dir, joinCodeFile)
	b, err := robustio.ReadFile(file)
	code := strings.ToLower(strings.TrimSpace(string(textfile.Text(b))))
	if errors.Is(err, fs.ErrNotExist) {
		code, err = newJoinCode(), os.MkdirAll(dir, 0o700)
	}
	if err == nil && !protocol.JoinCodeFormat.MatchString(code) {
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
			dir, workshop.ShareProblem(err))
	}
	return &Server{Code: code, store: store, catalog: catalog}, nil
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
func (s *Server) Serve(l net.Listener) (stop func()) {
	server := &http.Server{
		Handler: s, ReadTimeout: protocol.ShareTimeout, WriteTimeout: 2 * protocol.ShareTimeout, MaxHeaderBytes: 16 << 10,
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
func (s *Server) Problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.failedAt) > protocol.HeartbeatInterval {
		return nil
	}
	return s.problem
}

func (s *Server) report(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.problem, s.failedAt = err, time.Now()
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(protocol.ClassHeader, "1")
	w.Header().Set(protocol.ClassIDHeader, s.store.state.ID)
	status, err := s.handle(r)
	if newer, ok := errors.AsType[protocol.Superseded](err); ok {
		w.Header().Set(protocol.SequenceHeader, strconv.FormatInt(newer.Sequence, 10))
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

func (s *Server) handle(r *http.Request) (status int, err error) {
	token, bearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	sum := sha256.Sum256([]byte(token))
	id := fmt.Sprintf("%x", sum[:10])
	sequence, sequenceErr := requestSequence(r)
	switch {
	case r.Method != http.MethodPut && r.Method != http.MethodDelete:
		return http.StatusMethodNotAllowed, errors.New(`to join this class, run "ramaworkshop progress share URL"`)
	case subtle.ConstantTimeCompare([]byte(strings.ToLower(path.Base(r.URL.Path))), []byte(s.Code)) != 1:
		return http.StatusForbidden, errors.New("the join code at the end of the URL is wrong")
	case !bearer || len(token) < 32:
		return http.StatusBadRequest, errors.New("the Authorization header is missing or invalid; a proxy must forward it")
	case sequenceErr != nil:
		return http.StatusBadRequest, sequenceErr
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

func requestSequence(r *http.Request) (int64, error) {
	text := r.Header.Get(protocol.SequenceHeader)
	if text == "" {
		return 0, fmt.Errorf("the request has no %s header; upgrade ramaworkshop if it is older than v0.6.0, and "+
			"check that any proxy forwards the header", protocol.SequenceHeader)
	}
	n, err := strconv.ParseUint(text, 10, protocol.SequenceBits)
	if err != nil {
		return 0, fmt.Errorf("the %s header is not a valid number", protocol.SequenceHeader)
	}
	return int64(n), nil
}

// storeStatus converts the result of a classStore to a response.
func storeStatus(err error) (int, error) {
	switch {
	case err == nil:
		return http.StatusNoContent, nil
	case errors.As(err, new(protocol.Superseded)):
		return http.StatusConflict, err
	case errors.Is(err, errClassFull):
		return http.StatusInsufficientStorage, err
	}
	return http.StatusInsufficientStorage, errors.New("on the teacher's machine, " + workshop.ShareProblem(err))
}

// allow applies the rate limits. Refused requests are not counted, so one learner cannot use up the class's limit.
func (s *Server) allow(id string) bool {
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

func (s *Server) receive(id string, sequence int64, body io.Reader) (status int, err error) {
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
	x, err := workshop.ParseExport(b, s.catalog)
	if err == nil {
		err = workshop.CheckName(x.Name)
		x.Trim(s.catalog)
	}
	s.parsing.Unlock()
	if errors.Is(err, workshop.ErrOtherCourse) {
		return http.StatusBadRequest, errors.New("the class is taking a different course")
	} else if err != nil {
		return http.StatusBadRequest, fmt.Errorf("the export was refused: %w", err)
	}
	// Only the token identifies the learner, so an upload cannot claim to supersede another learner's file.
	x.ShareID, x.Imported = id, nil
	x.UseLocalClock()
	return storeStatus(s.store.put(id, sequence, x))
}
