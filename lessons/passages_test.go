package lessons

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestPassageMarkersAreValid(t *testing.T) {
	marker, firstTextLine := regexp.MustCompile(`<!--\s*(if|end)\b`), regexp.MustCompile(`(?m)^[^<\n].*`)
	check := func(id, source, text string) {
		if len(marker.FindAllString(source, -1)) != 2*len(conditionalPassage.FindAllString(source, -1)) {
			t.Errorf("%s has a malformed, nested or unpaired marker", id)
		}
		if Routes()[0].filter(source).Text != text {
			t.Errorf("%s has a marker with an unknown ID", id)
		}
	}
	for _, c := range All() {
		check(c.ID, c.source, c.Intro)
		for _, l := range c.Lessons {
			check(l.ID, l.source, l.Text)
			for _, m := range conditionalPassage.FindAllStringSubmatch(l.source, -1) {
				if m[1] != "route" {
					continue
				}
				i := slices.IndexFunc(Routes(), func(r *Route) bool { return r.ID == m[2] })
				line := firstTextLine.FindString(m[0])
				if i < 0 || !strings.Contains(l.On(Routes()[i]).Text, line) || strings.Contains(l.On(nil).Text, line) {
					t.Errorf("%s does not show %q on the route %s alone", l.ID, line, m[2])
				}
			}
		}
	}
}

func TestFilterKeepsTheSurroundingText(t *testing.T) {
	const omitted, kept = "<!-- if exercise: bank -->\nx\n<!-- end -->\n", "<!-- if lesson: logs -->\nb\n<!-- end -->\n"
	got := Routes()[1].filter("# T\n\na\n" + omitted + kept + omitted + "\n" + omitted + "\nc\n\n" + omitted).Text
	if want := "# T\n\na\nb\n\nc"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// omittedNames lists the parts of the course that the route r omits. Each name is formatted as a lesson would cite it,
// such as "*Chapter title*".
func omittedNames(r *Route) (names []string) {
	for _, c := range All() {
		if !r.HasChapter(c.ID) {
			names = append(names, "*"+c.Title+"*")
		}
		for _, l := range c.Lessons {
			if !r.HasLesson(c.ID, l.ID) {
				names = append(names, "*"+l.Title+"*", "ramaworkshop lesson "+l.ID)
			}
			for _, id := range l.Exercises {
				if !r.HasExercise(c.ID, id) {
					names = append(names, "exercise `"+id+"`", c.ID+"/"+id)
				}
			}
		}
	}
	return names
}

func TestRoutesReferToNothingThatTheyOmit(t *testing.T) {
	var all []*Lesson
	for _, c := range All() {
		all = append(all, c.Lessons...)
	}
	for _, r := range Routes() {
		names, order, usualOrder := omittedNames(r), r.Order(All()), Routes()[0].Order(All())
		omitsChapter := func(i int) bool { return i >= 0 && i < len(All()) && !r.HasChapter(All()[i].ID) }
		omitsLesson := func(i int) bool { return i >= 0 && i < len(all) && !r.HasLesson(all[i].Chapter, all[i].ID) }
		omitsExercise := func(i int) bool { return i >= 0 && len(all[i].On(r).Exercises) < len(all[i].Exercises) }
		// check fails the test if text mentions material that the route omits. forbidden is a set of extra patterns to
		// reject, such as "this exercise".
		check := func(id, text string, forbidden map[string]bool) {
			text = strings.Join(strings.Fields(text), " ")
			found := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.Contains(text, name) })
			for pattern, omitted := range forbidden {
				if omitted {
					found = append(found, regexp.MustCompile("(?i)"+pattern).FindAllString(text, -1)...)
				}
			}
			if len(found) > 0 {
				t.Errorf("%s refers to what the route %s omits: %q; reword the passage, or mark it as the package "+
					"comment describes", id, r.ID, found)
			}
		}
		for n, c := range All() {
			exercises := 0
			for _, l := range c.Lessons {
				i := slices.Index(all, l)
				if omitsLesson(i) {
					continue
				}
				// moved reports whether the route takes another lesson than the course before (-1) or after (1) this one.
				at := slices.Index(order, l)
				moved := func(d int) bool {
					usual := slices.Index(usualOrder, all[i]) + d
					return min(at+d, usual) >= 0 && max(at+d, usual) < len(all) && order[at+d] != usualOrder[usual]
				}
				l = l.On(r)
				exercises += len(l.Exercises)
				check(l.ID, l.Text, map[string]bool{
					`(the|this|first|next|lesson's) exercise`:            omitsExercise(i) && len(l.Exercises) == 0,
					`(second|last|two|both) exercise|empty file`:         omitsExercise(i),
					`previous (lesson's )?exercise|in the last exercise`: omitsLesson(i-1) || omitsExercise(i-1) || moved(-1),
					`previous lesson`:                 omitsLesson(i-1) || moved(-1),
					`next lesson`:                     omitsLesson(i+1) || moved(1),
					`previous chapter`:                omitsChapter(n - 1),
					`next (two )?chapter`:             omitsChapter(n + 1),
					`next two chapters|chapter after`: omitsChapter(n + 2),
				})
			}
			if !omitsChapter(n) {
				check(c.ID, c.IntroOn(r), map[string]bool{
					`exercise`:                          exercises == 0,
					`network partition|kill, partition`: !r.includes("lesson", "fencing"),
					`wipe`:                              !r.includes("lesson", "lost-disks"),
				})
			}
		}
	}
}
