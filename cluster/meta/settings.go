package meta

import (
	"regexp"
	"slices"
	"unicode/utf8"
)

// maxSettingsBytes limits the total size of the keys and values in a module's settings.
const maxSettingsBytes = 64 << 10

var settingKey = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)

// Check validates the deployment's settings and, for a compiled module, the description of its binary.
func (d Deployment) Check() error {
	if d.Binary != nil && (!ValidHash(d.Binary.Hash) || d.Binary.Size <= 0) {
		return refuse(ErrSource, "invalid binary: expected a SHA-256 in hexadecimal and a positive size")
	}
	size := 0
	var invalid []string
	for key, v := range d.Settings {
		if size += len(key) + len(v); !settingKey.MatchString(key) || !utf8.ValidString(v) {
			invalid = append(invalid, key)
		}
	}
	switch {
	case invalid != nil:
		return refuse(ErrSource, "invalid setting %.100q: a key consists of letters, digits, periods, hyphens and "+
			"underscores, and a value must be valid UTF-8", slices.Min(invalid))
	case size > maxSettingsBytes:
		return refuse(ErrSource, "the settings have %d bytes, but the limit is %d because every conductor stores a copy",
			size, maxSettingsBytes)
	}
	return nil
}
