package rama

import (
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// WithSettings returns a copy of the module with the given settings added. It is the in-process equivalent of
// "deploy --set".
//
//	err := cluster.Launch(ctx, Words.WithSettings(map[string]string{"region": "us"}), Launch{Tasks: 4})
func (m *ModuleDef) WithSettings(settings map[string]string) *ModuleDef {
	return m.with(settings, nil)
}

// WithSecrets returns a copy of the module that reads these secrets instead of environment variables. It is for
// tests: a deployed module always reads its secrets from the environment of its node.
func (m *ModuleDef) WithSecrets(secrets map[string]string) *ModuleDef {
	return m.with(nil, secrets)
}

func (m *ModuleDef) with(settings, secrets map[string]string) *ModuleDef {
	if m == nil {
		return nil
	}
	merge := func(old, more map[string]string) map[string]string {
		all := map[string]string{}
		maps.Copy(all, old)
		maps.Copy(all, more)
		return all
	}
	c := *m
	c.settings, c.secrets = merge(m.settings, settings), merge(m.secrets, secrets)
	return &c
}

// inputs holds the settings and secrets that are available while a module is being defined.
type inputs struct {
	settings, secrets map[string]string
	// A module that is only being checked or explained may lack its secrets or settings. noSecrets and noSettings allow
	// them to be missing.
	noSecrets, noSettings bool
	node                  string // the worker's node, or "" outside a worker
}

// deployed builds the module with the settings of deployment d.
func (m *ModuleDef) deployed(d ramabridge.Deployment) (*engine.Module, error) {
	in := inputs{noSecrets: d.Node == "", node: d.Node}
	if m = m.WithSettings(d.Settings); m != nil {
		in.settings = m.settings
	}
	return m.buildWith(in)
}

var (
	settingKey = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)
	secretName = regexp.MustCompile(`^[A-Z][A-Z0-9_]*$`)
)

// Setting returns the value of a setting, or fallback if the deployment does not set it. Settings come from
// "deploy --set key=value", or from ModuleDef.WithSettings. They are visible to everyone who can see the module's
// status, so use Secret for credentials.
//
//	region := setup.Setting("region", "eu")
func (s *Setup) Setting(key, fallback string) string {
	if v, ok := s.setting(key); ok {
		return v
	}
	return fallback
}

// RequiredSetting returns the value of a setting that has no default. Without a value, the launch or update fails.
func (s *Setup) RequiredSetting(key string) string {
	v, ok := s.setting(key)
	if !ok && !s.in.noSettings {
		similar := ""
		if like := near.Name(key, slices.Sorted(maps.Keys(s.in.settings))); like != "" {
			similar = fmt.Sprintf(" (%q is set, but that is a different key)", like)
		}
		s.failf(placeOf(key), "the setting %q is required%s: deploy the module with --set %[1]s=VALUE, or use "+
			"WithSettings in a program", key, similar)
	}
	return v
}

func (s *Setup) setting(key string) (value string, ok bool) {
	if !settingKey.MatchString(key) {
		s.failf(placeOf(key), "invalid setting key %q: use letters, digits, periods, hyphens and underscores, such as "+
			"webhook.url", key)
		return "", true
	}
	if !slices.Contains(s.m.Settings, key) {
		s.m.Settings = append(s.m.Settings, key)
	}
	value, ok = s.in.settings[key]
	return value, ok
}

// Secret returns the secret with the given name. The value comes from ModuleDef.WithSecrets, if it is set
// there. Otherwise it comes from the environment variable RAMAWORKSHOP_SECRET_name on the worker's node, and
// the launch or update fails if that variable is missing or empty.
//
// Call Reveal in the Go function that uses the secret. Do not call Reveal in the module's definition: the
// deploy command runs the definition as a check, and every secret is empty during that check.
//
//	token := setup.Secret("WEBHOOK_TOKEN")
func (s *Setup) Secret(name string) Secret {
	if !secretName.MatchString(name) {
		s.failf(placeOf(name), "invalid secret name %q: use uppercase letters, digits and underscores, such as API_TOKEN",
			name)
		return Secret{}
	}
	if !slices.Contains(s.m.Secrets, name) {
		s.m.Secrets = append(s.m.Secrets, name)
	}
	if s.in.noSecrets {
		return Secret{name: name}
	}
	variable := redact.Prefix + name
	v, ok := s.in.secrets[name]
	if !ok {
		v = os.Getenv(variable)
	}
	switch {
	case ok || v != "":
	case s.in.node != "":
		s.failf(placeOf(name), "secret %s is not set on node %s: restart the node with the environment variable %s", name,
			s.in.node, variable)
	default:
		s.failf(placeOf(name), "secret %s is not set: set the environment variable %s, or use WithSecrets", name, variable)
	}
	redact.Add(name, v)
	return Secret{name, &v}
}

// Secret is a credential that a module has read with Setup.Secret. A Secret prints as "[secret NAME]". If the secret's
// value appears in a failure message or worker log, it is replaced with the same label. The value is not hidden in
// depots, PStates or query results.
type Secret struct {
	name string
	// value is a pointer so that fmt prints only an address if it bypasses Secret.Format. That happens when the Secret
	// is in an unexported struct field.
	value *string
}

// Reveal returns the value of the secret.
func (s Secret) Reveal() string {
	if s.value == nil {
		return ""
	}
	return *s.value
}

// String returns "[secret NAME]".
func (s Secret) String() string { return redact.Label(s.name) }

// Format prints the result of String, whatever the verb.
func (s Secret) Format(f fmt.State, _ rune) { io.WriteString(f, s.String()) }

// MarshalText returns the result of String, so that JSON and structured logs do not reveal the secret.
func (s Secret) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
