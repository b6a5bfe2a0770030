package worker

import (
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestCopyNamesDamagedSource(t *testing.T) {
	s := &source{incomingCopy: &incomingCopy{result: make(chan error, 1)}, worker: 2}
	s.Receive(nil, [][]byte{[]byte(markerUnreadable)})
	s.Receive(nil, [][]byte{[]byte("000014.sst is corrupt")})
	s.Gone(nil, io.EOF)
	want := "worker 2 cannot be copied because " + meta.DataDamaged + ": 000014.sst is corrupt"
	if err := <-s.result; !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
