package main

// Offer names a package that interpreted programs can import, or with /... at the end a package
// and all below it.
type Offer struct {
	Path string
	// Except lists the packages below Path that are not offered, relative to it.
	Except []string
	// GraderOnly packages are offered to files of graders, never to a learner's.
	GraderOnly bool
	// Stand is the package that has the values and types, where programs do not get those of Path. It has
	// everything that Path exports, unless Replaced is set.
	Stand string
	// Replaced limits Stand to these functions. Everything else comes from Path.
	Replaced []string
	// Omitted lists functions that programs cannot use, because they reach outside the program or change
	// the process that hosts it.
	Omitted []string
}

// modules are left out of the names of generated files.
var modules = []string{"github.com/ramaworkshop/ramaworkshop"}

// Offered is the whole list. To offer a package, add a line and run "go generate ./interp".
// Nothing here may touch files, the network, processes, reflection or the runtime.
var Offered = []Offer{
	{Path: "archive/tar"},
	{Path: "archive/zip", Omitted: []string{"OpenReader"}},
	{Path: "bufio"},
	{Path: "bytes"},
	{Path: "cmp"},
	{Path: "compress/bzip2"},
	{Path: "compress/flate"},
	{Path: "compress/gzip"},
	{Path: "compress/lzw"},
	{Path: "compress/zlib"},
	{Path: "container/heap"},
	{Path: "container/list"},
	{Path: "container/ring"},
	{Path: "context"},
	{Path: "crypto", Omitted: []string{"RegisterHash"}},
	{Path: "crypto/aes"},
	{Path: "crypto/cipher"},
	{Path: "crypto/des"},
	{Path: "crypto/dsa"},
	{Path: "crypto/ecdh"},
	{Path: "crypto/ecdsa"},
	{Path: "crypto/ed25519"},
	{Path: "crypto/elliptic"},
	{Path: "crypto/hkdf"},
	{Path: "crypto/hmac"},
	{Path: "crypto/hpke"},
	{Path: "crypto/md5"},
	{Path: "crypto/mlkem"},
	{Path: "crypto/pbkdf2"},
	{Path: "crypto/rand"},
	{Path: "crypto/rc4"},
	{Path: "crypto/rsa"},
	{Path: "crypto/sha1"},
	{Path: "crypto/sha256"},
	{Path: "crypto/sha3"},
	{Path: "crypto/sha512"},
	{Path: "crypto/subtle"},
	{Path: "crypto/x509", Omitted: []string{"SetFallbackRoots", "SystemCertPool"}},
	{Path: "crypto/x509/pkix"},
	{Path: "encoding"},
	{Path: "encoding/ascii85"},
	{Path: "encoding/asn1"},
	{Path: "encoding/base32"},
	{Path: "encoding/base64"},
	{Path: "encoding/binary"},
	{Path: "encoding/csv"},
	{Path: "encoding/hex"},
	{Path: "encoding/json"},
	{Path: "encoding/pem"},
	{Path: "encoding/xml"},
	{Path: "errors"},
	{Path: "fmt", Omitted: []string{"Scan", "Scanf", "Scanln"}},
	{Path: "hash"},
	{Path: "hash/adler32"},
	{Path: "hash/crc32"},
	{Path: "hash/crc64"},
	{Path: "hash/fnv"},
	{Path: "hash/maphash"},
	{Path: "html"},
	{Path: "html/template"},
	{Path: "image"},
	{Path: "image/color"},
	{Path: "image/color/palette"},
	{Path: "image/draw"},
	{Path: "image/gif"},
	{Path: "image/jpeg"},
	{Path: "image/png"},
	{Path: "index/suffixarray"},
	{Path: "io"},
	{Path: "io/fs"},
	{Path: "iter"},
	{Path: "log", Stand: modules[0] + "/interp/internal/log"},
	{Path: "log/slog", Stand: modules[0] + "/interp/internal/slog", Replaced: []string{
		"Debug", "DebugContext", "Default", "Error", "ErrorContext", "Info", "InfoContext", "Log", "LogAttrs",
		"NewJSONHandler", "NewLogLogger", "NewTextHandler", "SetDefault", "SetLogLoggerLevel", "Warn", "WarnContext",
		"With",
	}},
	{Path: "maps"},
	{Path: "math"},
	{Path: "math/big"},
	{Path: "math/bits"},
	{Path: "math/cmplx"},
	{Path: "math/rand"},
	{Path: "math/rand/v2"},
	{Path: "mime", Omitted: []string{"AddExtensionType", "ExtensionsByType", "TypeByExtension"}},
	{Path: "mime/multipart"},
	{Path: "mime/quotedprintable"},
	{Path: "net/mail"},
	{Path: "net/netip"},
	{Path: "net/textproto", Omitted: []string{"Dial"}},
	{Path: "net/url"},
	{Path: "path"},
	{Path: "regexp"},
	{Path: "regexp/syntax"},
	{Path: "slices"},
	{Path: "sort"},
	{Path: "strconv"},
	{Path: "strings"},
	{Path: "structs"},
	{Path: "sync"},
	{Path: "sync/atomic"},
	{Path: "text/scanner"},
	{Path: "text/tabwriter"},
	{Path: "text/template"},
	{Path: "text/template/parse"},
	{Path: "time"},
	{Path: "time/tzdata"},
	{Path: "unicode"},
	{Path: "unicode/utf16"},
	{Path: "unicode/utf8"},
	{Path: "unique"},
	{Path: "github.com/ramaworkshop/ramaworkshop/rama/...", Except: []string{"native"}},
	{Path: "github.com/ramaworkshop/ramaworkshop/exercises/grade", GraderOnly: true},
}
