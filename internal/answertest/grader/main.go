// Command grader grades an answer for package answertest. Its argument is the ID of the exercise. It reads the answer
// from standard input, and writes the encoded verdict to standard output.
package main

import (
	"context"
	"io"
	"log"
	"os"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func main() {
	program.ServeIfChild()
	if len(os.Args) != 2 {
		log.Fatal("usage: grader EXERCISE < ANSWER")
	}
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	v, err := answertest.Grade(context.Background(), os.Args[1], exercises.Wrong{Text: text})
	if err != nil {
		log.Fatal(err)
	}
	if err := answertest.Encode(os.Stdout, v); err != nil {
		log.Fatal(err)
	}
}
