package meta

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"time"
)

// Format is the lowest format version of an encoded Command or State. The higher versions below are for data that uses
// newer features. Every release must read older versions and reject newer ones.
const Format = 1

// formatTokens is the format version of a state that contains access tokens. The separate version makes earlier
// releases reject the state instead of silently dropping the tokens.
const formatTokens = Format + 1

// formatReplicas is the format version of a state that contains replicated modules.
const formatReplicas = Format + 2

// formatDeployments is the format version of a command or state that contains module settings or binaries.
const formatDeployments = Format + 3

// A command of revision n > 0 has the format version formatRevisions+n, so that a release without that revision rejects
// the command instead of applying other rules.
const formatRevisions = formatDeployments

type storedCommand struct {
	Format int             `json:"format"`
	Do     string          `json:"do"`
	ID     string          `json:"id,omitempty"`
	By     string          `json:"by,omitempty"`
	At     time.Time       `json:"at"`
	With   json.RawMessage `json:"with"`
	// Optional, if set, is the real name of the action. Do is then "found", which only advances the state's version,
	// so that a release without the action keeps running.
	Optional string `json:"optional,omitempty"`
}

// Encode serializes the command. DecodeCommand is its inverse.
func (c Command) Encode() ([]byte, error) {
	s := storedCommand{Format: Format, ID: c.ID, By: c.By, At: c.At.UTC()}
	if d := DeploymentOf(c.Do); d.Binary != nil || d.Settings != nil {
		s.Format = formatDeployments
	}
	if c.Revision > 0 {
		s.Format = formatRevisions + c.Revision
	}
	for name, newAction := range actions {
		if reflect.TypeOf(newAction()) == reflect.TypeOf(c.Do) {
			s.Do = name
		}
	}
	var with any = c.Do
	if r, ok := c.Do.(*SetRemoved); ok {
		s.Do, s.Optional, with = "found", s.Do, r.stored()
	}
	var err error
	if s.With, err = json.Marshal(with); err != nil {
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
	if err := checkFormat("the command", s.Format, formatRevisions+Revision); err != nil {
		return Command{}, err
	}
	if actions[s.Optional] != nil {
		s.Do = s.Optional
	}
	newAction := actions[s.Do]
	if newAction == nil {
		return Command{}, refuse(ErrFormat, "this release of ramaworkshop does not support the command %q: run the same "+
			"release as the other nodes",
			s.Do)
	}
	c := Command{ID: s.ID, By: s.By, At: s.At, Do: newAction(), Revision: max(0, s.Format-formatRevisions)}
	if err := json.Unmarshal(s.With, c.Do); err != nil {
		return Command{}, fmt.Errorf("decode command %s: %w", s.Do, err)
	}
	return c, nil
}

func checkFormat(what string, format, newest int) error {
	if format < 1 || format > newest {
		return refuse(ErrFormat, "%s has format %d, but this release of ramaworkshop supports formats up to %d: use the "+
			"release that wrote it, or a newer one", what, format, newest)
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
	format := Format
	if len(s.Tokens) > 0 {
		format = formatTokens
	}
	for _, m := range s.Modules {
		if slices.ContainsFunc(m.Instances, (*Instance).Replicated) {
			format = max(format, formatReplicas)
		}
		for d := range m.Deployments {
			if !d.Plain() {
				format = formatDeployments
			}
		}
	}
	return json.Marshal(storedState{format, s, s.sources})
}

// DecodeState decodes the result of State.Encode.
func DecodeState(b []byte) (*State, error) {
	var s storedState
	if err := json.Unmarshal(b, &s); err != nil {
		return nil, fmt.Errorf("decode cluster state: %w", err)
	}
	if err := checkFormat("the cluster state", s.Format, formatDeployments); err != nil {
		return nil, err
	}
	if s.State == nil {
		return nil, fmt.Errorf("decode cluster state: the state is empty")
	}
	s.State.sources = s.Sources
	return s.State, nil
}
