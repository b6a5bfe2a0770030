package host

import (
	"crypto/x509"
	"errors"
	"math"
	"mime/multipart"
)

// This file replaces methods of the standard library that would access the machine's files.

// VerifyCertificate is Certificate.Verify without the fallback to the system's root certificates.
func VerifyCertificate(c *x509.Certificate, opts x509.VerifyOptions) ([][]*x509.Certificate, error) {
	if opts.Roots == nil {
		return nil, x509.SystemRootsError{
			Err: errors.New("programs have no access to the system's root certificates; set VerifyOptions.Roots"),
		}
	}
	return c.Verify(opts)
}

// ReadForm replaces Reader.ReadForm, which writes temporary files when a form exceeds the memory limit. This version
// ignores the limit and keeps the whole form in memory.
func ReadForm(r *multipart.Reader, _ int64) (*multipart.Form, error) {
	return r.ReadForm(math.MaxInt64)
}
