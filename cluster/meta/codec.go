package meta

import (
	"encoding/json"
	"fmt"
	"reflect"
	"time"
)

// format is the format version of an encoded State. A Command has the version format+Command.Revision. The lower
// versions have the same encoding with fewer fields. Every release must read older versions and reject newer ones.
const format = 4

type storedCommand struct {
	Format int             `json:"format"`
	Do     string          `json:"do"`
	ID     string          `json:"id,omitempty"`
	By     string          `json:"by,omitempty"`
	At     time.Time       `json:"at"`
	With   json.RawMessage `json:"with"`
	// Optional is the real name of an action that v0.8.0 to v0.12.0 have stored with the Do "found".
	Optional string `json:"optional,omitempty"`
}

// Encode serializes the command. DecodeCommand is its inverse.
func (c Command) Encode() ([]byte, error) {
	s := storedCommand{Format: format + c.Revision, ID: c.ID, By: c.By, At: c.At.UTC()}
	for name, newAction := range actions {
		if reflect.TypeOf(newAction()) == reflect.TypeOf(c.Do) {
			s.Do = name
		}
	}
	var err error
	if s.With, err = json.Marshal(c.Do); err != nil {
		return nil, refuse(ErrFormat, "encode command: %v", err)
	}
	return json.Marshal(s)
}

// DecodeCommand decodes the result of Command.Encode.
func DecodeCommand(b []byte) (Command, error) {
	var s storedCommand
	if err := json.Unmarshal(b, &s); err != nil {
		return Command{}, fmt.Errorf("decode command: %w", err)
	}
	if err := checkFormat("the command", s.Format, format+Revision); err != nil {
		return Command{}, err
	}
	if actions[s.Optional] != nil {
		s.Do = s.Optional
	}
	newAction := actions[s.Do]
	if newAction == nil {
		return Command{}, refuse(ErrFormat, "this release of ramaworkshop does not support the command %q: use the "+
			"release that wrote it, or a newer one", s.Do)
	}
	c := Command{ID: s.ID, By: s.By, At: s.At, Do: newAction(), Revision: max(0, s.Format-format)}
	if err := json.Unmarshal(s.With, c.Do); err != nil {
		return Command{}, fmt.Errorf("decode command %s: %w", s.Do, err)
	}
	return c, nil
}

func checkFormat(what string, found, newest int) error {
	if found < 1 || found > newest {
		return refuse(ErrFormat, "%s has format %d, but this release of ramaworkshop supports formats up to %d: use the "+
			"release that wrote it, or a newer one", what, found, newest)
	}
	return nil
}

type storedState struct {
	Format  int               `json:"format"`
	State   *State            `json:"state"`
	Sources map[string][]byte `json:"sources"`
}

// Encode serializes the state, including the modules' source code. The encoding is deterministic, and DecodeState is
// its inverse.
func (s *State) Encode() ([]byte, error) {
	return json.Marshal(storedState{format, s, s.sources})
}

// DecodeState decodes the result of State.Encode.
func DecodeState(b []byte) (*State, error) {
	var s storedState
	if err := json.Unmarshal(b, &s); err != nil {
		return nil, fmt.Errorf("decode cluster state: %w", err)
	}
	if err := checkFormat("the cluster state", s.Format, format); err != nil {
		return nil, err
	}
	if s.State == nil {
		return nil, fmt.Errorf("decode cluster state: the state is empty")
	}
	s.State.sources = s.Sources
	return s.State, nil
}
