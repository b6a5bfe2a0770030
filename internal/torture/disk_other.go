//go:build !linux

package torture

import "errors"

type disk struct{}

func missingDiskSupport() string { return "Linux" }

func mountDisk(_, _ string) (*disk, error) { return nil, errors.ErrUnsupported }

func (*disk) freeze() error      { return errors.ErrUnsupported }
func (*disk) thaw() error        { return errors.ErrUnsupported }
func (*disk) release() error     { return errors.ErrUnsupported }
func (*disk) unmount(bool) error { return errors.ErrUnsupported }
