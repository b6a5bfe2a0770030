package review

import "github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"

// Callers need only this package to run a review and read its result.
type (
	Report  = report.Report
	Finding = report.Finding
	Gap     = report.Gap
	Replay  = report.Replay
)

// The levels of a Finding.
const Error, Advice = report.Error, report.Advice
