package adapter

import (
	"bytes"
	"database/sql/driver"
	"io"
	"reflect"
)

// bufferedRows holds the result of a query. A driver such as SQLite's executes a statement only while its
// rows are read, so reading them all at once puts the whole effect inside the call.
type bufferedRows struct {
	names     []string
	typeNames []string
	scanTypes []reflect.Type
	rows      [][]driver.Value
	err       error // follows the last row
}

// readRows reads and closes the rows.
func readRows(inner driver.Rows) *bufferedRows {
	r := &bufferedRows{names: inner.Columns()}
	for i := range r.names {
		typeName, scanType := "", reflect.TypeFor[any]()
		if typed, ok := inner.(driver.RowsColumnTypeDatabaseTypeName); ok {
			typeName = typed.ColumnTypeDatabaseTypeName(i)
		}
		if typed, ok := inner.(driver.RowsColumnTypeScanType); ok {
			scanType = typed.ColumnTypeScanType(i)
		}
		r.typeNames, r.scanTypes = append(r.typeNames, typeName), append(r.scanTypes, scanType)
	}
	for {
		row := make([]driver.Value, len(r.names))
		if r.err = inner.Next(row); r.err != nil {
			break
		}
		for i, value := range row {
			if b, ok := value.([]byte); ok { // the driver may reuse its buffer
				row[i] = bytes.Clone(b)
			}
		}
		r.rows = append(r.rows, row)
	}
	if err := inner.Close(); err != nil && r.err == io.EOF {
		r.err = err
	}
	return r
}

func (r *bufferedRows) Columns() []string                       { return r.names }
func (r *bufferedRows) ColumnTypeDatabaseTypeName(i int) string { return r.typeNames[i] }
func (r *bufferedRows) ColumnTypeScanType(i int) reflect.Type   { return r.scanTypes[i] }

// Close returns the error that follows the last row, as a driver for a real server does.
func (r *bufferedRows) Close() error {
	if r.err == io.EOF {
		return nil
	}
	return r.err
}

func (r *bufferedRows) Next(dest []driver.Value) error {
	if len(r.rows) == 0 {
		return r.err
	}
	copy(dest, r.rows[0])
	r.rows = r.rows[1:]
	return nil
}
