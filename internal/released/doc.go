// Package released tests compatibility with earlier releases: their data still opens, code written against them still
// compiles, and their commands behave the same. Each release that introduced formats or names has a directory in
// testdata. That directory holds the release's test data and the program that generated the data.
package released
