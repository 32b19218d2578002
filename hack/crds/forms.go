package main

import (
	"fmt"
	"regexp"
	"strings"
)

// This file gives all durations one syntax and all quantities another, and makes every refusal show it. A marker in the
// API states only the field's range, as in duration(self) >= duration('1h').

const (
	// durationSyntax is Go's, without signs and with leading days. The numbers are short enough to be parsed.
	durationSyntax = `^([0-9]{1,5}d)?(([01]?[0-9]{1,6}([.][0-9]*)?|[.][0-9]+)(h|m|s|ms|us|ns)|[0-9]{7,9}(m|s|ms|us|ns))*$`
	// durationWithDays parses such a text. CEL has no unit for days and cannot multiply durations, so it reads each day
	// as an hour and adds the other 23 in seconds.
	durationWithDays = `(duration($1.replace('d', 'h')) + ` +
		`(timestamp($1.contains('d') ? int($1.split('d')[0]) * 82800 : 0) - timestamp(0)))`
	durationUnits = " (units: d for days, h, m, s, ms)"
	quantityUnits = " (units: Ki, Mi, Gi, Ti, or k, M, G, T)"

	// controller-gen's pattern admits exponents that Go does not, such as 1e0.5.
	generatedExponent = `([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+)))`
	parsedExponent    = `([eE](\+|-)?[0-9]{1,2})`

	// The API server estimates the cost of a rule from these limits.
	longestDuration = 64
	mostQuantities  = 12
)

// parsedDuration matches where a rule reads a field as a duration.
var parsedDuration = regexp.MustCompile(`duration\((self(?:\.\w+)*)\)`)

// addForms adds the syntax of durations and quantities to the rules below s, and hints for values of the wrong type.
func addForms(s schema) {
	switch {
	case s.isQuantity():
		s.requireQuantity()
		s.hint("a quantity such as 500m (for 0.5 CPUs) or 1.5Gi", schema{"multipleOf": 1})
	case s.isDuration():
		s["maxLength"] = longestDuration
		s.require("self != '' && self.matches('"+durationSyntax+"')", durationUnits)
		s.hint("a duration with a unit, such as 500ms, 90s, 12h or 30d", onlyStrings())
	case s["type"] == "string" && s["example"] != nil:
		s.hint(fmt.Sprintf("a string in quotes, such as '%v'", s["example"]), onlyStrings())
	}
	for _, validation := range s.children(validations) {
		validation["rule"] = allowDays(fmt.Sprint(validation["rule"]))
	}
	// The quantity in an environment variable's resourceFieldRef: its rule would cost more than the API server allows.
	delete(s.child("properties"), "divisor")
	for name := range s.child("properties") {
		addForms(s.field(name))
	}
	if items := s.child("items"); items != nil {
		addForms(items)
	}
	if values := s.child("additionalProperties"); values.isQuantity() {
		s["maxProperties"] = mostQuantities
		addForms(values)
	}
}

func (s schema) isQuantity() bool {
	return s["x-kubernetes-int-or-string"] == true && s["pattern"] != nil
}

func (s schema) isDuration() bool {
	return strings.Contains(fmt.Sprint(s[validations]), "duration(self)")
}

func (s schema) requireQuantity() {
	const isQuantity = "isQuantity(string(self))"
	s["pattern"] = strings.Replace(fmt.Sprint(s["pattern"]), generatedExponent, parsedExponent, 1)
	if s[validations] != nil {
		s.require(isQuantity, quantityUnits)
		return
	}
	s[validations] = []any{map[string]any{
		"rule": isQuantity, "message": "must be a quantity such as 2Gi of memory or 500m of CPU" + quantityUnits,
	}}
}

// require makes every rule of a field check its syntax first, and name the units in its message.
func (s schema) require(syntax, units string) {
	for _, validation := range s.children(validations) {
		validation["rule"] = fmt.Sprintf("%s && (%s)", syntax, validation["rule"])
		what, why, found := strings.Cut(fmt.Sprint(validation["message"]), ": ")
		validation["message"] = what + units
		if found {
			validation["message"] = what + units + ": " + why
		}
	}
}

// allowDays makes a rule read durations with days. A rule on an object passes if one of them has the wrong syntax,
// which the field's own rule reports.
func allowDays(rule string) string {
	guards := ""
	for _, match := range parsedDuration.FindAllStringSubmatch(rule, -1) {
		guard := fmt.Sprintf("(has(%[1]s) && !%[1]s.matches('%[2]s')) || ", match[1], durationSyntax)
		if match[1] != "self" && !strings.Contains(guards, guard) {
			guards += guard
		}
	}
	return guards + parsedDuration.ReplaceAllString(rule, durationWithDays)
}

// hint shows the right form if a value does not match the given schema. The API server evaluates no rule for a value of
// the wrong type, such as version: 3.6, so this uses the only other text that it prints: the values of an enum, in the
// first alternative of a oneOf that fails.
func (s schema) hint(form string, valid schema) {
	s["oneOf"] = []any{schema{"enum": []any{form}}, valid}
}

// onlyStrings matches no number and no boolean. An alternative of a oneOf is not allowed to name a type.
func onlyStrings() schema {
	return schema{"minimum": 1, "maximum": 0, "not": schema{"enum": []any{true, false}}}
}
