package main

import "testing"

func TestChooseCluster(t *testing.T) {
	for _, c := range []struct{ flag, dir, env, folder, want string }{
		{flag: "flag", dir: "d", env: "env", folder: "folder", want: "flag"},
		{dir: "d", env: "env", folder: "folder", want: "folder"},
		{dir: "d", env: "env", want: "env"},
		{env: "env", folder: "folder", want: "env"},
		{folder: "folder", want: "folder"},
		{dir: "d"},
	} {
		t.Setenv("RAMAWORKSHOP_CLUSTER", c.env)
		f := &flags{dir: c.dir}
		got, isLocal, err := f.chooseCluster(c.flag, func() (string, error) { return c.folder, nil })
		if got != c.want || isLocal != (c.want == "folder") || err != nil {
			t.Errorf("%+v: got %q, local %v, %v", c, got, isLocal, err)
		}
	}
}
