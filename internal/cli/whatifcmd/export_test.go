package whatifcmd

// The external tests use these private names.

var SarifRuleOfKind = sarifRuleOfKind
