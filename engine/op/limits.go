package op

// maxEmits is the maximum number of values that one call of a range operation, such as ops.Range, may emit. The limit
// keeps one event from blocking its task indefinitely.
const maxEmits = 200_000_000

// mostMade is the maximum length of a List that ops.Repeat or ops.RangeList creates.
const mostMade = 1_000_000
