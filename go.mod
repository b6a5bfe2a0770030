module github.com/ramaworkshop/ramaworkshop

go 1.26.0

require (
	charm.land/bubbles/v2 v2.2.1 // the prompt: text of several lines, typed and changed
	charm.land/bubbletea/v2 v2.0.10 // the terminal program
	charm.land/lipgloss/v2 v2.0.6 // styles and widths in a terminal
	github.com/anishathalye/porcupine v1.3.1 // torture and tests: checks that a history is linearizable
	github.com/benbjohnson/immutable v0.4.3 // large immutable maps, sets and lists
	github.com/cespare/xxhash/v2 v2.3.0 // the hash of partitioners: fast, stable, well spread
	github.com/charmbracelet/colorprofile v0.4.3 // which colours a terminal has
	github.com/charmbracelet/x/ansi v0.11.8 // text with styles: cut, wrapped, stripped
	github.com/charmbracelet/x/term v0.2.2 // is it a terminal, and how large
	github.com/chromedp/cdproto v0.161.4 // tests: what a browser tells
	github.com/chromedp/chromedp v0.24.8 // tests: a browser that clicks
	github.com/cockroachdb/datadriven v1.0.3 // tests: commands and expected output
	github.com/cockroachdb/pebble/v2 v2.1.7 // ordered storage, in memory and durable
	github.com/creack/pty v1.1.24 // tests: a kernel's terminal
	github.com/fsnotify/fsnotify v1.10.1 // saves are noticed at once
	github.com/gomodule/redigo v1.9.3 // benchmarks: the Redis client; it compiles much faster than go-redis
	github.com/google/uuid v1.6.0 // ids, versions 4 and 7
	github.com/hashicorp/go-hclog v1.6.3 // the log that raft writes to
	github.com/hashicorp/go-msgpack/v2 v2.1.5 // what Serf writes tags with
	github.com/hashicorp/memberlist v0.7.0 // settings of Serf
	github.com/hashicorp/raft v1.8.0 // conductors agree on what the cluster knows of itself
	github.com/hashicorp/serf v0.11.0 // nodes find each other, and know who is gone
	github.com/hinshun/vt10x v0.0.0-20220301184237-5011da428d02 // tests: what a terminal shows
	github.com/jackc/pgx/v5 v5.12.0 // benchmarks: PostgreSQL beside ours
	github.com/lucasb-eyer/go-colorful v1.4.1 // colours by hue and contrast; lipgloss has it, too
	github.com/muesli/cancelreader v0.2.2 // reading lines that a context can end
	github.com/prometheus/client_golang v1.24.1 // what Prometheus reads, in its format
	github.com/rogpeppe/go-internal v1.16.0 // locks between processes; tests: scripts of commands
	github.com/spf13/cobra v1.10.2 // commands, flags, completion
	github.com/spf13/pflag v1.0.9 // tests: what flags there are
	github.com/tidwall/btree v1.8.2 // rows in the order of keys, changed in place
	github.com/tinylib/msgp v1.6.5 // MessagePack, without reflection
	github.com/traefik/yaegi v0.16.1 // interprets learners' programs
	github.com/yuin/goldmark v1.8.8 // Markdown of lessons
	go.etcd.io/raft/v3 v3.7.0 // replicas of a worker: Raft without goroutines or clocks, so it also runs in the simulator
	go.opentelemetry.io/otel v1.47.0 // traces for whoever has a collector, in the form that all of them take
	go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp v1.47.0 // the same: how they get there
	go.opentelemetry.io/otel/sdk v1.47.0 // the same: queues, limits and the variables of the environment
	go.opentelemetry.io/otel/trace v1.47.0 // the same: spans
	go.opentelemetry.io/proto/otlp v1.11.0 // tests: what a collector gets
	go.uber.org/goleak v1.3.0 // tests: nothing is left running
	golang.org/x/mod v0.42.0 // a learner's go.mod, which is changed line by line
	golang.org/x/sys v0.49.0 // who has the terminal; memory of parent and child without a disk
	golang.org/x/text v0.43.0 // files as editors and shells save them
	golang.org/x/tools v0.52.0 // export data of packages, for the check of programs
	google.golang.org/grpc v1.85.0 // streams between the processes of a cluster
	mvdan.cc/sh/v3 v3.14.1 // the words of a command in EDITOR
	pgregory.net/rapid v1.3.0 // tests: properties
)

require (
	github.com/DataDog/zstd v1.5.7 // indirect
	github.com/RaduBerinde/axisds v0.1.0 // indirect
	github.com/RaduBerinde/btreemap v0.0.0-20250419174037-3d62b7205d54 // indirect
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/charmbracelet/ultraviolet v0.0.0-20260811164956-006e29f97886 // indirect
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
	github.com/xo/terminfo v0.0.0-20220910002029-abceb7e1c41e // indirect
	golang.org/x/exp v0.0.0-20231006140011-7918f672742d // indirect
	golang.org/x/sync v0.24.0 // indirect
	google.golang.org/protobuf v1.36.12 // the encoding of etcd/raft's messages
)

require (
	github.com/atotto/clipboard v0.1.4 // indirect
	github.com/cenkalti/backoff/v5 v5.0.3 // indirect
	github.com/fatih/color v1.16.0 // indirect
	github.com/go-json-experiment/json v0.0.0-20260213210345-44df1a37e875 // indirect
	github.com/go-logr/logr v1.4.4 // indirect
	github.com/go-logr/stdr v1.2.2 // indirect
	github.com/google/btree v1.1.3 // indirect
	github.com/grpc-ecosystem/grpc-gateway/v2 v2.30.0 // indirect
	github.com/hashicorp/errwrap v1.1.0 // indirect
	github.com/hashicorp/go-immutable-radix v1.3.1 // indirect
	github.com/hashicorp/go-metrics v0.7.0 // indirect
	github.com/hashicorp/go-multierror v1.1.1 // indirect
	github.com/hashicorp/go-sockaddr v1.0.7 // indirect
	github.com/hashicorp/golang-lru v1.0.2 // indirect
	github.com/mattn/go-colorable v0.1.13 // indirect
	github.com/mattn/go-isatty v0.0.20 // indirect
	github.com/miekg/dns v1.1.73 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/pmezard/go-difflib v1.0.0 // indirect
	github.com/sean-/seed v0.0.0-20170313163322-e2103e2c3529 // indirect
	go.opentelemetry.io/auto/sdk v1.2.1 // indirect
	go.opentelemetry.io/otel/exporters/otlp/otlptrace v1.47.0 // indirect
	go.opentelemetry.io/otel/log v1.47.0 // indirect
	go.opentelemetry.io/otel/metric v1.47.0 // indirect
	golang.org/x/net v0.61.0 // indirect
	google.golang.org/genproto/googleapis/api v0.0.0-20261208174415-ec42e8b014cb // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20261202194610-22e8acf14972 // indirect
)

// Pebble's dependencies require this version, which still contains the packages of the later modules
// genproto/googleapis/*. In an application with a go.work, their imports would be ambiguous.
exclude google.golang.org/genproto v0.0.0-20230410155749-daa745c078e1
