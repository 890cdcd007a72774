package apikinds

import "regexp"

// JobInTemplate matches the kind of a Job or CronJob in text that may not be YAML yet: a kind that names
// one, a placeholder before a Job's fields, or the kind of a nested Job. A reference has no metadata.
var JobInTemplate = regexp.MustCompile(`(?m)^(\{.*\} *)?kind:[^\n#]*\b(Cron)?Job\b` +
	`|^kind:.*[{$](?s:.*)\b(jobTemplate:|backoffLimit:|restartPolicy: *["']?[NO{$])` +
	`|\bkind"?:[^\n#]*\b(Cron)?Job\b.*\s+("?apiVersion.*\s+)?"?metadata"?:(?s:.*)restartPolicy`)
