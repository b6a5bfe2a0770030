package lessons_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// TestTerms checks the glossary. The entries must be in the order of the course. Each entry must have its term in bold
// in the first sentence. FindTerm must find each term and each alias.
func TestTerms(t *testing.T) {
	var ordered []string
	for _, c := range lessons.All() {
		for _, l := range c.Lessons {
			ordered = append(ordered, words(lessons.TermsOf(l))...)
		}
	}
	if all := words(lessons.Terms()); len(all) < 60 || !slices.Equal(all, ordered) {
		t.Errorf("the glossary has\n%q\nand the lessons introduce\n%q", all, ordered)
	}
	for _, term := range lessons.Terms() {
		if first, _, _ := strings.Cut(term.Text, "."); !strings.Contains(first, "**"+term.Word+"**") {
			t.Errorf("%s is not in bold in the first sentence of %q", term.Word, term.Text)
		}
		for _, word := range append([]string{term.Word}, term.Aliases...) {
			if found, _ := lessons.FindTerm(word); found.Text != term.Text {
				t.Errorf("%q finds %q, want %q", word, found.Word, term.Word)
			}
		}
	}
}

// TestTermsInBold checks that every bold phrase in a lesson is a glossary term, and that every term is bold in the
// lesson that introduces it.
func TestTermsInBold(t *testing.T) {
	code := regexp.MustCompile("(?s)```.*?```|`[^`\n]+`")
	bold := regexp.MustCompile(`\*\*([^*]+)\*\*`)
	for _, c := range lessons.All() {
		for _, l := range c.Lessons {
			var marked []string
			for _, m := range bold.FindAllStringSubmatch(code.ReplaceAllString(l.Text, "`"), -1) {
				if strings.ContainsAny(m[1], ".?`") {
					continue // a bold label such as "Note." is not a term
				}
				term, ok := lessons.FindTerm(m[1])
				if !ok {
					t.Errorf("lesson %s has %q in bold, which is not in lessons/glossary.md", l.ID, m[1])
				}
				marked = append(marked, term.Word)
			}
			for _, word := range words(lessons.TermsOf(l)) {
				if !slices.Contains(marked, word) {
					t.Errorf("lesson %s introduces %q, but does not have it in bold", l.ID, word)
				}
			}
		}
	}
}

// releasedTerms lists the glossary terms of earlier releases. FindTerm must continue to find them.
const releasedTerms = `depot, topology, PState, module, tasks, task threads, workers, nodes, global, replicated, owns,
	variable, offset, depot partitioner, stream topology, path, partitioner, schema, navigators, terminal, dataflow,
	emits, function, closure, macro, idempotent, microbatch topology, aggregator, template, query topology, combiners,
	batch, output streams, anchor, tick depots, mirror, proxy, migration, replicas, histories, lags`

func TestFindTerm(t *testing.T) {
	for word := range strings.SplitSeq(releasedTerms, ",") {
		if _, ok := lessons.FindTerm(word); !ok {
			t.Errorf("%q is not found", word)
		}
	}
	for word, want := range map[string]string{
		"Depots": "depot", "query  topologies": "query topology", "schema": "schema", "crashes": "crash",
		"microbatches": "microbatch topology", "at least once": "at-least-once delivery", "histories": "simulated run",
		"depto": "", "": "",
	} {
		if term, ok := lessons.FindTerm(word); ok != (want != "") || term.Word != want {
			t.Errorf("%q finds %q, want %q", word, term.Word, want)
		}
	}
}

// TestTermsOfAnotherCourse checks that a custom lesson's terms come from the bold phrases in its own text, even if the
// lesson has the same ID as a built-in lesson.
func TestTermsOfAnotherCourse(t *testing.T) {
	text := "# Queues\n\n**Note.** It loses **nothing**.\n\n- A **queue** is a list.\n- No."
	l := &lessons.Lesson{ID: "tasks", Text: text}
	got := lessons.TermsOf(l)
	if len(got) != 1 || got[0].Word != "queue" || got[0].Text != "A **queue** is a list." || got[0].Lesson != l {
		t.Errorf("got %+v", got)
	}
}

func TestTermsIn(t *testing.T) {
	var got []string
	for _, term := range lessons.TermsIn("PStates are written by stream topologies; a depot, and depots (each Depot) are not. A topology?") {
		got = append(got, term.Word)
	}
	if want := "PState, stream topology, depot, topology"; strings.Join(got, ", ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
	// "Replicas" is an alias, and must be reported as "replication". The repeated "hot partition" must not be mistaken
	// for the shorter term "partition".
	got = words(lessons.TermsIn("Replicas, replication, a hot partition and another hot partition"))
	if want := []string{"replication", "hot partition"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func words(terms []lessons.Term) []string {
	var out []string
	for _, t := range terms {
		out = append(out, t.Word)
	}
	return out
}
