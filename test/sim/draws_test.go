package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// draws gives one action its arguments: those that its entry has, and random ones for the rest.
type draws struct {
	random *rand.Rand
	// given are the entry's arguments that were not used yet, and used are those that the action got.
	given, used []argumentValue
	// missing are the keys for which the entry had no valid value.
	missing []string
}

// take returns the next value of the key if it is valid, or else a random one.
func (r *draws) take(key string, valid func(string) bool, random func() string) string {
	var value string
	if i := slices.IndexFunc(r.given, func(a argumentValue) bool { return a.key == key }); i >= 0 && valid(r.given[i].value) {
		value = r.given[i].value
		r.given = slices.Delete(r.given, i, i+1)
	} else {
		value, r.missing = random(), append(r.missing, key)
	}
	r.used = append(r.used, argumentValue{key, value})
	return value
}

// number draws from least to most. A stored number may be any other, so that a new range breaks no schedule.
func number[N int | int64](r *draws, key string, least, most N) N {
	isNumber := func(value string) bool {
		_, err := strconv.ParseInt(value, 10, 64)
		return err == nil
	}
	random := func() string { return fmt.Sprint(int64(least) + r.random.Int64N(int64(most-least)+1)) }
	n, err := strconv.ParseInt(r.take(key, isNumber, random), 10, 64)
	must(err)
	return N(n)
}

func flip(r *draws, key string) bool { return pick(r, key, []bool{false, true}) }

// pick draws from a list. A value that is listed twice is twice as likely.
func pick[T any](r *draws, key string, list []T) T {
	return pickNamed(r, key, list, func(v T) string { return fmt.Sprint(v) })
}

func pickNamed[T any](r *draws, key string, list []T, nameOf func(T) string) T {
	index := func(name string) int { return slices.IndexFunc(list, func(v T) bool { return nameOf(v) == name }) }
	random := func() string { return nameOf(list[r.random.IntN(len(list))]) }
	return list[index(r.take(key, func(name string) bool { return index(name) >= 0 }, random))]
}

func pickPod(r *draws, pods []*corev1.Pod) *corev1.Pod {
	return pickNamed(r, "pod", pods, func(p *corev1.Pod) string { return p.Name })
}

// pickPods draws between one and all of the Pods, in any order.
func pickPods(r *draws, pods []*corev1.Pod) []*corev1.Pod {
	var picked []*corev1.Pod
	for range min(len(pods), number(r, "Pods", 1, len(pods))) {
		others := slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return slices.Contains(picked, p) })
		picked = append(picked, pickPod(r, others))
	}
	return picked
}
