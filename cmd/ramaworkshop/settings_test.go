package main

import (
	"strings"
	"testing"
)

// init registers the program that tests the sample in docs/cluster/deploying.md.
func init() {
	manualPrograms = append(manualPrograms, struct{ name, program, want string }{"settings", manualPreamble + `
var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	SAMPLE setup.RequiredSetting("webhook.url")
	setup.DeclareDepot("*words", Random)
	fmt.Println(url, region, token, token.Reveal())
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	m := Shop.WithSettings(map[string]string{"webhook.url": "u"}).WithSecrets(map[string]string{"WEBHOOK_TOKEN": "t"})
	return c.Launch(ctx, m, Launch{Tasks: 1})
}
`, "u eu [secret WEBHOOK_TOKEN] t\n"})
}

func TestSettingFlags(t *testing.T) {
	for want, flags := range map[string]settingFlags{
		"expected KEY=VALUE":       {set: []string{"region"}},
		"twice with different":     {set: []string{"a=1", "a=2"}},
		"both --set and --unset":   {set: []string{"a=1"}, unset: []string{"a"}},
		`invalid setting ""`:       {set: []string{"=1"}},
		"but the limit is 65536":   {set: []string{"a=" + strings.Repeat("x", 1<<16)}},
		"value must be valid UTF-": {set: []string{"a=\xff"}},
	} {
		if _, err := flags.changes(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	c, err := (&settingFlags{set: []string{"url=http://h/?a=1,2", "empty="}}).changes()
	if _, set := c.Set["empty"]; err != nil || !set || c.Set["url"] != "http://h/?a=1,2" {
		t.Errorf("got %v, %v", c, err)
	}
}
