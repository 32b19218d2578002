package integration

// FindScheduler returns the path of the kube-scheduler that belongs to the kube-apiserver of StartAPIServer.
func FindScheduler() (string, error) {
	root, err := checkoutRoot()
	if err != nil {
		return "", err
	}
	scheduler := kubeAPIServer()
	scheduler.program = "kube-scheduler"
	return scheduler.find(root)
}
