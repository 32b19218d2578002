package steps

import "strings"

// irregular are the verbs of steps whose past tense does not simply add "d" or "ed".
var irregular = map[string]string{
	"begin": "began", "copy": "copied", "drop": "dropped", "give": "gave", "keep": "kept",
	"make": "made", "rebuild": "rebuilt", "retry": "retried", "stop": "stopped", "take": "took", "transfer": "transferred",
}

// DescribeExecuted describes a step that has been executed, for an event. The description of every step begins with its
// only verb.
func DescribeExecuted(s Step) string {
	switch s.(type) {
	case Salvage, InspectVolume, InspectArchive, HoldVolume, SwitchCluster, BeginTakeOver, LiftFence, ResumeSource,
		Defragment, Compact, PadLog, ResizeVolumes, ResizePod, PatchPod, CreateLatch:
		return "Began to " + s.String() // a Pod, the kubelet or a background call does the rest
	}
	verb, rest, _ := strings.Cut(s.String(), " ")
	past, is := irregular[verb]
	if !is {
		past = strings.TrimSuffix(verb, "e") + "ed"
	}
	return strings.ToUpper(past[:1]) + past[1:] + " " + rest
}
