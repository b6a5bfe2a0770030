package lessons

import (
	"crypto/sha256"
	"math/rand/v2"
	"regexp"
	"slices"
)

var numberChoice = regexp.MustCompile(`^[-+]?\d[\d,._]*$`)

// Shuffled returns the question as it is put to a learner who has answered it a number of times, and the original
// index of each choice. The right choice has another letter than it had the time before. Numbers keep their order,
// because they are easier to compare in it.
func (q *Question) Shuffled(answered int) (shown *Question, order []int) {
	for i := range q.Choices {
		order = append(order, i)
	}
	if !slices.ContainsFunc(q.Choices, func(c Choice) bool { return !numberChoice.MatchString(c.words()) }) {
		return q, order
	}
	shown = new(*q)
	random := rand.New(rand.NewChaCha8(sha256.Sum256([]byte(q.Digest))))
	for range answered {
		for before := shown.Right; shown.Right == before; shown.Right = slices.Index(order, q.Right) {
			random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		}
	}
	shown.Choices = nil
	for _, i := range order {
		shown.Choices = append(shown.Choices, q.Choices[i])
	}
	return shown, order
}
