package integration

func refusedRestores() []specCase {
	const wantLatest = "to needs replaces"
	return []specCase{
		{"ifEmpty with a target", `{restore: {from: {archiveName: a}, ifEmpty: Start, to: {revision: 7}}}`, wantLatest},
		{
			"ifEmpty with a snapshot file",
			`{restore: {from: {snapshot: {path: a.db, destination: {volume: {claimName: a}}}}, ifEmpty: Start}}`,
			"needs an archive",
		},
	}
}

func acceptedRestores() []specCase {
	return []specCase{
		{name: "start if the archive is empty", spec: `{restore: {from: {archiveName: a}, ifEmpty: Start}}`},
		{name: "a rollback beside ifEmpty", spec: `{restore: {from: {archiveName: a}, ifEmpty: Start, to: {revision: 7}, replaces: 1a}}`},
		{name: "wait for a revision", spec: `{restore: {from: {archiveName: a}, ifEmpty: Wait, to: {revision: 7}}}`},
	}
}
