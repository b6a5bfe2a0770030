package op

// ClassName returns the class name in v. ok is false if v was not created by Class.
func ClassName(v any) (name string, ok bool) { return className(v) }
