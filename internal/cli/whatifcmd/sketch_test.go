package whatifcmd_test

// A sketch describes a Job or CronJob briefly. The fields cron and job hold YAML such as "backoffLimit: 0, ".
type sketch struct {
	schedule           string // empty for a Job
	runTime, script    string
	cron, job          string
	restarts, budgeted bool
	quota              string // the limits of a ResourceQuota
	pod                string // YAML like cron and job
	accept             string // the value of jobsim.dev/accept, which needs a runTime
	cluster            string // the fields of a Cluster document
	run                string // what a Workload says about the container
}

// workloadDocument returns a further document with one Workload rule.
func workloadDocument(rule string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [" + rule + "]}\n"
}

func (s sketch) String() string {
	metadata, command, restartPolicy := "name: w", "", "Never"
	if s.runTime != "" {
		metadata += ", annotations: {jobsim.dev/run-time: " + s.runTime + ", jobsim.dev/accept: '" + s.accept + "'}"
	}
	if s.script != "" {
		command = `, command: [sh, -c, "` + s.script + `"]`
	}
	if s.restarts {
		restartPolicy = "OnFailure"
	}
	podSpec := "{" + s.pod + "restartPolicy: " + restartPolicy + ", containers: [{name: main, image: 'busybox:1'" + command + "}]}"
	kind, spec := "Job", "{"+s.job+"template: {metadata: {labels: {app: w}}, spec: "+podSpec+"}}"
	if s.schedule != "" {
		kind, spec = "CronJob", "{schedule: '"+s.schedule+"', "+s.cron+"jobTemplate: {spec: "+spec+"}}"
	}
	text := "apiVersion: batch/v1\nkind: " + kind + "\nmetadata: {" + metadata + "}\nspec: " + spec + "\n"
	if s.quota != "" {
		text += "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {" + s.quota + "}}}\n"
	}
	if s.cluster != "" {
		text += "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, " + s.cluster + "}\n"
	}
	if s.run != "" {
		text += workloadDocument("{container: main, run: " + s.run + "}")
	}
	if s.budgeted {
		text += "---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: guard}, " +
			"spec: {maxUnavailable: 1, selector: {matchLabels: {app: w}}}}\n"
	}
	return text
}
