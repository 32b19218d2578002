package metadata

// CanaryHost is the Pod name that a takeover's trial resolves below the Service CanaryServiceName.
const CanaryHost = "canary"

// CanaryServiceName is the headless Service that exists while a takeover is tried.
func CanaryServiceName(cluster string) string { return cluster + "-trial" }
