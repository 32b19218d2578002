package controllers

import (
	"reflect"
	"strings"
	"testing"
	"unsafe"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/memory"
)

// memories finds every memory.PerCluster in a struct and in what it points to, keyed by address, with its field path.
func memories(at string, v reflect.Value, into map[unsafe.Pointer]memoryAt) {
	if v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	module := strings.TrimSuffix(reflect.TypeFor[memory.PerCluster[int]]().PkgPath(), "internal/operator/memory")
	if v.Kind() != reflect.Struct || !strings.HasPrefix(v.Type().PkgPath(), module) {
		return
	}
	if strings.HasPrefix(v.Type().Name(), "PerObject[") {
		address := unsafe.Pointer(v.UnsafeAddr())
		into[address] = memoryAt{at, reflect.NewAt(v.Type(), address)} // reflect cannot call methods on an unexported field
		return
	}
	for i := range v.NumField() {
		memories(at+"."+v.Type().Field(i).Name, v.Field(i), into)
	}
}

type memoryAt struct {
	name  string
	value reflect.Value
}

func TestReconcile_ForgetsDeletedCluster(t *testing.T) {
	o := newOperator(t)
	found := map[unsafe.Pointer]memoryAt{}
	memories("reconciler", reflect.ValueOf(o.reconciler), found)
	if len(found) < 9 {
		t.Fatalf("only these memories are found: %v", found)
	}
	gone, other := client.ObjectKey{Namespace: "shop", Name: "gone"}, client.ObjectKey{Namespace: "shop", Name: "other"}
	for _, m := range found {
		for _, key := range []client.ObjectKey{gone, other} {
			keep := m.value.MethodByName("Keep")
			keep.Call([]reflect.Value{reflect.ValueOf(key.String()), reflect.Zero(keep.Type().In(1))})
		}
	}
	if _, err := o.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: gone}); err != nil {
		t.Fatal(err)
	}
	for _, m := range found {
		if left := m.value.Elem().FieldByName("values").MapKeys(); len(left) != 1 || left[0].String() != other.String() {
			t.Errorf("%s remembers %v, want %s alone", m.name, left, other)
		}
	}
}
