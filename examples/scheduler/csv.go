package main

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// readCSV reads the named columns of a CSV file as integers. It returns one map for each row, from column
// name to value. Commas, semicolons or tabs separate the cells. A final row "Total" is left out.
func readCSV(file string, columns ...string) ([]map[string]int, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	data, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), data) // invalid input is no error
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	reader := csv.NewReader(strings.NewReader(text))
	reader.FieldsPerRecord = -1 // an empty row may have any length
	firstLine, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if i := strings.IndexAny(firstLine, ";\t"); i >= 0 && strings.Count(firstLine, ",") < len(columns)-1 {
		reader.Comma = rune(firstLine[i])
	}
	var header []string
	var rows []map[string]int
	for {
		cells, err := reader.Read()
		switch {
		case err == io.EOF && len(rows) == 0:
			return nil, fmt.Errorf("%s: there are no rows", file)
		case err == io.EOF:
			return rows, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", file, err)
		case strings.TrimSpace(strings.Join(cells, "")) == "": // a spreadsheet may save empty rows
		case header == nil:
			header = cells
		case isTotal(cells) && strings.Trim(text[reader.InputOffset():], ",;\t\n \"") == "": // only empty rows follow
			fmt.Fprintf(os.Stderr, "%s: leaving out the last row, which seems to be a total\n", file)
		default:
			row, err := parseRow(header, cells, columns)
			if err != nil {
				line, _ := reader.FieldPos(0)
				return nil, fmt.Errorf("%s:%d: %w", file, line, err)
			}
			rows = append(rows, row)
		}
	}
}

var totalLabel = regexp.MustCompile(`(?i)^\s*((grand )?totals?|sum):?\s*$`)

// isTotal reports whether a row has the label that a spreadsheet gives its sums.
func isTotal(cells []string) bool { return slices.ContainsFunc(cells, totalLabel.MatchString) }

// mayHaveThousands matches a number such as 12.000, which is 12 or 12000, depending on the country.
var mayHaveThousands = regexp.MustCompile(`^[+-]?[1-9]\d{0,2}[.,]\d{3}$`)

// parseRow returns the values of the named columns. An empty cell reads as 0.
func parseRow(header, cells, columns []string) (map[string]int, error) {
	row := map[string]int{}
	for _, name := range columns {
		column := slices.IndexFunc(header, func(title string) bool { return strings.EqualFold(strings.Join(strings.Fields(title), "_"), name) })
		if column < 0 {
			return nil, fmt.Errorf("there is no column %s in the header %.200q; want a node list, and then a pod list with times",
				name, strings.Join(header, ","))
		}
		if len(cells) != len(header) {
			return nil, csv.ErrFieldCount
		}
		cell := cmp.Or(strings.TrimSpace(cells[column]), "0")
		n, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64) // pandas writes 10.0 in a column that has empty cells
		if err != nil || n != math.Trunc(n) || math.Abs(n) >= math.MaxInt || mayHaveThousands.MatchString(cell) {
			return nil, fmt.Errorf("%s: %q must be a whole number without a thousands separator", name, cell)
		}
		row[name] = int(n)
	}
	return row, nil
}
