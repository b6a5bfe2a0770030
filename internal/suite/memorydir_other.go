//go:build !linux

package suite

func memoryDir() string { return "" }
