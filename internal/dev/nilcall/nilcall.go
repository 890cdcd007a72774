// Package nilcall tests that no exported function of a package panics because
// an argument is nil or zero.
package nilcall

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Package is the package under test, whose files are in the working directory.
type Package struct {
	// Functions holds its exported functions by name. A generic function is instantiated with any
	// suitable types. An entry such as "Job.Validate" overrides the method that Types would give.
	Functions map[string]any
	// Types holds a nil pointer to each exported type that has methods. Check finds the methods.
	Types []any
	// Handles names the types whose methods must also accept a nil receiver. The methods of other
	// types only need to accept a zero value.
	Handles []string
	// Given lists the values to try, in addition to nil, for parameters of an interface type. Each
	// such parameter gets every value that is assignable to it.
	Given []any
}

// Check calls each function with some or all of its arguments nil or zero, and fails the test if a
// call panics. It also calls any function that a function returns, such as an iterator. It also
// fails if an exported function of the package is missing from Functions.
func (p Package) Check(t *testing.T) {
	t.Helper()
	for _, name := range exported(t) {
		v := p.find(name)
		if !v.IsValid() {
			t.Errorf("%s is exported and not called with nil: add it to Functions, or its type to Types", name)
			continue
		}
		receiver, _, isMethod := strings.Cut(name, ".")
		for _, args := range combinations(v.Type(), p.Given) {
			if isMethod && isNil(args[0]) && !slices.Contains(p.Handles, receiver) {
				continue
			}
			if panicked := call(v, args); panicked != nil {
				t.Errorf("%s(%s): panic: %v", name, show(args), panicked)
			}
		}
	}
}

// find returns the named function or method expression, or the zero Value if it is not listed.
func (p Package) find(name string) reflect.Value {
	if f, ok := p.Functions[name]; ok {
		return reflect.ValueOf(f)
	}
	receiver, method, _ := strings.Cut(name, ".")
	for _, v := range p.Types {
		pointer := reflect.TypeOf(v)
		if pointer.Elem().Name() != receiver {
			continue
		}
		for _, of := range []reflect.Type{pointer.Elem(), pointer} { // a value receiver first
			if m, ok := of.MethodByName(method); ok {
				return m.Func
			}
		}
	}
	return reflect.Value{}
}

func isNil(v reflect.Value) bool { return v.Kind() == reflect.Pointer && v.IsNil() }

// exported returns the names of the exported functions of the package in the working directory, and
// of the exported methods of its exported types.
func exported(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Name.IsExported() && ast.IsExported(nameOf(f)) {
				names = append(names, nameOf(f))
			}
		}
	}
	return names
}

// nameOf returns the name of a function, or "Type.Method" for a method.
func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	of := f.Recv.List[0].Type
	if star, ok := of.(*ast.StarExpr); ok {
		of = star.X
	}
	switch generic := of.(type) {
	case *ast.IndexExpr:
		of = generic.X
	case *ast.IndexListExpr:
		of = generic.X
	}
	return of.(*ast.Ident).Name + "." + f.Name.Name
}

// combinations returns the argument lists with which to call a function of type f. It starts from
// two lists, one with all arguments zero and one with all arguments set, and then varies one
// parameter at a time.
func combinations(f reflect.Type, given []any) [][]reflect.Value {
	values := make([][]reflect.Value, f.NumIn())
	zero, set := make([]reflect.Value, f.NumIn()), make([]reflect.Value, f.NumIn())
	for i := range values {
		values[i] = valuesOf(f.In(i), given)
		zero[i], set[i] = values[i][0], values[i][len(values[i])-1]
	}
	lists := [][]reflect.Value{zero, set}
	with := func(list []reflect.Value, i int, v reflect.Value) []reflect.Value {
		list = append([]reflect.Value{}, list...)
		list[i] = v
		return list
	}
	for i := range values {
		lists = append(lists, with(set, i, zero[i]))
		for _, v := range values[i][1:] {
			lists = append(lists, with(zero, i, v), with(set, i, v))
		}
	}
	return lists
}

// valuesOf returns the values to try for a parameter of the given type. The zero value comes first.
func valuesOf(of reflect.Type, given []any) []reflect.Value {
	values := []reflect.Value{reflect.Zero(of)}
	switch of.Kind() {
	case reflect.Pointer:
		values = append(values, reflect.New(of.Elem()))
	case reflect.Slice:
		for _, element := range valuesOf(of.Elem(), given) {
			values = append(values, reflect.Append(reflect.Zero(of), element))
		}
	case reflect.Func:
		values = append(values, reflect.MakeFunc(of, func([]reflect.Value) []reflect.Value { return zeros(of.NumOut(), of.Out) }))
	case reflect.Interface:
		for _, g := range given {
			if v := reflect.ValueOf(g); v.Type().AssignableTo(of) {
				values = append(values, v.Convert(of))
			}
		}
	}
	return values
}

func zeros(n int, of func(int) reflect.Type) []reflect.Value {
	list := make([]reflect.Value, n)
	for i := range list {
		list[i] = reflect.Zero(of(i))
	}
	return list
}

// call calls f and then any functions that f returns. It returns the value of the first panic, or
// nil if there is none.
func call(f reflect.Value, args []reflect.Value) (panicked any) {
	defer func() { panicked = recover() }()
	results := f.Call
	if f.Type().IsVariadic() {
		results = f.CallSlice
	}
	for _, r := range results(args) {
		if r.Kind() != reflect.Func || r.IsNil() {
			continue
		}
		inner := make([]reflect.Value, r.Type().NumIn())
		for i := range inner {
			values := valuesOf(r.Type().In(i), nil)
			inner[i] = values[len(values)-1]
		}
		r.Call(inner)
	}
	return nil
}

func show(args []reflect.Value) string {
	texts := make([]string, len(args))
	for i, a := range args {
		texts[i] = a.Type().String()
		if a.IsZero() {
			texts[i] += " nil or zero"
		}
		if a.Kind() == reflect.Slice && a.Len() > 0 {
			texts[i] += fmt.Sprintf(" of %d", a.Len())
		}
	}
	return strings.Join(texts, ", ")
}
