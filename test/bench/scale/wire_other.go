//go:build !linux

package main

import "errors"

func dropPackets(int, bool) error { return errors.New("this benchmark needs Linux") }
