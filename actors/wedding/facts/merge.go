package facts

import "maps"

// Overrule removes the facts that the wedding must not take from a duplicate.
func (fs Set) Overrule(other Set) {
	dated := !fs.Start().IsZero()
	place := fs.Value(Place)
	elsewhere := place != "" && other.Value(Place) != "" && place != other.Value(Place)
	maps.DeleteFunc(other, func(name string, _ *Fact) bool {
		switch {
		case fs[name] != nil, name == Status:
			return true
		case IsStart(name), name == Delay:
			return dated
		case name == ItemPrefix+Ceremony: // it would leave out the wedding's own suppliers
			return fs.Stated(Schedule)
		}
		return elsewhere && Declared(name).Within == Place
	})
}
