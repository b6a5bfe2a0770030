package meta

import (
	"bytes"
	"reflect"
	"testing"
)

// TestDeploymentFormats checks that the binary and the settings of a deployment are stored.
func TestDeploymentFormats(t *testing.T) {
	binary := &Binary{Hash: Hash(nil), Size: 1}
	for _, d := range []Deployment{{}, {Binary: binary}, {Settings: map[string]string{"k": "v"}}} {
		launch := Launch{Module: "m", Source: []byte("s"), Tasks: 1, Nodes: []string{"a"}, Deployment: d}
		update := Update{Module: "m", Deployment: d}
		prefix := []byte(`{"format":4,`)
		for _, a := range []Action{&launch, &LaunchReplicated{launch}, &Restore{Launch: launch}, &update, &Mend{update}} {
			b, err := Command{Do: a}.Encode()
			if err != nil || !bytes.HasPrefix(b, prefix) {
				t.Errorf("%T is encoded as %s, %v", a, b, err)
			}
			if back, err := DecodeCommand(b); err != nil || !reflect.DeepEqual(DeploymentOf(back.Do), d) {
				t.Errorf("%s is decoded as %+v, %v", b, back.Do, err)
			}
		}
		s, _, err := (&State{}).Apply(Command{Do: &launch})
		if err != nil {
			t.Fatal(err)
		}
		b, _ := s.Encode()
		if back, err := DecodeState(b); err != nil || !bytes.HasPrefix(b, prefix) ||
			back.Binaries()[binary.Hash] != (d.Binary != nil) {
			t.Errorf("the state is encoded as %s, %v", b, err)
		}
	}
	// An empty map removes all settings, and a nil map keeps them. The encoding must preserve the difference.
	b, _ := Command{Do: &Update{Deployment: Deployment{Settings: map[string]string{}}}}.Encode()
	if back, err := DecodeCommand(b); err != nil || DeploymentOf(back.Do).Settings == nil {
		t.Errorf("%s is decoded as %+v, %v", b, back.Do, err)
	}
}
