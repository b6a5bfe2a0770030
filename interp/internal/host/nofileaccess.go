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

// ReadForm is like Reader.ReadForm, but never writes temporary files. It keeps the whole form in memory, regardless of
// the limit.
func ReadForm(r *multipart.Reader, _ int64) (*multipart.Form, error) {
	return r.ReadForm(math.MaxInt64)
}
