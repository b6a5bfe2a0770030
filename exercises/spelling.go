package exercises

import (
	"errors"
	"io/fs"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// WordsFile is the file in which authors list additional words for the spelling check.
const WordsFile = "words.txt"

// jargon lists programming terms that dictionaries lack.
const jargon = `async autoscaling backend boolean codec config cron dataflow dedupe deserialize enum failover frontend
	goroutine goroutines grep hashmap hostname idempotent inode int json kernel latencies linter localhost
	lookup metadata middleware mutex namespace offline online pipelining plugin proto rebalance refactor
	regex repo runtime schemas serialize sharding sharded shards stateful stateless stderr stdin stdout
	struct structs substring sync timestamp tuple tuples unary unicode upsert upserts uuid varint yaml`

// extendDictionary adds words to the spelling dictionary. They come from the code in the course's texts, the proper
// names in those texts, the built-in glossary, and the author's [WordsFile].
func (p *proofreader) extendDictionary() error {
	for _, t := range p.texts {
		for _, code := range nonProse.FindAllString(t.text, -1) {
			p.words.Know(code)
		}
		p.words.Names(maskNonProse(t.text))
	}
	for _, t := range lessons.Terms() {
		p.words.Know(t.Word)
	}
	p.words.Know(jargon)
	b, err := fs.ReadFile(p.files, WordsFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	p.words.Know(string(b))
	return nil
}

func (p *proofreader) checkSpelling(t courseText) {
	for _, d := range p.words.Check(maskNonProse(t.text)) {
		p.addProblem(t, d.At, "unknown word %q; did you mean %q? If the spelling is correct, add the word to "+
			"%s", d.Word, d.Meant, WordsFile)
	}
}
