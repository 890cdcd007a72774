package adapter

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// statementName returns the name of the step for some SQL, such as "update accounts" or "begin; select
// accounts". It has only keywords and the names of tables and functions, because reports end up in logs.
func statementName(sql string) string { return joinNames(statementNames(sql)) }

// joinNames returns one name for several statements that are sent together.
func joinNames(names []string) string {
	const maxNames = 3
	names = slices.Compact(names)
	if len(names) > maxNames {
		names = append(names[:maxNames], "...")
	}
	return cmp.Or(strings.Join(names, "; "), "empty statement")
}

// statementNames returns the name of each statement in sql.
func statementNames(sql string) []string {
	var names []string
	for _, words := range outerWords(sql) {
		if len(words) > 0 {
			names = append(names, nameOf(words))
		}
	}
	return names
}

var (
	// dataVerbs can follow the common table expressions of a WITH statement.
	dataVerbs = []string{"select", "insert", "update", "delete", "merge"}
	// objectKinds are the kinds of object that follow CREATE, ALTER or DROP, and whose names are shown.
	objectKinds = []string{"table", "index", "view", "schema", "sequence", "type", "function", "trigger", "extension"}
	// modifiers can stand between a keyword and a table's name.
	modifiers = []string{"table", "only", "if", "not", "exists", "concurrently", "on", "or", "ignore", "replace", "abort", "fail", "rollback"}
)

// nameOf returns the verb and the table of a statement, given its outer words.
func nameOf(words []string) string {
	if words[0] == "with" {
		words = words[max(0, indexOfAny(words, dataVerbs...)):]
	}
	verb, rest := words[0], words[1:]
	switch verb {
	case "update", "truncate", "lock", "copy", "call":
		return withTable(verb, rest)
	case "insert", "replace", "merge":
		return withTable(verb, after(rest, "into"))
	case "select", "delete":
		isFunctionCall := len(rest) > 1 && rest[1] == parentheses
		if isFunctionCall && !slices.Contains(rest, "from") {
			return withTable(verb, rest)
		}
		return withTable(verb, after(rest, "from"))
	case "create", "alter", "drop":
		const maxWordsBeforeKind = 3 // as in CREATE OR REPLACE TEMP VIEW
		if i := indexOfAny(rest, objectKinds...); i >= 0 && i <= maxWordsBeforeKind && indexOfAny(rest[:i], "user", "role") < 0 {
			return withTable(verb+" "+rest[i], rest[i+1:])
		}
	}
	if !isName(verb) {
		return "statement"
	}
	return verb
}

// withTable returns the verb, followed by the table with which the words begin, if they begin with one.
func withTable(verb string, words []string) string {
	i := slices.IndexFunc(words, func(w string) bool { return !slices.Contains(modifiers, w) })
	if i < 0 || !isName(words[i]) {
		return verb
	}
	return verb + " " + strings.NewReplacer(`"`, "", "`", "").Replace(words[i])
}

// after returns the words that follow the keyword, or nil if it is missing. It skips IS DISTINCT FROM.
func after(words []string, keyword string) []string {
	for i, word := range words {
		if word == keyword && (i == 0 || words[i-1] != "distinct") {
			return words[i+1:]
		}
	}
	return nil
}

func indexOfAny(words []string, wanted ...string) int {
	return slices.IndexFunc(words, func(w string) bool { return slices.Contains(wanted, w) })
}

// These placeholders stand for the parts of a statement that are not names or keywords.
const (
	parentheses = "()"
	other       = "?"
)

func isName(word string) bool { return word != parentheses && word != other }

// letter is the inside of a character class. Databases treat every character outside ASCII as a letter.
const (
	letter     = `A-Za-z_[:^ascii:]`
	identifier = `(?:[` + letter + `][` + letter + `\d$]*|"[^"]*"|` + "`[^`]*`)"
)

// dialectText matches text that only some dialects take as a comment or as quoted: a # other than the JSON
// operator #>, an escaped double quote, and a name in brackets that has an apostrophe.
var dialectText = regexp.MustCompile(`^(#[^>]|"[^"]*\\"|\[[^\]']*'[^\]']*\])`)

// sqlToken matches one token. Its groups are spaces or a comment, a name, and the start of a literal.
var sqlToken = regexp.MustCompile(`^(?s:(\s+|--[^\n]*|/\*.*?\*/)|(` + identifier + `(?:\.` + identifier + `)*)|('|\$[` + letter + `\d]*\$)|[$:@]?\w+|.)`)

// outerWords splits sql into statements, and each statement into its words outside parentheses, in lower
// case. It stops where it cannot be sure what belongs to a literal or a comment.
func outerWords(sql string) [][]string {
	var statements [][]string
	var words []string
	depth := 0
	for sql != "" {
		if dialectText.MatchString(sql) {
			words = append(words, other)
			break
		}
		match := sqlToken.FindStringSubmatch(sql)
		token, space, name, quote := match[0], match[1], match[2], match[3]
		sql = sql[len(token):]
		word := other
		switch {
		case space != "":
			if strings.HasPrefix(space, "/*") && strings.Count(space, "/*") > 1 { // only some dialects nest comments
				sql = ""
			}
			continue
		case name != "":
			word = strings.ToLower(name)
		case quote != "":
			literal, rest, _ := strings.Cut(sql, quote)
			sql = rest
			if quote == "'" && strings.HasSuffix(literal, `\`) { // only some dialects escape a quote like this
				sql = ""
			}
		case token == "(":
			depth++
			continue
		case token == ")":
			depth--
			word = parentheses
		case token == ";" && depth == 0:
			statements, words = append(statements, words), nil
			continue
		}
		if depth == 0 {
			words = append(words, word)
		}
	}
	return append(statements, words)
}
