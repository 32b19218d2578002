package localetcd

import (
	"math/rand/v2"
	"net"
)

// unusedPorts returns the first of three ports that were free just now, because a workstation may run another etcd.
// They are below the range for outgoing connections. If it finds none, etcd reports the error.
func unusedPorts() int {
	const lowest, count, attempts = 24_000, 5_000, 20
	first := 0
	for range attempts {
		if first = lowest + rand.IntN(count); isFree(first) && isFree(first+1) && isFree(first+2) {
			break
		}
	}
	return first
}

func isFree(port int) bool {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	return err == nil && l.Close() == nil
}
