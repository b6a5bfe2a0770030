module github.com/ramaworkshop/ramaworkshop

go 1.26.0

require (
	charm.land/bubbletea/v2 v2.4.1 // the terminal UI
	charm.land/lipgloss/v2 v2.0.6 // terminal styles and text widths
	github.com/anishathalye/porcupine v1.3.1 // torture and tests: checks that a history is linearizable
	github.com/benbjohnson/immutable v0.4.3 // persistent trees for large maps, sets and lists
	github.com/cespare/xxhash/v2 v2.3.0 // the fast, stable hash function of partitioners
	github.com/charmbracelet/colorprofile v0.4.3 // detects the colour support of a terminal
	github.com/charmbracelet/x/ansi v0.12.0 // truncates, wraps and strips styled text
	github.com/charmbracelet/x/term v0.2.2 // detects a terminal and its size
	github.com/chromedp/cdproto v0.161.4 // tests: the types of the Chrome DevTools Protocol
	github.com/chromedp/chromedp v0.24.8 // tests: drives a browser
	github.com/cockroachdb/datadriven v1.0.3 // tests: scripts with expected output
	github.com/cockroachdb/pebble/v2 v2.1.7 // the ordered key-value store, in memory or on disk
	github.com/creack/pty v1.1.24 // tests: pseudo-terminals
	github.com/fsnotify/fsnotify v1.10.1 // detects saved files
	github.com/go-json-experiment/json v1.27.2 // splits JSON into tokens; since Go 1.27, an alias of encoding/json/jsontext
	github.com/gomodule/redigo v1.9.3 // benchmarks: the Redis client; it compiles much faster than go-redis
	github.com/google/uuid v1.6.0 // UUIDs, versions 4 and 7
	github.com/hashicorp/go-hclog v1.6.3 // the logger interface of hashicorp/raft
	github.com/hashicorp/go-msgpack/v2 v2.1.5 // the encoding of Serf's tags
	github.com/hashicorp/memberlist v0.7.0 // configures Serf's gossip
	github.com/hashicorp/raft v1.8.0 // replicates the cluster's metadata among the conductors
	github.com/hashicorp/serf v0.11.0 // node discovery and failure detection
	github.com/hinshun/vt10x v0.0.0-20220301184237-5011da428d02 // tests: a terminal emulator
	github.com/jackc/pgx/v5 v5.12.0 // benchmarks: PostgreSQL's wire protocol (only pgproto3, which compiles quickly)
	github.com/lucasb-eyer/go-colorful v1.4.1 // computes the colours of the theme; lipgloss also depends on it
	github.com/mdlayher/netlink v1.11.2 // asks Linux for the owner of a socket
	github.com/prometheus/client_golang v1.24.1 // serves metrics in the Prometheus format
	github.com/rogpeppe/go-internal v1.16.0 // file locks between processes, retried renames and reads on Windows; tests: command scripts
	github.com/shirou/gopsutil/v4 v4.26.10 // finds the owner of a socket on macOS and Windows
	github.com/spf13/cobra v1.10.2 // commands, help and shell completion
	github.com/spf13/pflag v1.0.9 // the flags of cobra's commands
	github.com/tidwall/btree v1.8.2 // a mutable ordered map for a PState's uncommitted rows
	github.com/tinylib/msgp v1.6.5 // MessagePack, without reflection
	// Do not upgrade yaegi to v0.16.3. In 1<<k == 256, its fixUntyped gives the shift the type bool, so the function
	// silently returns at that expression. interp/testdata/corpus/shifts.go detects this.
	github.com/traefik/yaegi v0.16.1 // interprets the functions that interp/internal/fast does not support
	github.com/yuin/goldmark v1.8.8 // parses the Markdown of lessons
	go.etcd.io/raft/v3 v3.7.0 // replicates workers; it has no goroutines or clocks, so it also runs in the simulator
	go.opentelemetry.io/otel v1.47.0 // exports traces to an OpenTelemetry collector
	go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp v1.47.0 // sends traces over HTTP
	go.opentelemetry.io/otel/sdk v1.47.0 // batches spans, and reads the OTEL_* environment variables
	go.opentelemetry.io/otel/trace v1.47.0 // the API for spans
	go.opentelemetry.io/proto/otlp v1.11.0 // tests: decodes exported traces
	go.uber.org/goleak v1.3.0 // tests: detects leaked goroutines
	golang.org/x/mod v0.42.0 // edits go.mod and go.work files
	golang.org/x/sys v0.49.0 // system calls for job control, shared memory and file descriptors
	golang.org/x/text v0.43.0 // decodes the text encodings that editors and shells write
	golang.org/x/tools v0.52.0 // reads the export data with which programs are type-checked; edits the imports of merged files
	google.golang.org/genproto v0.0.0-20240213162025-012b6fc9bca9 // not compiled: see internal/lint/pinned.go
	google.golang.org/grpc v1.85.0 // RPCs and streams between a cluster's processes
	mvdan.cc/sh/v3 v3.14.1 // splits the command in EDITOR into words
	pgregory.net/rapid v1.3.0 // tests: property-based testing
)

require (
	github.com/DataDog/zstd v1.5.7 // indirect
	github.com/RaduBerinde/axisds v0.1.0 // indirect
	github.com/RaduBerinde/btreemap v0.0.0-20250419174037-3d62b7205d54 // indirect
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/charmbracelet/ultraviolet v0.0.0-20261204153200-39a299002c94 // indirect
	github.com/charmbracelet/x/termios v0.1.1 // indirect
	github.com/charmbracelet/x/windows v0.2.2 // indirect
	github.com/clipperhouse/displaywidth v0.11.0 // indirect
	github.com/clipperhouse/uax29/v2 v2.7.0 // indirect
	github.com/cockroachdb/crlib v0.0.0-20241112164430-1264a2edc35b // indirect
	github.com/cockroachdb/errors v1.11.3 // indirect
	github.com/cockroachdb/logtags v0.0.0-20230118201751-21c54148d20b // indirect
	github.com/cockroachdb/redact v1.1.5 // indirect
	github.com/cockroachdb/swiss v0.0.0-20260820225851-333444432258 // indirect
	github.com/cockroachdb/tokenbucket v0.0.0-20230807174530-cc333fc44b06 // indirect
	github.com/getsentry/sentry-go v0.27.0 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/snappy v0.0.5-0.20231225225746-43d5d4cd4e0e // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/klauspost/compress v1.19.1 // indirect
	github.com/kr/pretty v0.3.1 // indirect
	github.com/kr/text v0.2.0 // indirect
	github.com/mattn/go-runewidth v0.0.31 // indirect
	github.com/minio/minlz v1.0.1-0.20250507153514-87eb42fe8882 // indirect
	github.com/philhofer/fwd v1.2.0 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/prometheus/client_model v0.6.3 // indirect
	github.com/prometheus/common v0.71.0 // indirect
	github.com/prometheus/procfs v0.21.1 // indirect
	github.com/rivo/uniseg v0.4.7 // indirect
	github.com/xo/terminfo v1.0.0 // indirect
	golang.org/x/exp v0.0.0-20231006140011-7918f672742d // indirect
	golang.org/x/sync v0.24.0 // indirect
	google.golang.org/protobuf v1.36.12 // the encoding of etcd/raft's messages
)

require (
	github.com/bits-and-blooms/bitset v1.24.6 // indirect
	github.com/cenkalti/backoff/v5 v5.0.3 // indirect
	github.com/ebitengine/purego v0.11.2 // indirect
	github.com/fatih/color v1.16.0 // indirect
	github.com/go-logr/logr v1.4.4 // indirect
	github.com/go-logr/stdr v1.2.2 // indirect
	github.com/go-ole/go-ole v1.2.6 // indirect
	github.com/google/btree v1.1.3 // indirect
	github.com/google/go-cmp v0.7.0 // indirect
	github.com/grpc-ecosystem/grpc-gateway/v2 v2.30.0 // indirect
	github.com/hashicorp/errwrap v1.1.0 // indirect
	github.com/hashicorp/go-immutable-radix v1.3.1 // indirect
	github.com/hashicorp/go-metrics v0.7.0 // indirect
	github.com/hashicorp/go-multierror v1.1.1 // indirect
	github.com/hashicorp/go-sockaddr v1.0.7 // indirect
	github.com/hashicorp/golang-lru v1.0.2 // indirect
	github.com/lufia/plan9stats v0.0.0-20211012122336-39d0f177ccd0 // indirect
	github.com/mattn/go-colorable v0.1.13 // indirect
	github.com/mattn/go-isatty v0.0.20 // indirect
	github.com/mdlayher/socket v0.6.0 // indirect
	github.com/miekg/dns v1.1.73 // indirect
	github.com/muesli/cancelreader v0.2.2 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/pmezard/go-difflib v1.0.0 // indirect
	github.com/power-devops/perfstat v0.0.0-20260805114148-88456608a4f6 // indirect
	github.com/sean-/seed v0.0.0-20170313163322-e2103e2c3529 // indirect
	github.com/tklauser/go-sysconf v0.4.0 // indirect
	github.com/tklauser/numcpus v0.12.0 // indirect
	github.com/yusufpapurcu/wmi v1.2.4 // indirect
	go.opentelemetry.io/auto/sdk v1.2.1 // indirect
	go.opentelemetry.io/otel/exporters/otlp/otlptrace v1.47.0 // indirect
	go.opentelemetry.io/otel/log v1.47.0 // indirect
	go.opentelemetry.io/otel/metric v1.47.0 // indirect
	golang.org/x/net v0.61.0 // indirect
	google.golang.org/genproto/googleapis/api v0.0.0-20261208174415-ec42e8b014cb // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20261202194610-22e8acf14972 // indirect
)
