package wedding

// Derived returns the run sheet and the shared facts that are in use. Each derivation yields a new pointer.
func (w *Wedding) Derived() (runSheet, facts any) { return w.plan(), w.sharedFacts() }
