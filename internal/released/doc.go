// Package released tests compatibility with the releases: the data of every release still opens, code written against
// the latest one still compiles, and its commands behave the same. Each release has a directory in testdata. That
// directory holds the release's test data and the program that generated the data.
package released
