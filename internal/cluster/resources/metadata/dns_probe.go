package metadata

// DNSProbeHost is the Pod name that a takeover's trial resolves below the Service DNSProbeServiceName.
const DNSProbeHost = "canary"

// DNSProbeServiceName is the headless Service that exists while a takeover is tried.
func DNSProbeServiceName(cluster string) string { return cluster + "-trial" }
