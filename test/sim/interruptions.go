package sim

// interruption is what users do between two calls of one reconcile.
type interruption struct {
	name string
	do   func()
	// takesData is set if a member may lose its data as a result.
	takesData bool
}

// interrupt runs the user actions that are due during a call. The call is judged by the state before them. Actions that
// destroy data wait during a membership change, after which the cluster might not afford them.
func (w *world) interrupt(membership bool) {
	due := w.interruptions
	w.interruptions = nil
	for _, i := range due {
		if i.takesData && membership {
			w.interruptions = append(w.interruptions, i)
			continue
		}
		w.log("meanwhile %s", i.name)
		i.do()
		for _, op := range w.operators {
			op.surprised = op.surprised || op.busy
		}
	}
}
