package nativebuild

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// checkLibrary returns a protocol.ErrMismatch if the library whose source is in root has another protocol number than
// this command. The command could misread the reports of a program that is compiled with it.
func checkLibrary(root string) error {
	version, err := libraryVersion(root)
	if err != nil || version.Number == protocol.Number {
		return err
	}
	return fmt.Errorf("this command is ramaworkshop %v, and the project's library in %s is %v, but %w: run "+
		`"ramaworkshop link" in the project, followed by "go mod vendor" if it has a vendor directory, or omit --native`,
		protocol.Own, root, version, protocol.ErrMismatch)
}

// libraryVersion reads the constants of package protocol in the library's source. A library without that package has
// the zero Version.
func libraryVersion(root string) (protocol.Version, error) {
	name := filepath.Join(root, "internal", "protocol", "protocol.go")
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
	if errors.Is(err, fs.ErrNotExist) {
		return protocol.Version{}, nil
	} else if err != nil {
		return protocol.Version{}, fmt.Errorf("cannot read the release of the project's library: %w", err)
	}
	literals := map[string]string{}
	for n := range ast.Preorder(file) {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
			if literal, ok := spec.Values[0].(*ast.BasicLit); ok {
				literals[spec.Names[0].Name] = strings.Trim(literal.Value, `"`)
			}
		}
	}
	return protocol.Parse(literals["Number"], literals["Release"]), nil
}
