package advice

// unfollowed has the actions that no test follows, each as a pattern like that of Follows, with the reason.
var unfollowed = map[string]string{
	`Create the EtcdArchive again, or confirm`: "the general action of ArchiveMissing, which always has its own",
}
