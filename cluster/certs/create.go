package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

const (
	day = 24 * time.Hour
	// backdate is how far in the past a new certificate's validity starts. It lets machines with slow clocks accept the
	// certificate.
	backdate = day
	lifetime = 10 * 365 * day
	// webLifetime is the lifetime of the certificate for browsers. Apple's systems reject a server certificate that is
	// valid for more than 825 days, so webLifetime plus backdate must stay below that limit.
	webLifetime = 820 * day
)

// Create generates a cluster's TLS certificates and keys in dir. If dir already has a certificate authority (CA),
// Create renews all certificates. A renewal keeps the CA key and the gossip key, so that old and new certificates work
// together.
//
// The hosts are the IP addresses and names at which browsers reach the nodes. If none are given, a renewal keeps the
// hosts of the existing certificate.
func Create(dir string, hosts ...string) (renewed bool, err error) {
	return create(dir, time.Now(), hosts...)
}

func create(dir string, now time.Time, hosts ...string) (renewed bool, err error) {
	for _, h := range hosts {
		if net.ParseIP(h) == nil && (h == "" || strings.ContainsAny(h, "/:@ ")) {
			return false, fmt.Errorf("invalid host %q: expected an IP address or a host name, such as 10.0.0.1 or "+
				"node1.example.org", h)
		}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return false, err
	}
	if err := durable.SyncDir(filepath.Dir(filepath.Clean(dir))); err != nil {
		return false, err
	}
	s := &signer{dir: dir, now: now}
	// Lstat finds symbolic links whose targets are missing, such as those to a volume that is not mounted.
	if _, err = os.Lstat(filepath.Join(dir, authority+".pem")); errors.Is(err, fs.ErrNotExist) {
		key := filepath.Join(dir, authority+"-key.pem")
		if _, err := os.Lstat(key); !errors.Is(err, fs.ErrNotExist) {
			// The CA certificate is missing, but its key exists. Do not create a new CA, which could overwrite the only
			// copy of the key.
			return false, fmt.Errorf("%s exists, but %s.pem is missing: copy %[2]s.pem from a node. To create a new "+
				"certificate authority instead, which existing nodes will not trust, delete the key first", key, authority)
		}
		err = s.createAuthority()
	} else {
		renewed, err = true, s.renewAuthority()
	}
	if err != nil {
		return false, err
	}
	if old, err := readPair(dir, node); err == nil && len(hosts) == 0 {
		hosts = hostsOf(old.Leaf)
	} else if errors.Is(err, fs.ErrPermission) && len(hosts) == 0 { // the new certificate would lose its hosts
		return false, err
	}
	hosts = append([]string{nodeName, "localhost", "127.0.0.1", "::1"}, hosts...)
	slices.Sort(hosts)
	if err := s.issueAll(slices.Compact(hosts)); err != nil {
		return false, err
	}
	if _, err := os.Lstat(filepath.Join(dir, GossipKey)); !errors.Is(err, fs.ErrNotExist) {
		return renewed, err
	}
	return renewed, writeFile(dir, GossipKey, newGossipKey(), 0o600)
}

// hostsOf returns the hosts in the certificate of a node.
func hostsOf(c *x509.Certificate) []string {
	hosts := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}

// signer creates keys, signs certificates with the CA's key, and writes both to a directory.
type signer struct {
	dir   string
	now   time.Time
	ca    *x509.Certificate
	caKey *ecdsa.PrivateKey
}

func subject(name string) pkix.Name { return pkix.Name{CommonName: "ramaworkshop " + name} }

func (s *signer) createAuthority() (err error) {
	if s.caKey, err = s.newKey(authority); err != nil {
		return err
	}
	return s.signAuthority(s.now.Add(-backdate), nil)
}

// renewAuthority issues a new CA certificate for the existing CA key. Renewing only the other certificates would not be
// enough, because they become invalid when the CA certificate expires.
func (s *signer) renewAuthority() error {
	pair, err := readPair(s.dir, authority)
	if errors.Is(err, fs.ErrPermission) {
		return err
	}
	if err != nil {
		return fmt.Errorf("%w; the certificate authority is needed to sign certificates: set --tls-dir to the directory "+
			"that contains ca-key.pem", err)
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok {
		return fmt.Errorf("%s: the certificate authority's key was not created by ramaworkshop", s.dir)
	}
	s.ca, s.caKey = pair.Leaf, key
	if own := subject(authority).String(); s.ca.Subject.String() == own && s.ca.Issuer.String() == own {
		return s.signAuthority(s.ca.NotBefore, s.ca.SubjectKeyId)
	}
	// This CA was supplied by the operator, who is responsible for renewing it. Only check that it has not expired.
	if s.now.After(s.ca.NotAfter) {
		return fmt.Errorf("%s expired on %s. This certificate authority was not created by ramaworkshop, so ramaworkshop "+
			"cannot renew it. Replace the file with a renewed certificate for %q", filepath.Join(s.dir, authority+".pem"),
			s.ca.NotAfter.Format(time.DateOnly), s.ca.Subject)
	}
	return nil
}

// signAuthority writes the self-signed CA certificate. When renewing a CA, pass its old keyID, because existing
// certificates refer to the CA by that ID. If keyID is nil, an ID is derived from the key.
func (s *signer) signAuthority(notBefore time.Time, keyID []byte) (err error) {
	s.ca = &x509.Certificate{
		Subject: subject(authority), SubjectKeyId: keyID, NotBefore: notBefore, NotAfter: s.now.Add(lifetime),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	s.ca, err = s.sign(authority, s.ca, s.caKey)
	return err
}

func (s *signer) issueAll(hosts []string) error {
	nodeKey, err := s.newKey(node)
	if err != nil {
		return err
	}
	if err := s.issue(node, nodeKey, lifetime, hosts, x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth); err != nil {
		return err
	}
	if err := s.issue(web, nodeKey, webLifetime, hosts, x509.ExtKeyUsageServerAuth); err != nil {
		return err
	}
	clientKey, err := s.newKey(client)
	if err != nil {
		return err
	}
	return s.issue(client, clientKey, lifetime, nil, x509.ExtKeyUsageClientAuth)
}

func (s *signer) issue(name string, key *ecdsa.PrivateKey, valid time.Duration, hosts []string,
	usage ...x509.ExtKeyUsage) error {
	c := &x509.Certificate{
		Subject: subject(name), NotBefore: s.now.Add(-backdate), NotAfter: s.now.Add(valid),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: usage,
	}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, h)
		}
	}
	_, err := s.sign(name, c, key)
	return err
}

// sign creates a certificate for key, signs it with the CA's key, and saves it as NAME.pem.
func (s *signer) sign(name string, template *x509.Certificate, key *ecdsa.PrivateKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, s.ca, &key.PublicKey, s.caKey)
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if err := writeFile(s.dir, name+".pem", text, 0o644); err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func (s *signer) newKey(name string) (*ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	return key, writeFile(s.dir, name+"-key.pem", text, 0o600)
}

// writeFile replaces a file atomically and durably.
func writeFile(dir, name string, b []byte, mode os.FileMode) error {
	return durable.WriteFile(filepath.Join(dir, name), b, mode)
}
