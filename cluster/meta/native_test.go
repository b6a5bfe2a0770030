package meta

import (
	"bytes"
	"testing"
)

// TestDeploymentFormats checks that a deployment with a binary or settings is encoded in format 4. Earlier releases
// cannot read that format, so they reject the deployment instead of silently ignoring the new fields.
func TestDeploymentFormats(t *testing.T) {
	binary := &Binary{Hash: Hash(nil), Size: 1}
	for _, c := range []struct {
		d      Deployment
		format string
	}{
		{Deployment{}, "1"}, {Deployment{Binary: binary}, "4"}, {Deployment{Settings: map[string]string{"k": "v"}}, "4"},
	} {
		launch := Launch{Module: "m", Source: []byte("s"), Tasks: 1, Nodes: []string{"a"}, Deployment: c.d}
		update := Update{Module: "m", Deployment: c.d}
		prefix := []byte(`{"format":` + c.format + ",")
		for _, a := range []Action{&launch, &LaunchReplicated{launch}, &Restore{Launch: launch}, &update, &Mend{update}} {
			b, err := Command{Do: a}.Encode()
			if err != nil || !bytes.HasPrefix(b, prefix) {
				t.Errorf("%T is encoded as %s, %v", a, b, err)
			}
			if back, err := DecodeCommand(b); err != nil || DeploymentOf(back.Do).Plain() != c.d.Plain() {
				t.Errorf("%s is decoded as %+v, %v", b, back.Do, err)
			}
		}
		s, _, err := (&State{}).Apply(Command{Do: &launch})
		if err != nil {
			t.Fatal(err)
		}
		b, _ := s.Encode()
		if back, err := DecodeState(b); err != nil || !bytes.HasPrefix(b, prefix) ||
			back.Binaries()[binary.Hash] != (c.d.Binary != nil) {
			t.Errorf("the state is encoded as %s, %v", b, err)
		}
	}
	// An empty map removes all settings, and a nil map keeps them. The encoding must preserve the difference.
	b, _ := Command{Do: &Update{Deployment: Deployment{Settings: map[string]string{}}}}.Encode()
	if back, err := DecodeCommand(b); err != nil || DeploymentOf(back.Do).Settings == nil {
		t.Errorf("%s is decoded as %+v, %v", b, back.Do, err)
	}
}
