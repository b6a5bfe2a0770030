package certs

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/lockedfile"

	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
)

// Gossip returns the gossip encryption key. encodedKey is the base64 value of the --encrypt flag. If encodedKey is
// empty, Gossip reads the key from a file in dir.
func Gossip(dir, encodedKey string) ([]byte, error) {
	source := "the --encrypt key"
	if encodedKey == "" {
		source = filepath.Join(dir, GossipKey)
		b, err := os.ReadFile(source)
		if errors.Is(err, fs.ErrPermission) {
			return nil, permissionError(err)
		}
		if err != nil {
			return nil, fmt.Errorf(`%w: every node needs the gossip key that "ramaworkshop tls init" created. Copy the key `+
				"file to this node, or pass the key with --encrypt", err)
		}
		encodedKey = strings.TrimSpace(string(b))
	}
	return decodeGossipKey(source, encodedKey)
}

// decodeGossipKey decodes a key. source names its origin, for the error.
func decodeGossipKey(source, encodedKey string) ([]byte, error) {
	key, err := base64.StdEncoding.DecodeString(encodedKey)
	if err != nil || len(key) != 16 && len(key) != 24 && len(key) != 32 { // never include the key in the error
		return nil, fmt.Errorf(`%s must be 16, 24 or 32 bytes, encoded in base64: copy the key from another node. For a new `+
			`cluster, generate a key with "head -c 32 /dev/urandom | base64"`, source)
	}
	return key, nil
}

// NodeGossip returns the gossip key of a node that has no certificates. At its first start, the node copies its user's
// key into its data directory. It can therefore rejoin its cluster after a restart in another environment.
func NodeGossip(dataDir string) ([]byte, error) {
	if _, err := os.Lstat(filepath.Join(dataDir, GossipKey)); errors.Is(err, fs.ErrNotExist) {
		file, content, err := userGossipKey()
		if err != nil {
			return nil, fmt.Errorf("cannot store the key that keeps other users from joining this node: %w. Set HOME "+
				"to a writable directory, or use --tls-dir", err)
		}
		if _, err := decodeGossipKey(file, strings.TrimSpace(string(content))); err != nil {
			return nil, err
		}
		if err := writeFile(dataDir, GossipKey, content, 0o600); err != nil {
			return nil, err
		}
	}
	return Gossip(dataDir, "")
}

// userGossipKey returns the name and the content of this user's key file, which it generates at first use. The file
// is locked, because the nodes of a cluster often start together.
func userGossipKey() (file string, content []byte, err error) {
	config, err := os.UserConfigDir()
	if err != nil {
		return "", nil, err
	}
	file = filepath.Join(config, "ramaworkshop", GossipKey)
	if err := os.MkdirAll(filepath.Dir(file), privatedir.Mode); err != nil {
		return "", nil, err
	}
	f, err := lockedfile.OpenFile(file, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return "", nil, err
	}
	content, err = io.ReadAll(f)
	if err == nil && len(content) == 0 {
		content = newGossipKey()
		_, err = f.Write(content)
	}
	return file, content, errors.Join(err, f.Close())
}

// newGossipKey returns the content of a key file with a random key.
func newGossipKey() []byte {
	key := make([]byte, 32)
	rand.Read(key)
	return []byte(base64.StdEncoding.EncodeToString(key) + "\n")
}
