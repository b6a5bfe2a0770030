// Package pbkdf2 adapts the generic function of crypto/pbkdf2 to its compiled instance for hash.Hash.
package pbkdf2

import (
	"crypto/pbkdf2"
	"hash"
)

// Key derives a key from a password.
func Key[H hash.Hash](h func() H, password string, salt []byte, iter, keyLength int) ([]byte, error) {
	return pbkdf2.Key(func() hash.Hash { return h() }, password, salt, iter, keyLength)
}
