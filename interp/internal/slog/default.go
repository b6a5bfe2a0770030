package slog

import (
	"context"
	"log/slog"
)

// With calls With on the default logger.
func With(args ...any) *slog.Logger { return Default().With(args...) }

// Debug calls Debug on the default logger.
func Debug(msg string, args ...any) { Default().Debug(msg, args...) }

// DebugContext calls DebugContext on the default logger.
func DebugContext(ctx context.Context, msg string, args ...any) {
	Default().DebugContext(ctx, msg, args...)
}

// Info calls Info on the default logger.
func Info(msg string, args ...any) { Default().Info(msg, args...) }

// InfoContext calls InfoContext on the default logger.
func InfoContext(ctx context.Context, msg string, args ...any) {
	Default().InfoContext(ctx, msg, args...)
}

// Warn calls Warn on the default logger.
func Warn(msg string, args ...any) { Default().Warn(msg, args...) }

// WarnContext calls WarnContext on the default logger.
func WarnContext(ctx context.Context, msg string, args ...any) {
	Default().WarnContext(ctx, msg, args...)
}

// Error calls Error on the default logger.
func Error(msg string, args ...any) { Default().Error(msg, args...) }

// ErrorContext calls ErrorContext on the default logger.
func ErrorContext(ctx context.Context, msg string, args ...any) {
	Default().ErrorContext(ctx, msg, args...)
}

// Log calls Log on the default logger.
func Log(ctx context.Context, level slog.Level, msg string, args ...any) {
	Default().Log(ctx, level, msg, args...)
}

// LogAttrs calls LogAttrs on the default logger.
func LogAttrs(ctx context.Context, level slog.Level, msg string, attrs ...slog.Attr) {
	Default().LogAttrs(ctx, level, msg, attrs...)
}
