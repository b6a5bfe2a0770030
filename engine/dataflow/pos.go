package dataflow

import (
	"strconv"
	"strings"
)

// Split returns the parts of a position. A part that the position lacks is zero.
func (p Pos) Split() (file string, line, column int) {
	file, last := cutNumber(string(p))
	file, previous := cutNumber(file)
	if previous == 0 {
		return file, last, 0
	}
	return file, previous, last
}

// WithoutColumn returns the file and the line of a position.
func (p Pos) WithoutColumn() Pos {
	file, line, column := p.Split()
	if column == 0 {
		return p
	}
	return Pos(file + ":" + strconv.Itoa(line))
}

// cutNumber removes a suffix such as ":12". A file name may contain colons too.
func cutNumber(s string) (before string, n int) {
	i := strings.LastIndexByte(s, ':')
	n, err := strconv.Atoi(s[i+1:])
	if i < 0 || err != nil {
		return s, 0
	}
	return s[:i], n
}
