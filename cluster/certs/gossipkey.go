package certs

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Gossip returns the gossip encryption key. encodedKey is the base64 value of the --encrypt flag. If encodedKey is
// empty, Gossip reads the key from a file in dir.
func Gossip(dir, encodedKey string) ([]byte, error) {
	source := "the --encrypt key"
	if encodedKey == "" && dir != "" {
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
	if encodedKey == "" && dir == "" {
		return nil, nil
	}
	key, err := base64.StdEncoding.DecodeString(encodedKey)
	if err != nil || len(key) != 16 && len(key) != 24 && len(key) != 32 { // never include the key in the error
		return nil, fmt.Errorf(`%s must be 16, 24 or 32 bytes, encoded in base64: copy the key from another node. For a new `+
			`cluster, generate a key with "head -c 32 /dev/urandom | base64"`, source)
	}
	return key, nil
}
