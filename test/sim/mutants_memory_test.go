package sim

// memoryMutants break the invariants of the memory request that follows the data.
func memoryMutants() []mutant {
	const (
		spare   = "a request is raised only into memory that is known to be spare"
		members = "internal/cluster/resources/member/"
		room    = "internal/operator/observe/spare_memory.go"
	)
	in := func(name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("raise memory on a full node", spare, room, "case !scheduling.HasSpareMemory(", "case !MUTANT && !scheduling.HasSpareMemory("),
		in("raise memory under a quota", spare, room, "return short || long", "return (short || long) && !MUTANT"),
		in("leave a memory request deferred", "no raised request stays pending",
			planDir+"rules/space/memory_request.go", "case r.IsPending() && (", "case !MUTANT && r.IsPending() && ("),
		in("wait for a raised memory request", "a resize for the data never counts as pending",
			members+"pod_memory.go", "recorded && !p.MemoryRequest.Foreign", "recorded && !MUTANT && !p.MemoryRequest.Foreign"),
		in("restart for an infeasible resize by someone else", "only the spec's own resize is worth a new Pod",
			members+"pod_resize.go", "&& !specAsksForResize(", "&& !MUTANT && !specAsksForResize("),
	}
}
