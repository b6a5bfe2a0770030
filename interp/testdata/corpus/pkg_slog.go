package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"time"
)

type stdout struct{}

func (stdout) Write(p []byte) (int, error) { return fmt.Print(string(p)) }

type secret string

func (secret) LogValue() slog.Value { return slog.StringValue("hidden") }

type user struct {
	Name string
	age  int
}

// upper is a handler that wraps another one.
type upper struct{ slog.Handler }

func (h upper) Handle(ctx context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		fmt.Println("attribute", a.Key, a.Value.Kind())
		return true
	})
	r.Time = time.Time{}
	return h.Handler.Handle(ctx, r)
}

func main() {
	ctx := context.Background()
	log.SetOutput(stdout{})
	log.SetFlags(0)
	slog.Info("a \"quoted\" msg=x\nline", "level", 1, "msg", "two words", "key", secret("k"), "odd")
	slog.Info("")
	slog.Debug("dropped")
	fmt.Println(slog.SetLogLoggerLevel(slog.LevelDebug))
	slog.DebugContext(ctx, "kept", slog.Group("g", "d", time.Second))
	slog.With("a", 1).WithGroup("req").With("b", 2).Warn("nested", "user", user{"Ann", 3})
	slog.LogAttrs(ctx, slog.LevelError+2, "custom", slog.Any("err", errors.New("no")))
	slog.SetDefault(slog.With("app", "x"))
	log.Print("still plain")
	slog.Error("with app")

	var level slog.LevelVar
	h := upper{slog.NewJSONHandler(stdout{}, &slog.HandlerOptions{Level: &level})}
	slog.SetDefault(slog.New(h))
	slog.Info("json", "user", user{"Bo", 4}, "key", secret("k"))
	log.Print("below the level")
	level.Set(slog.LevelDebug)
	log.Print("through slog")
	var bridge *log.Logger = slog.NewLogLogger(h, slog.LevelWarn)
	bridge.Printf("bridge %d", 1)
	slog.New(slog.DiscardHandler).Error("nothing")
}
