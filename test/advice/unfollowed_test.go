package advice

// unfollowed has the actions that no test follows, each as a pattern like that of Follows, with the reason.
var unfollowed = map[string]string{
	`Set spec.adopt.takeOver to status`:               "the general action of TakeOverReady, which always has its own",
	`Stop all members of the source`:                  "the general action of StopSource, which always has its own",
	`Correct spec.adopt. If you remove it, a new`:     "the general action of TakeOverRefused, which always has its own",
	`To try again, remove spec.adopt.takeOver`:        "the general action of TakeOverCanceled, which always has its own",
	`Check the source's data before you delete`:       "the general action of CopyKept, which always has its own",
	`^Check the Pod's node$`:                          "the general action of CopyStillRunning, which always has its own",
	`Create the EtcdArchive again, or confirm`:        "the general action of ArchiveMissing, which always has its own",
	`Restore the earlier history, or confirm`:         "the general action of StartedEmpty, which always has its own",
	`Stop the other cluster's backups to this folder`: "the general action of SeveralHistories, which always has its own",
}
