package certs

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"
)

// expiryWarningPeriod is how far in advance a node warns that a certificate will expire.
const expiryWarningPeriod = 90 * day

// Expiry is the time at which a certificate file stops being valid.
type Expiry struct {
	File string
	At   time.Time
}

// Expiries returns the expiry times of the certificates in dir. It skips missing and unreadable files.
func Expiries(dir string) []Expiry { return expiries(dir, authority, node, client, web) }

func expiries(dir string, names ...string) (out []Expiry) {
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(dir, name+".pem"))
		if err != nil {
			continue
		}
		// A file may hold several certificates, such as an old and a new CA certificate. Use the one that expires last.
		var latest time.Time
		for block, rest := pem.Decode(b); block != nil; block, rest = pem.Decode(rest) {
			if c, err := x509.ParseCertificate(block.Bytes); err == nil && c.NotAfter.After(latest) {
				latest = c.NotAfter
			}
		}
		if !latest.IsZero() {
			out = append(out, Expiry{name + ".pem", latest})
		}
	}
	return out
}

const howToRenew = `run "ramaworkshop tls init" on the directory that contains ca-key.pem. Then copy the new files ` +
	"to each node and client, and restart each one"

func (e Expiry) describe(dir string, now time.Time) string {
	verb := "expires"
	if now.After(e.At) {
		verb = "expired"
	}
	return fmt.Sprintf("the certificate %s %s on %s (this machine's date is %s): %s", filepath.Join(dir, e.File), verb,
		e.At.Format(time.DateOnly), now.UTC().Format(time.DateOnly), howToRenew)
}

// Watch logs a warning for each of a node's certificates that has expired or expires within 90 days. It repeats the
// warnings daily until ctx ends. It reads dir only once, because the node does not reload its certificates. If https is
// set, Watch also checks web.pem.
func Watch(ctx context.Context, dir string, https bool, log *slog.Logger) {
	names := []string{authority, node}
	if https {
		if _, _, err := load(dir, web, time.Now()); err == nil {
			names = append(names, web)
		} else {
			if errors.Is(err, fs.ErrNotExist) {
				err = fmt.Errorf("%s has no web.pem: %s", dir, howToRenew)
			}
			log.Warn("HTTPS uses node.pem, which Safari and other clients on Apple's systems reject", "reason", err)
		}
	}
	for all := expiries(dir, names...); ; {
		for _, e := range all {
			if time.Until(e.At) < expiryWarningPeriod {
				log.Warn(e.describe(dir, time.Now()))
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(day):
		}
	}
}
