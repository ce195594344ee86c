package api

import "github.com/wedsync/wedsync/actors"

// EngineWeddings returns the weddings of Config.Engine, or nil if it has none. They check no permissions.
func (a *API) EngineWeddings() *actors.Weddings {
	if engine, ok := a.cfg.Engine.(interface{ Weddings() *actors.Weddings }); ok {
		return engine.Weddings()
	}
	return nil
}
