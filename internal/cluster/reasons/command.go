package reasons

import (
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// commandPattern matches a command in a message. It ends at the first punctuation outside of quotes, so no other words
// may follow a command directly. test/advice checks that.
var commandPattern = regexp.MustCompile(
	`\b(for \w+ in [^;]+; do kubectl [^;]+; done|kubectl (?:'[^']*'|\$\([^)]*\)|.)+?)(?:[.,;:] |\)|\.?(?m:$))`)

// SplitCommands cuts a message into its text, at the even indexes, and its commands, at the odd ones.
func SplitCommands(message string) []string {
	var parts []string
	end := 0
	for _, at := range commandPattern.FindAllStringSubmatchIndex(message, -1) {
		parts, end = append(parts, message[end:at[2]], message[at[2]:at[3]]), at[3]
	}
	return append(parts, message[end:])
}

// RewriteCommands returns the message with each of its commands rewritten.
func RewriteCommands(message string, rewrite func(command string) string) string {
	parts := SplitCommands(message)
	for i := 1; i < len(parts); i += 2 {
		parts[i] = rewrite(parts[i])
	}
	return strings.Join(parts, "")
}

// AddFlags adds flags to a command, ahead of any arguments that it passes on.
func AddFlags(command, flags string) string {
	if own, passed, found := strings.Cut(command, " -- "); found {
		return own + " " + flags + " -- " + passed
	}
	return command + " " + flags
}

// Target is what the commands in a status are about. The table of reasons knows no names, and a command without them
// would act on whatever the reader's current namespace holds.
type Target struct {
	Namespace, Cluster string
	// BackupPods is the label selector of the Pods of an EtcdArchive or EtcdBackup; empty for an EtcdCluster.
	BackupPods string
}

var (
	hasNamespace = regexp.MustCompile(`^kubectl quorate (explain|check|version|ui)\b| (-n|-A|--(all-)?namespaces?)\b`)
	bareCommand  = regexp.MustCompile(`^kubectl quorate [a-z-]+$`)
)

// Complete adds the cluster and the namespace to the commands in a message that lack them.
func (t Target) Complete(message string) string {
	return RewriteCommands(message, func(command string) string {
		namespace, describes := "-n "+t.Namespace, command == "kubectl describe pod" || command == "kubectl describe pvc"
		switch {
		case hasNamespace.MatchString(command):
			return command
		case bareCommand.MatchString(command):
			return command + " " + t.Cluster + " " + namespace
		case describes && t.BackupPods == "":
			return command + " " + namespace + " -l " + clusterLabel + "=" + t.Cluster
		case command == "kubectl describe pod":
			return command + " " + namespace + " -l " + t.BackupPods
		case describes, strings.HasPrefix(command, "kubectl quorate "): // a backup's PVC is the user's, and has no label
			return AddFlags(command, namespace)
		default:
			return command
		}
	})
}

// CompleteStatus applies Complete to the messages of a status.
func (t Target) CompleteStatus(conditions []metav1.Condition, waits []v1alpha1.Wait) {
	const longestMessage = 2045 // with Shorten's dots, the limit of the CRD
	for i := range conditions {
		conditions[i].Message = t.Complete(conditions[i].Message)
	}
	for i, w := range waits {
		waits[i].Message = Shorten(t.Complete(w.Message), longestMessage)
		if w.Action != nil {
			waits[i].Action = new(t.Complete(*w.Action))
		}
	}
}
