package draw

// ErrorNotice returns an error as a sentence on one line, or "" for nil.
func ErrorNotice(err error) string {
	if err == nil {
		return ""
	}
	return Capitalize(OneLine(err.Error())) + "."
}
