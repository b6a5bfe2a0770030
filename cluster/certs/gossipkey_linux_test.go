package certs

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func TestNodesThatStartTogetherShareTheUsersKey(t *testing.T) {
	config := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", config)
	keys := make([][]byte, 16)
	var wg sync.WaitGroup
	for i := range keys {
		wg.Go(func() {
			var err error
			if keys[i], err = NodeGossip(t.TempDir()); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	for _, key := range keys {
		if len(key) != 32 || !bytes.Equal(key, keys[0]) {
			t.Fatalf("got the keys %x", keys)
		}
	}
	if info, err := os.Stat(filepath.Join(config, "ramaworkshop", GossipKey)); err != nil || info.Mode() != 0o600 {
		t.Errorf("the key's file: %v, %v", info, err)
	}

	data := t.TempDir()
	if _, err := NodeGossip(data); err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	if again, err := NodeGossip(data); err != nil || !bytes.Equal(again, keys[0]) {
		t.Errorf("after a restart in another environment, the node has the key %x, %v", again, err)
	}
	if other, err := NodeGossip(t.TempDir()); err != nil || bytes.Equal(other, keys[0]) {
		t.Errorf("another user has the key %x, %v", other, err)
	}
	t.Setenv("XDG_CONFIG_HOME", "")
	t.Setenv("HOME", "")
	if _, err := NodeGossip(t.TempDir()); err == nil || !strings.Contains(err.Error(), "Set HOME") {
		t.Errorf("without a home directory: %v", err)
	}
}
