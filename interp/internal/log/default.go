package log

import "io"

// Print calls Print on the default logger.
func Print(v ...any) { Default().Print(v...) }

// Printf calls Printf on the default logger.
func Printf(format string, v ...any) { Default().Printf(format, v...) }

// Println calls Println on the default logger.
func Println(v ...any) { Default().Println(v...) }

// Fatal calls Fatal on the default logger.
func Fatal(v ...any) { Default().Fatal(v...) }

// Fatalf calls Fatalf on the default logger.
func Fatalf(format string, v ...any) { Default().Fatalf(format, v...) }

// Fatalln calls Fatalln on the default logger.
func Fatalln(v ...any) { Default().Fatalln(v...) }

// Panic calls Panic on the default logger.
func Panic(v ...any) { Default().Panic(v...) }

// Panicf calls Panicf on the default logger.
func Panicf(format string, v ...any) { Default().Panicf(format, v...) }

// Panicln calls Panicln on the default logger.
func Panicln(v ...any) { Default().Panicln(v...) }

// Output calls Output on the default logger.
func Output(calldepth int, s string) error { return Default().Output(calldepth, s) }

// Flags calls Flags on the default logger.
func Flags() int { return Default().Flags() }

// SetFlags calls SetFlags on the default logger.
func SetFlags(flag int) { Default().SetFlags(flag) }

// Prefix calls Prefix on the default logger.
func Prefix() string { return Default().Prefix() }

// SetPrefix calls SetPrefix on the default logger.
func SetPrefix(prefix string) { Default().SetPrefix(prefix) }

// Writer calls Writer on the default logger.
func Writer() io.Writer { return Default().Writer() }

// SetOutput calls SetOutput on the default logger.
func SetOutput(w io.Writer) { Default().SetOutput(w) }
