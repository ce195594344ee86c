package natsserver

import (
	"fmt"
	"reflect"
	"sync"

	"github.com/nats-io/nats-server/v2/server"
)

// streamOf returns a pointer to a stream of the global account, or the zero Value if there is none.
func streamOf(srv *server.Server, stream string) (set reflect.Value) {
	var account reflect.Value
	locked(reflect.ValueOf(srv.GlobalAccount()), func(v reflect.Value) { account = v.FieldByName("js").Elem() })
	locked(account, func(v reflect.Value) { set = v.FieldByName("streams").MapIndex(reflect.ValueOf(stream)) })
	return set
}

// storeOf is like streamOf, but returns the stream's file store.
func storeOf(srv *server.Server, stream string) (store reflect.Value) {
	locked(streamOf(srv, stream), func(v reflect.Value) { store = v.FieldByName("store").Elem() })
	return store
}

// locked calls do with a struct, or the struct that v points to, and holds the struct's mutex meanwhile. It does
// nothing if there is no struct.
func locked(v reflect.Value, do func(reflect.Value)) {
	if v = reflect.Indirect(v); !v.IsValid() {
		return
	}
	mu := fieldOf[sync.RWMutex](v, "mu")
	mu.Lock()
	defer mu.Unlock()
	do(v)
}

// fieldOf returns a pointer to an unexported field. It panics if the field is missing or has another type.
func fieldOf[T any](v reflect.Value, name string) *T {
	field := v.FieldByName(name)
	if field.Type() != reflect.TypeFor[T]() {
		panic("the field " + name + " has another type")
	}
	return (*T)(field.Addr().UnsafePointer()) // #nosec G103 -- the type was checked
}

// expose returns a pointer through which an unexported value can be changed, and its methods called.
func expose(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()) // #nosec G103 -- its own type
}

// recoverAs turns the panic about a moved or changed field into an error. It must be deferred.
func recoverAs(err *error, doing string) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("%s: %v", doing, r)
	}
}
