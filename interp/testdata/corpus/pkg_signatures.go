package main

import (
	"bytes"
	"crypto"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/mlkem"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func verify(key crypto.PublicKey, digest, sig []byte) bool {
	switch key := key.(type) {
	case ed25519.PublicKey:
		return ed25519.Verify(key, digest, sig)
	case *rsa.PublicKey:
		return rsa.VerifyPKCS1v15(key, crypto.SHA256, digest, sig) == nil
	case *ecdsa.PublicKey:
		return ecdsa.VerifyASN1(key, digest, sig)
	}
	return false
}

func main() {
	digest := sha256.Sum256([]byte("request"))
	ed := ed25519.NewKeyFromSeed(digest[:])
	fmt.Printf("%x %v\n", ed25519.Sign(ed, digest[:]), ed.Public().(ed25519.PublicKey).Equal(ed.Public()))
	for i, signer := range []crypto.Signer{
		ed, must(rsa.GenerateKey(rand.Reader, 1024)), must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)),
	} {
		hash := crypto.SHA256
		if i == 0 {
			hash = 0
		}
		sig := must(signer.Sign(rand.Reader, digest[:], hash))
		text := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must(x509.MarshalPKIXPublicKey(signer.Public()))})
		block, _ := pem.Decode(text)
		key := must(x509.ParsePKIXPublicKey(block.Bytes))
		keys := map[string]crypto.PublicKey{"k": key}
		fmt.Printf("%T %v %v\n", key, verify(keys["k"], digest[:], sig), verify(signer.Public(), digest[:], sig[1:]))
	}

	now := time.Unix(1700000000, 0)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "root"}, NotBefore: now, NotAfter: now.Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	cert := must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, ed.Public(), ed))))
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	chains, err := cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now})
	fmt.Println(cert.Subject, cert.IPAddresses, len(chains), err)
	fmt.Println(asn1.Marshal(struct{ R, S *big.Int }{big.NewInt(1), big.NewInt(2)}))

	a, b := must(ecdh.X25519().GenerateKey(rand.Reader)), must(ecdh.X25519().GenerateKey(rand.Reader))
	fmt.Println(bytes.Equal(must(a.ECDH(b.PublicKey())), must(b.ECDH(a.PublicKey()))))
	kem := must(mlkem.GenerateKey768())
	shared, sealed := kem.EncapsulationKey().Encapsulate()
	fmt.Println(bytes.Equal(shared, must(kem.Decapsulate(sealed))))

	fmt.Printf("%x\n", must(pbkdf2.Key(sha256.New, "password", digest[:], 100, 16)))
	fmt.Printf("%x\n", must(hkdf.Key(sha3.New256, digest[:], nil, "info", 16)))
	fmt.Printf("%x\n", must(hkdf.Expand(sha256.New, must(hkdf.Extract(sha256.New, digest[:], nil)), "info", 16)))
}
