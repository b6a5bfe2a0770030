// Package released tests compatibility with earlier releases: their data opens, code written against them compiles, and
// their commands behave the same. Each release that introduced formats or names has a directory in testdata, which also
// contains the program that generated the data.
package released
