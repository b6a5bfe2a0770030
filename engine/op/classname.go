package op

// ClassName returns the name of the class that v represents. ok is false if v is not a result of the Class function.
func ClassName(v any) (name string, ok bool) { return className(v) }
