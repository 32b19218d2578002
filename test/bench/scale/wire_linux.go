package main

import "golang.org/x/sys/unix"

// dropPackets uses a socket filter, which needs neither root nor a firewall.
func dropPackets(fd int, drop bool) error {
	if !drop {
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0) // there may be none
		return nil
	}
	nothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &nothing)
}
