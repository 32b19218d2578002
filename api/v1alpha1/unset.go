package v1alpha1

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// Helm charts render unset values as "" or []. The CRDs accept them (hack/crds), and decoding a spec drops them, so the
// code that reads a spec has only nil to check for. Booleans are kept, because false is not always the default.
// Decoding also turns the days of a duration into hours.
// The methods belong to the kinds, because a type that embeds a spec would inherit them and lose its other fields.

// UnmarshalJSON decodes the object. Fields of the spec that are "" or [] are left unset.
func (c *EtcdCluster) UnmarshalJSON(data []byte) error {
	type plain EtcdCluster
	return json.Unmarshal(data, &struct { //nolint:wrapcheck // it names the field
		*plain
		Spec specDecoder `json:"spec"`
	}{(*plain)(c), specDecoder{&c.Spec}})
}

// UnmarshalJSON decodes the object. Fields of the spec that are "" or [] are left unset.
func (a *EtcdArchive) UnmarshalJSON(data []byte) error {
	type plain EtcdArchive
	return json.Unmarshal(data, &struct { //nolint:wrapcheck // it names the field
		*plain
		Spec specDecoder `json:"spec"`
	}{(*plain)(a), specDecoder{&a.Spec}})
}

// UnmarshalJSON decodes the object. Fields of the spec that are "" or [] are left unset.
func (u *EtcdUser) UnmarshalJSON(data []byte) error {
	type plain EtcdUser
	return json.Unmarshal(data, &struct { //nolint:wrapcheck // it names the field
		*plain
		Spec specDecoder `json:"spec"`
	}{(*plain)(u), specDecoder{&u.Spec}})
}

type specDecoder struct{ spec any } //nolint:kubeapilinter // not part of the API

func (d *specDecoder) UnmarshalJSON(data []byte) error { return decodeSpec(data, d.spec) }

func decodeSpec(data []byte, spec any) error {
	if bytes.Contains(data, []byte(`""`)) || bytes.Contains(data, []byte(`[]`)) || quotedDays.Match(data) {
		var content any
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.UseNumber()
		err := decoder.Decode(&content)
		if err == nil {
			normalize(content, reflect.TypeOf(spec))
			data, err = json.Marshal(content)
		}
		if err != nil {
			return fmt.Errorf("normalize the spec: %w", err)
		}
	}
	return json.Unmarshal(data, spec) //nolint:wrapcheck // it names the field
}

// normalize removes the empty fields from the JSON content of a value of type t, and turns days into hours. It skips
// maps and Kubernetes types, where an empty value can have a meaning, as in a node selector. It also skips
// destinations: they have always accepted "", and the ID of a restore is a hash that includes those fields.
func normalize(content any, t reflect.Type) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	destination := reflect.TypeFor[ArchiveDestination]()
	if t.Kind() != reflect.Struct || t.PkgPath() != destination.PkgPath() || t == destination {
		return
	}
	switch content := content.(type) {
	case []any:
		for _, item := range content {
			normalize(item, t)
		}
	case map[string]any:
		for field := range t.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if list, is := content[name].([]any); (is && len(list) == 0) || content[name] == "" {
				delete(content, name)
			}
			if text, is := content[name].(string); is && isDuration(t, field) {
				content[name] = daysAsHours(text)
			}
			normalize(content[name], field.Type)
		}
	}
}
