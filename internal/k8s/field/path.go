package field

import (
	"strconv"

	"github.com/jobsim/jobsim"
)

// Path leads from the root of an object to one of its fields:
// spec.template.spec.containers[0].name. The zero Path is the object itself.
type Path string

// Unwritten is a placeholder Path whose children are also Unwritten, so building them allocates
// nothing. [Check] uses it to find out cheaply whether an object has any errors.
const Unwritten Path = "\x00"

// Check runs a validation function and returns its errors. Most objects are valid, so it first runs
// the function with Unwritten paths, and runs it again with real paths only if there are errors.
// The function must have no side effects.
func Check(root Path, check func(errs *Errors, root Path)) []*jobsim.FieldError {
	var found Errors
	check(&found, Unwritten)
	if len(found.list) == 0 {
		return nil
	}
	var errs Errors
	check(&errs, root)
	return errs.list
}

// Child returns the path of a field of the object at p. Additional names select nested fields.
func (p Path) Child(names ...string) Path {
	if p == Unwritten {
		return p
	}
	for _, name := range names {
		if p == "" {
			p = Path(name)
		} else {
			p += "." + Path(name)
		}
	}
	return p
}

// Index returns the path of an element of the list at p.
func (p Path) Index(i int) Path {
	if p == Unwritten {
		return p
	}
	return p.Key(strconv.Itoa(i))
}

// Key returns the path of an entry of the map at p.
func (p Path) Key(key string) Path {
	if p == Unwritten {
		return p
	}
	return p + Path("["+key+"]")
}
