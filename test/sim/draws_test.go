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
	// moments are the names of the used arguments that stand for a moment, by their index. Nil means that it never came.
	moments map[int]*argumentValue
	// replayed is false while the schedule is being generated.
	replayed bool
}

// optional returns the next value of the key, if the entry has one.
func (r *draws) optional(key string) (value string, given bool) {
	if !slices.ContainsFunc(r.given, func(a argumentValue) bool { return a.key == key }) {
		return "", false
	}
	return r.take(key, func(string) bool { return true }, nil), true
}

// expectMoment marks the last used argument as a moment. Call reached with its name when it comes.
func (r *draws) expectMoment() (reached func(key, value string)) {
	i := len(r.used) - 1
	r.moments[i] = nil
	return func(key, value string) { r.moments[i] = &argumentValue{key, value} }
}

// named returns the used arguments with names instead of counts, and the named moments that never came.
func (r *draws) named() (args, missed []argumentValue) {
	for i, a := range r.used {
		switch name, expected := r.moments[i]; {
		case name != nil && a.counts():
			a = *name
		case name == nil && expected && !a.counts() && a.key != "for":
			missed = append(missed, a)
		}
		args = append(args, a)
	}
	return args, missed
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
