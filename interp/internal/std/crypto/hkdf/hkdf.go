// Package hkdf adapts the generic functions of crypto/hkdf to their compiled instances for hash.Hash.
package hkdf

import (
	"crypto/hkdf"
	"hash"
)

// Extract generates a pseudorandom key from a secret and a salt.
func Extract[H hash.Hash](h func() H, secret, salt []byte) ([]byte, error) {
	return hkdf.Extract(func() hash.Hash { return h() }, secret, salt)
}

// Expand derives a key from a pseudorandom key.
func Expand[H hash.Hash](h func() H, pseudorandomKey []byte, info string, keyLength int) ([]byte, error) {
	return hkdf.Expand(func() hash.Hash { return h() }, pseudorandomKey, info, keyLength)
}

// Key derives a key from a secret and a salt.
func Key[H hash.Hash](h func() H, secret, salt []byte, info string, keyLength int) ([]byte, error) {
	return hkdf.Key(func() hash.Hash { return h() }, secret, salt, info, keyLength)
}
