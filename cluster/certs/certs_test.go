package certs

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// handshake performs a TLS handshake and returns the client certificate that the server saw.
func handshake(t *testing.T, server, client *tls.Config) (*x509.Certificate, error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	done := make(chan error, 1)
	go func() {
		c, err := tls.Dial("tcp", l.Addr().String(), client)
		if err == nil {
			defer c.Close()
			if _, err = c.Write([]byte("x")); err == nil {
				_, err = c.Read(make([]byte, 1)) // wait until the server has verified the client
			}
		}
		done <- err
	}()
	a, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	s := tls.Server(a, server)
	if _, err := s.Read(make([]byte, 1)); err != nil {
		a.Close()
		<-done
		return nil, err
	}
	if _, err := s.Write([]byte("y")); err != nil {
		t.Fatal(err)
	}
	return s.ConnectionState().PeerCertificates[0], <-done
}

func TestFolder(t *testing.T) {
	dir, other := filepath.Join(t.TempDir(), "tls"), filepath.Join(t.TempDir(), "other")
	for _, d := range []string{dir, other} {
		if renewed, err := Create(d); err != nil || renewed {
			t.Fatal(renewed, err)
		}
	}
	server, peer, err := Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	client, err := Client(dir)
	if err != nil {
		t.Fatal(err)
	}
	if c, err := handshake(t, server, peer); err != nil || !IsNode(c) {
		t.Error("a node is not taken for one:", err)
	}
	if c, err := handshake(t, server, client); err != nil || IsNode(c) {
		t.Error("a client is taken for a node:", err)
	}
	stranger, err := Client(other)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := handshake(t, server, stranger); err == nil {
		t.Error("a client of another authority is let in")
	}
	bare := &tls.Config{RootCAs: peer.RootCAs, ServerName: nodeName}
	if _, err := handshake(t, server, bare); err == nil {
		t.Error("a client without a certificate is let in")
	}

	key, err := Gossip(dir, "")
	if err != nil || len(key) != 32 {
		t.Fatal(len(key), err)
	}
	old, _ := os.ReadFile(filepath.Join(dir, "node.pem"))
	if renewed, err := Create(dir); err != nil || !renewed {
		t.Fatal(renewed, err)
	}
	if now, _ := os.ReadFile(filepath.Join(dir, "node.pem")); string(now) == string(old) {
		t.Error("the certificate was not renewed")
	}
	if again, _ := Gossip(dir, ""); string(again) != string(key) {
		t.Error("the key of gossip has changed")
	}
	if client, err = Client(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := handshake(t, server, client); err != nil {
		t.Error("old and new certificates do not go together:", err)
	}
	if runtime.GOOS == "windows" {
		return // its file modes have no owner permissions
	}
	for _, name := range []string{"ca-key.pem", "node-key.pem", "client-key.pem", GossipKey} {
		if st, err := os.Stat(filepath.Join(dir, name)); err != nil || st.Mode().Perm() != 0o600 {
			t.Errorf("%s can be read by others: %v, %v", name, st.Mode(), err)
		}
	}
}

func TestWrongFolders(t *testing.T) {
	f := func(name, want string, corrupt func(dir string)) {
		t.Helper()
		dir := filepath.Join(t.TempDir(), "tls")
		if _, err := Create(dir); err != nil {
			t.Fatal(err)
		}
		corrupt(dir)
		if _, _, err := Node(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	f("nothing", "tls init", func(dir string) { os.RemoveAll(dir) })
	f("no key", "node-key.pem", func(dir string) { os.Remove(filepath.Join(dir, "node-key.pem")) })
	f("text", "not a valid certificate", func(dir string) { os.WriteFile(filepath.Join(dir, "ca.pem"), []byte("x"), 0o600) })
	f("another authority", "belong to the same cluster", func(dir string) {
		if err := (&signer{dir: dir, now: time.Now()}).createAuthority(); err != nil {
			t.Fatal(err)
		}
	})
}

func TestGossipKeys(t *testing.T) {
	if key, err := Gossip("", "MDEyMzQ1Njc4OWFiY2RlZg=="); len(key) != 16 || err != nil {
		t.Error(key, err)
	}
	for _, bad := range []string{"secret", "c2VjcmV0"} {
		if _, err := Gossip("", bad); err == nil || strings.Contains(err.Error(), bad) {
			t.Errorf("%s: %v", bad, err)
		}
	}
}
