//go:build broken_readindex

package replicated

const confirmsReads = false
