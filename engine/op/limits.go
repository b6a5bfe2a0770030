package op

// maxEmits is how many numbers a range emits: an event that did more would hold its task for ever.
const maxEmits = 200_000_000

// mostMade is how many elements an operation makes out of a number at once.
const mostMade = 1_000_000
