package journal

import (
	"io"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
)

// This file forwards the former names of code that has moved to the internal packages. Delete it when no caller
// is left.

var (
	channelOfEvent = evsubject.Channel
	eventsSubject  = evsubject.Filter
)

const (
	markerFile     = datadir.MarkerFile
	logDir         = datadir.LogDir
	modeStandalone = datadir.Standalone
	modeCluster    = datadir.Cluster
	modeExternal   = datadir.External
	beginWork      = datadir.BeginWork
	finishWork     = datadir.FinishWork
)

type (
	marker    datadir.Marker
	directory struct {
		*datadir.Dir
		path string
	}
	disk struct {
		*datadir.Disk
		reserve int64
	}
)

func forwardMarker(m datadir.Marker) marker { return marker(m) }
func forwardDir(d *datadir.Dir) *directory  { return &directory{d, d.Path} }
func forwardDisk(d *datadir.Disk) *disk     { return &disk{d, d.Reserve} }
func (d *directory) write(m marker) error   { return d.WriteMarker(datadir.Marker(m)) }
func (d *directory) replace(name string, write func(io.Writer) error) error {
	return d.Replace(name, write)
}
func (d *disk) available() int64              { return d.Available() }
func (d *disk) check(p datadir.Purpose) error { return d.Check(p) }

func (d *disk) Check(p datadir.Purpose) error {
	if d == nil {
		return nil
	}
	return d.Disk.Check(p)
}

func (m marker) check(path string, wanted marker) error {
	return datadir.Marker(m).Check(path, datadir.Marker(wanted))
}

func parseMarker(path string, data []byte) (marker, error) {
	m, err := datadir.ParseMarker(path, data)
	return marker(m), err
}
