package state

// Alias is a name in spec.clientService.aliases.
type Alias struct {
	Name string
	// Foreign reports whether someone else has created a Service with this name. The operator never changes it.
	Foreign bool
	// Switch is the command that makes a foreign Service lead to the members; empty if it already does.
	Switch string
}
